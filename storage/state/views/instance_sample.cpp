#include "storage/state/views/instance_sample.hpp"

#include "protocol/base/prng.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/model/acl/permitted.hpp"
#include "storage/state/discovery/entries.hpp"
#include "storage/state/views/record_patch.hpp"

namespace praetor::storage {

std::shared_ptr<const stored_list>
sample_instances(const state& from, const std::string& service,
                 const model::authorizer* reader, std::uint8_t number) {
  entry_reader entries(from, {});
  std::map<std::uint64_t, model::service_entry> by_rank;
  from.catalog.each_instance(service, [&](const auto& instance) {
    const auto rank =
        prng((31 * fnv1a(instance->node)) + fnv1a(instance->id) + number)
            .next();
    if (by_rank.size() == sampled_instances_max &&
        rank > by_rank.rbegin()->first)
      return true;
    auto entry = entries.read(instance);
    const std::string_view health = model::worst_status(entry.checks);
    if ((entry.is_held || health != model::check_status::critical) &&
        (reader == nullptr || may_see(*reader, entry)))
      by_rank.emplace(rank, std::move(entry));
    if (by_rank.size() > sampled_instances_max)
      by_rank.erase(std::prev(by_rank.end()));
    return true;
  });
  auto sample = std::make_shared<stored_list>();
  for (const auto& [rank, entry] : by_rank)
    sample->put(make_listed_record(
        record_key({"", model::fold(entry.service->node), entry.service->id}),
        entry));
  if (!by_rank.empty())
    sample->identity.query = short_hash("sample " + service) + number;
  sample->identity.index = newest_index(from);
  return sample;
}

} // namespace praetor::storage
