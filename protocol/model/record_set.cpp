#include "protocol/model/record_set.hpp"

#include "protocol/base/bytes.hpp"

namespace praetor::model {

read_answer result_with(const listed_value& value) {
  read_answer single;
  std::visit(
      [&]<class Value>(const Value& record) {
        if constexpr (std::is_same_v<Value, listed_key>) {
          single.records = kv_list{record.entry};
          if (record.limit)
            single.limits = std::make_shared<const time_limits>(
                time_limits{{record.entry->key, *record.limit}});
        } else {
          single.records = std::vector<Value>{record};
        }
      },
      value);
  return single;
}

std::string to_key(const list_identity& identity) {
  std::string key;
  for (auto part : {identity.query, identity.index, identity.digest})
    byte_writer(key).u64(part);
  return key;
}

} // namespace praetor::model
