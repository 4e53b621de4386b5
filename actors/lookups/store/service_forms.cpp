#include "actors/lookups/store/service_forms.hpp"

#include "actors/lookups/store/store_request.hpp"
#include "http/pattern.hpp"
#include "storage/state/views/list_store.hpp"

namespace praetor::actors {

view_content_ptr select_form(const view_content& service,
                             const std::string& key,
                             const std::string& datacenter) {
  auto read = read_action_of(http_request_for(key), datacenter);
  if (!read || read->form != http::read_form::plain)
    return nullptr;
  auto& query = read->query;
  query.near.clear();
  query.by_locality = false;
  if (!storage::is_listable(query))
    return nullptr;
  auto response = std::make_shared<http::rendered>();
  response->content_type = "application/json";
  response->headers = service.response()->headers;
  response->records =
      storage::list_store(0, http::compile_pattern)
          .select_from(
              storage::as_list(*service.response()->records),
              {.query = query,
               .key = key,
               .form = {query.kind == model::query_kind::catalog_service,
                        read->pretty}});
  return response->records ? std::make_shared<const view_content>(response)
                           : nullptr;
}

bool is_empty_result(const http::rendered& response) {
  if (response.status != 200)
    return true;
  if (response.records)
    return response.records->size() == 0;
  if (!response.body || response.content_type != "application/json")
    return false;
  std::string_view body = *response.body;
  body.remove_suffix(body.ends_with('\n') ? 1 : 0);
  // A prepared query's result begins with its service and its instances.
  constexpr std::size_t head_bytes = 320;
  return body == "[]" || body == "{}" || body == "null" ||
         (body.starts_with("{\"Service\":") &&
          body.substr(0, head_bytes).find("\"Nodes\":[]") !=
              std::string_view::npos);
}

} // namespace praetor::actors
