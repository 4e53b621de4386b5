#include "protocol/model/stored_json.hpp"

#include "protocol/model/json_reader.hpp"
#include "protocol/model/stored_fields.hpp"

namespace praetor::model {

template <class T>
T stored_json<T>::decode() const {
  static_assert(sizeof(stored_json) == sizeof(std::string),
                "every instance in the catalog has one");
  T value;
  json_reader::read(text, value);
  return value;
}

template struct stored_json<node_extras>;
template struct stored_json<service_extras>;
template struct stored_json<proxy_extras>;
template struct stored_json<check_extras>;
template struct stored_json<std::vector<upstream>>;
template struct stored_json<exposure>;
template struct stored_json<std::vector<intention_permission>>;
template struct stored_json<jwt_requirement>;

} // namespace praetor::model
