#include "actors/offline/snapshot_records.hpp"

#include "actors/backup/consul_tools.hpp"
#include "http/json/base64.hpp"
#include "http/json/format.hpp"
#include "storage/consul/record_scan.hpp"
#include "storage/consul/records.hpp"
#include "storage/state/codec.hpp"

#include <boost/json.hpp>

#include <cmath>
#include <ostream>

namespace praetor::actors {
namespace json = boost::json;
namespace {

using storage::msgpack_value;

struct msgpack_to_json {
  json::value operator()(const msgpack_value& value) const {
    return std::visit(*this, value.content);
  }
  json::value operator()(std::monostate) const { return nullptr; }
  json::value operator()(double number) const {
    return std::isfinite(number) ? json::value(number) : json::value();
  }
  json::value operator()(const msgpack_value::list& elements) const {
    json::array array;
    for (const auto& element : elements)
      array.push_back((*this)(element));
    return array;
  }
  json::value operator()(const msgpack_value::map& members) const {
    json::object object;
    for (const auto& [name, member] : members)
      object[name] = (*this)(member);
    return object;
  }
  json::value operator()(const auto& scalar) const {
    return json::value(scalar);
  }
};

/// Config entries are stored as bytes that contain more MessagePack: the kind,
/// and then the request. Returns the last value in such bytes.
msgpack_value unpack_nested_record(const msgpack_value& record) {
  const auto* packed = std::get_if<std::string>(&record.content);
  if (packed == nullptr)
    return record;
  std::string_view bytes = *packed;
  auto nested = storage::read_msgpack(bytes);
  if (nested && !bytes.empty())
    nested = storage::read_msgpack(bytes);
  return nested ? *nested : record;
}

json::value snapshot_record_json(const storage::scanned_record& record) {
  auto data = unpack_nested_record(*record.data);
  auto converted = msgpack_to_json()(data);
  // MessagePack as Consul writes it does not distinguish text from bytes and
  // times, so the field's name decides.
  for (const auto& [name, member] : data.members()) {
    const auto* bytes = std::get_if<std::string>(&member.content);
    if (bytes == nullptr)
      continue;
    auto& field = converted.get_object()[name];
    if (name == "Hash" || (name == "Value" && record.type == "KVS"))
      field = http::encode_base64(*bytes);
    else if (name == "Entry")
      field = msgpack_to_json()(unpack_nested_record(member));
    else if (name.ends_with("Time") || name.ends_with("At") ||
             name == "NotBefore" || name == "NotAfter")
      field = storage::consul_time(data, name);
  }
  return json::object{{"Data", converted}, {"Type", record.type}};
}

} // namespace

status measure_snapshot(const http::cli::snapshot_source& source,
                        const http::cli::record_size_visitor& visit) {
  std::optional<storage::record_scanner> scanner;
  auto ok = source([&](const http::state_chunk& chunk) {
    if (!scanner)
      scanner.emplace(chunk.is_native,
                      [&](const storage::scanned_record& record) {
                        visit(record.type, record.size, record.key);
                      });
    return scanner->feed(chunk.bytes);
  });
  return ok && scanner ? scanner->finish() : ok;
}

status decode_snapshot(const http::cli::snapshot_source& source,
                       const http::cli::streams& console) {
  storage::record_scanner printer(
      false, [&](const storage::scanned_record& record) {
        console.out << http::compact(snapshot_record_json(record)) << '\n';
      });
  storage::state_decoder decoder;
  bool is_native = false;
  auto read = source([&](const http::state_chunk& chunk) {
    is_native = chunk.is_native;
    return is_native ? decoder.feed(chunk.bytes) : printer.feed(chunk.bytes);
  });
  if (!read || !is_native)
    return read ? printer.finish() : read;
  auto state = std::move(decoder).finish();
  if (!state)
    return state.failure();
  storage::consul_state_encoder encoder(*state, consul_tools());
  for (auto chunk = encoder.next(); !chunk.empty(); chunk = encoder.next())
    if (auto ok = printer.feed(chunk); !ok)
      return ok;
  for (const auto& [kind, count] : encoder.left_out())
    console.err << "[WARN] The snapshot contains records that are not shown in "
                   "full: "
                << kind << " (" << count << ")\n";
  return printer.finish();
}

} // namespace praetor::actors
