#include "http/client/json.hpp"

#include "http/json/read.hpp"

#include <boost/json.hpp>

namespace praetor::http::client {
namespace json = boost::json;

result<json::value> parse_json(std::string_view text) {
  return parse_json_document(text);
}

} // namespace praetor::http::client
