#include "http/cloud/provider.hpp"

#include "http/uri.hpp"
#include "protocol/base/ip_address.hpp"

namespace praetor::http::cloud {

std::string encode_form(const form_fields& fields) {
  std::string form;
  for (auto& [name, value] : fields)
    if (!value.empty())
      form.append(form.empty() ? "" : "&")
          .append(name)
          .append("=")
          .append(encode_query(value));
  return form;
}

external_request form_post(std::string url, const form_fields& fields) {
  return {"POST",
          std::move(url),
          {{"content-type", "application/x-www-form-urlencoded"}},
          encode_form(fields)};
}

result<std::string> fetch_bearer(const external_io& io,
                                 const external_request& call) {
  auto reply = io.fetch_json(call);
  if (!reply)
    return named("failed to get an access token", reply.failure());
  auto token = text_at_path(*reply, "access_token");
  if (token.empty())
    return fail(errc::io,
                "failed to get an access token: the response has none");
  return "Bearer " + token;
}

status for_each_page(
    const std::function<result<std::string>(const std::string&)>& read_page) {
  constexpr int pages_max = 200;
  std::string cursor;
  for (int page = 0; page < pages_max; ++page) {
    auto next = read_page(cursor);
    if (!next)
      return next.failure();
    if (next->empty() || *next == cursor)
      return {};
    cursor = *std::move(next);
  }
  return fail(errc::too_large, "the list exceeds the limit of " +
                                   std::to_string(pages_max) + " pages");
}

void add_address(address_list& addresses, const std::string& address,
                 std::int64_t port) {
  auto parsed = parse_ip_address(address);
  if (!parsed)
    return;
  auto host = parsed->is_v4() ? address : "[" + address + "]";
  addresses.push_back(port == 0 ? host : host + ":" + std::to_string(port));
}

} // namespace praetor::http::cloud
