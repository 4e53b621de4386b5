#include "storage/state/virtual_ips/table.hpp"

#include "protocol/base/ip_address.hpp"
#include "protocol/model/fields.hpp"

#include <algorithm>
#include <set>

namespace praetor::storage {
namespace {

// 240.0.0.0/4 without its first address and the broadcast address.
constexpr std::uint64_t virtual_ip_count = (1U << 28U) - 2;

template <class Archive, class Record>
void virtual_ip_fields(Archive& archive, Record& record) {
  auto& [service, automatic, manual, modified] = record;
  in_order(archive, service, automatic, manual, modified);
}

bool is_automatic_address(const std::string& text) {
  auto address = parse_ip_address(text);
  return address && address->is_v4() &&
         address->bytes[0] >= model::virtual_ip_first_octet;
}

bool are_manual_addresses(const std::vector<std::string>& addresses) {
  return addresses.size() <= model::manual_virtual_ips_max &&
         std::ranges::all_of(addresses, [](auto& address) {
           return parse_ip_address(address) && !is_automatic_address(address);
         });
}

} // namespace

virtual_ip_table::record_ptr
virtual_ip_table::find(std::string_view service) const {
  return records_.get(model::fold(service));
}

virtual_ip_table::record_ptr
virtual_ip_table::owner_of(const std::string& address) const {
  return owners_.get(address);
}

void virtual_ip_table::enable(modify_index at, model::change_set& changes) {
  if (is_enabled())
    return;
  changed_ = at;
  changes.topics.emplace_back(model::topic::all_virtual_ips);
}

// A released address is reused only after all others, so that a client with an
// outdated DNS response does not reach another service.
std::string virtual_ip_table::next_address() {
  PRAETOR_ASSERT(records_.size() < virtual_ip_count);
  for (;;) {
    auto offset = (assigned_count_++ % virtual_ip_count) + 1;
    ip_address address;
    for (auto i = ip_address::v4_size; i-- > 0; offset >>= 8U)
      address.bytes.at(i) = static_cast<std::uint8_t>(offset);
    address.bytes[0] |= model::virtual_ip_first_octet;
    if (auto text = format_address(address); !owners_.find(text))
      return text;
  }
}

bool virtual_ip_table::insert(model::service_virtual_ips record) {
  auto shared =
      std::make_shared<const model::service_virtual_ips>(std::move(record));
  auto claim = [&](auto& address) { return owners_.put(address, shared); };
  return records_.put(model::fold(shared->service), shared) &&
         claim(shared->automatic) && std::ranges::all_of(shared->manual, claim);
}

void virtual_ip_table::release(modify_index at, std::string_view service,
                               model::change_set& changes) {
  PRAETOR_ASSERT(is_enabled() && at >= changed_);
  auto key = model::fold(service);
  if (auto record = find(service)) {
    records_.erase(key);
    owners_.erase(record->automatic);
    for (const auto& address : record->manual)
      owners_.erase(address);
  }
  PRAETOR_ASSERT(owners_.size() >= records_.size());
  changed_ = at;
  changes.topics.emplace_back(model::topic::all_virtual_ips);
  changes.topics.push_back(model::topic::all_virtual_ips + key);
}

void virtual_ip_table::replace(modify_index at,
                               model::service_virtual_ips record,
                               model::change_set& changes) {
  release(at, record.service, changes);
  record.modified = at;
  bool is_unique = insert(std::move(record));
  PRAETOR_ASSERT(is_unique);
}

void virtual_ip_table::assign(modify_index at, const std::string& service,
                              model::change_set& changes) {
  PRAETOR_ASSERT(!service.empty());
  if (auto old = find(service))
    replace(at, {service, old->automatic, old->manual}, changes);
  else
    replace(at, {service, next_address(), {}}, changes);
}

result<bool>
virtual_ip_table::set_manual(modify_index at,
                             const model::manual_virtual_ips_set& command,
                             model::change_set& changes) {
  if (!are_manual_addresses(command.addresses))
    return bad_input("ManualVIPs: must be at most " +
                     std::to_string(model::manual_virtual_ips_max) +
                     " IP addresses outside 240.0.0.0/4");
  auto old = find(command.service);
  if (!old)
    return false;
  std::set addresses(command.addresses.begin(), command.addresses.end());
  if (std::ranges::equal(addresses, old->manual))
    return true;
  for (const auto& address : addresses)
    if (auto owner = owner_of(address)) {
      auto reduced = *owner;
      auto removed_count = std::erase(reduced.manual, address);
      PRAETOR_ASSERT(removed_count == 1);
      replace(at, std::move(reduced), changes);
    }
  replace(at,
          {old->service, old->automatic, {addresses.begin(), addresses.end()}},
          changes);
  return true;
}

std::string virtual_ip_table::encode_counters() const {
  PRAETOR_ASSERT(is_enabled());
  return model::archive::written([&](model::archive::writer& archive) {
    in_order(archive, changed_, assigned_count_);
  });
}

std::string
virtual_ip_table::encode_record(const model::service_virtual_ips& record) {
  return model::archive::written([&](model::archive::writer& archive) {
    virtual_ip_fields(archive, record);
  });
}

status virtual_ip_table::restore_counters(std::string_view bytes,
                                          modify_index newest) {
  bool is_repeated = is_enabled();
  model::archive::reader archive{byte_reader(bytes)};
  in_order(archive, changed_, assigned_count_);
  if (is_repeated || archive.failed() || !archive.in.at_end() ||
      !is_enabled() || changed_ > newest)
    return fail(errc::corrupt,
                "the virtual IP counters are invalid or occur twice");
  return {};
}

status virtual_ip_table::restore_record(std::string_view bytes) {
  model::archive::reader archive{byte_reader(bytes)};
  model::service_virtual_ips record;
  virtual_ip_fields(archive, record);
  if (archive.failed() || !archive.in.at_end() || !is_enabled() ||
      record.modified > changed_ || !is_automatic_address(record.automatic) ||
      !are_manual_addresses(record.manual) || !insert(record))
    return fail(errc::corrupt, "the virtual IPs of \"" + record.service +
                                   "\" are invalid or not unique");
  return {};
}

} // namespace praetor::storage
