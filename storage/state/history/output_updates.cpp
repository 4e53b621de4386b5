#include "storage/state/history/output_updates.hpp"

#include "storage/state/catalog/catalog_table.hpp"
#include "storage/state/history/change_records.hpp"

namespace praetor::storage {
namespace {

// An update's author and its leaves in two trees.
constexpr std::uint64_t output_overhead_bytes = 400;

// A snapshot may have far more updates than the budget allows. No single write
// pays for dropping all of them.
constexpr std::size_t outputs_dropped_max = 256;

std::string output_key(modify_index index, const model::check& check) {
  return index_order_key(index,
                         record_key({model::fold(check.node), check.id}));
}

std::string output_key(const model::change& update) {
  return output_key(update.index, update.any<model::check>());
}

} // namespace

void output_updates::add(model::change update) {
  PRAETOR_ASSERT(update.kind == model::change_kind::check);
  auto key = output_key(update);
  updates_.put(key, std::make_shared<const model::change>(std::move(update)));
}

void output_updates::supersede(const model::check& previous,
                               std::uint64_t memory_max) {
  auto key = output_key(previous.modified, previous);
  const auto* update = updates_.find(key);
  if (update != nullptr && superseded_.find(key) == nullptr) {
    auto bytes = change_cost(**update) + output_overhead_bytes;
    superseded_.put(key, bytes);
    superseded_bytes_ += bytes;
  }
  for (std::size_t i = 0;
       i < outputs_dropped_max && superseded_bytes_ > memory_max; ++i) {
    superseded_.each("", [&](const std::string& first, std::uint64_t) {
      key = first;
      return false;
    });
    erase(key);
  }
}

bool output_updates::is_superseded(const model::change& update) const {
  return superseded_.find(output_key(update)) != nullptr;
}

void output_updates::erase(const std::string& key) {
  if (const auto* bytes = superseded_.find(key)) {
    PRAETOR_ASSERT(superseded_bytes_ >= *bytes);
    superseded_bytes_ -= *bytes;
    superseded_.erase(key);
  }
  bool existed = updates_.erase(key);
  PRAETOR_ASSERT(existed);
}

void output_updates::drop_through(modify_index index) {
  for (const auto* update = oldest();
       update != nullptr && update->index <= index; update = oldest())
    erase(output_key(*update));
}

const model::change* output_updates::oldest() const {
  const model::change* first = nullptr;
  updates_.each("", [&](const std::string&, const auto& update) {
    first = update.get();
    return false;
  });
  return first;
}

std::vector<const model::change*>
output_updates::find_after(modify_index index,
                           const model::change_filter& filter) const {
  std::vector<const model::change*> found;
  bool selects_only_keys =
      filter.key ||
      (filter.has_names() && filter.services.empty() && filter.nodes.empty());
  if (filter.hides_check_output || selects_only_keys)
    return found;
  updates_.each_from(index_order_key(index, ""),
                     [&](const std::string&, const auto& update) {
                       if (update->index > index && matches(filter, *update))
                         found.push_back(update.get());
                       return true;
                     });
  return found;
}

} // namespace praetor::storage
