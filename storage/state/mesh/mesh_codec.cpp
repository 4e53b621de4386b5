#include "storage/state/mesh/mesh_codec.hpp"

#include "protocol/base/bytes.hpp"

#include <algorithm>

namespace praetor::storage {
namespace {

// The parts of the table, in the order of the stream. Each record starts with
// its part.
enum class mesh_part : char {
  indexes = '0',
  entries = '1',
  intentions = '2',
  authority = '3',
  virtual_ip_counters = '4',
  virtual_ips = '5',
  federation = '6',
};

std::string prefixed(mesh_part of, std::string_view text) {
  return static_cast<char>(of) + std::string(text);
}

std::string indexes_of(const mesh_table& mesh) {
  std::string bytes;
  byte_writer out(bytes);
  auto& [entries, links, intentions] = mesh.indexes();
  for (auto* one : {&entries, &links, &intentions})
    out.varint(*one);
  return bytes;
}

error corrupt_mesh(const std::string& why) {
  return fail(errc::corrupt, "state: invalid service mesh data: " + why);
}

status restore_indexes(mesh_table& into, std::string_view bytes,
                       modify_index newest) {
  byte_reader in(bytes);
  mesh_table::table_indexes indexes;
  auto& [entries, links, intentions] = indexes;
  for (auto* one : {&entries, &links, &intentions})
    *one = in.varint();
  if (in.failed() || !in.at_end() ||
      std::max({entries, links, intentions}) > newest)
    return corrupt_mesh(
        "the table indexes cannot be decoded, or are beyond the last index");
  into.restore(indexes);
  return {};
}

template <class Record, class... More>
status restore_one(mesh_table& into, result<Record> read, More... more) {
  return read ? into.restore(*std::move(read), more...)
              : status(read.failure());
}

status restore_part_of(mesh_table& into, std::string_view bytes,
                       modify_index newest) {
  PRAETOR_ASSERT(!bytes.empty());
  auto body = bytes.substr(1);
  switch (static_cast<mesh_part>(bytes[0])) {
  case mesh_part::indexes:
    return restore_indexes(into, body, newest);
  case mesh_part::entries:
    return restore_one(into, model::decode_entry(body));
  case mesh_part::intentions:
    return restore_one(into, model::decode_intention(body));
  case mesh_part::authority:
    return restore_one(into, model::decode_authority(body), newest);
  case mesh_part::virtual_ip_counters:
    return into.virtual_ips.restore_counters(body, newest);
  case mesh_part::virtual_ips:
    return into.virtual_ips.restore_record(body);
  case mesh_part::federation:
    return into.federation.restore(body, newest);
  }
  return corrupt_mesh("unknown record kind");
}

} // namespace

void each_mesh_record_from(const state& of, std::string_view from,
                           const mesh_visitor& visit) {
  if (!of.mesh)
    return;
  auto& mesh = *of.mesh;
  bool goes_on = true;
  auto begins = [&](mesh_part one) {
    return goes_on && (from.empty() || from[0] <= static_cast<char>(one));
  };
  auto rest = [&](mesh_part one) {
    bool within = !from.empty() && from[0] == static_cast<char>(one);
    return within ? from.substr(1) : std::string_view();
  };
  auto give = [&](mesh_part one, std::string_view key,
                  const std::string& bytes) {
    return goes_on = visit(prefixed(one, key), prefixed(one, bytes));
  };
  if (begins(mesh_part::indexes) && rest(mesh_part::indexes).empty())
    give(mesh_part::indexes, "", indexes_of(mesh));
  if (begins(mesh_part::entries))
    mesh.entry_records().each_from(
        rest(mesh_part::entries), [&](auto& key, auto& one) {
          return give(mesh_part::entries, key, model::encode_entry(*one));
        });
  if (begins(mesh_part::intentions))
    mesh.intention_records().each_from(
        rest(mesh_part::intentions), [&](auto& key, auto& one) {
          return give(mesh_part::intentions, key,
                      model::encode_intention(*one));
        });
  if (begins(mesh_part::authority) && rest(mesh_part::authority).empty() &&
      mesh.authority())
    give(mesh_part::authority, "", model::encode_authority(*mesh.authority()));
  auto& addresses = mesh.virtual_ips;
  if (begins(mesh_part::virtual_ip_counters) &&
      rest(mesh_part::virtual_ip_counters).empty() && addresses.is_enabled())
    give(mesh_part::virtual_ip_counters, "", addresses.encode_counters());
  if (begins(mesh_part::virtual_ips))
    addresses.records().each_from(
        rest(mesh_part::virtual_ips), [&](auto& key, auto& record) {
          return give(mesh_part::virtual_ips, key,
                      virtual_ip_table::encode_record(*record));
        });
  if (begins(mesh_part::federation) && rest(mesh_part::federation).empty() &&
      mesh.federation.changed() > 0)
    give(mesh_part::federation, "", mesh.federation.encode());
}

status restore_mesh_record(state& into, std::string_view bytes) {
  bool begins = bytes.starts_with(static_cast<char>(mesh_part::indexes));
  if (bytes.empty() || begins == bool(into.mesh))
    return corrupt_mesh("the header is missing or occurs twice");
  auto next = std::make_shared<mesh_table>(mesh_of(into));
  auto ok = restore_part_of(*next, bytes, newest_index(into));
  into.mesh = std::move(next);
  return ok;
}

} // namespace praetor::storage
