#include "actors/backup/consul_tools.hpp"

#include "http/records/migration/consul_json.hpp"
#include "http/records/operator/snapshot_archive.hpp"
#include "storage/consul/msgpack_writer.hpp"

#include <boost/json.hpp>

namespace praetor::actors {
namespace {

// JSON as a tree for MessagePack.
void put_json(storage::msgpack_writer& to, const boost::json::value& from,
              bool is_typed) {
  if (auto* text = from.if_string())
    return to.text({text->data(), text->size()});
  if (auto* list = from.if_array()) {
    to.list(list->size());
    for (auto& one : *list)
      put_json(to, one, is_typed);
    return;
  }
  if (auto* map = from.if_object()) {
    to.map(map->size());
    for (auto& [key, one] : *map) {
      to.text({key.data(), key.size()});
      put_json(to, one, is_typed);
    }
    return;
  }
  if (auto* flag = from.if_bool())
    return to.boolean(*flag);
  if (!from.is_number())
    return to.null();
  boost::json::error_code ignored;
  if (is_typed && !from.is_double())
    return to.whole(from.to_number<std::int64_t>(ignored));
  to.real(from.to_number<double>(ignored));
}

} // namespace

const storage::consul_tools& consul_tools() {
  static const storage::consul_tools tools{
      [](std::string_view text, bool is_typed) {
        auto value = http::parse_consul_json(text);
        std::string out;
        storage::msgpack_writer to(out);
        put_json(to, value ? *std::move(value) : boost::json::value(),
                 is_typed);
        return out;
      },
      http::sha256};
  return tools;
}

} // namespace praetor::actors
