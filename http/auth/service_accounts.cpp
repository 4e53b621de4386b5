#include "http/auth/service_accounts.hpp"

#include "http/auth/jwt.hpp"
#include "http/auth/method_config.hpp"
#include "http/json/read.hpp"
#include "http/pki/certificates.hpp"
#include "http/uri.hpp"
#include "protocol/health/wording.hpp"
#include "protocol/model/filter/filter_text.hpp"
#include "protocol/model/query.hpp"

#include <algorithm>

namespace praetor::http {
namespace {

namespace bj = boost::json;

/// The account's annotation that names its services, if they have another name.
constexpr std::string_view name_annotation =
    "consul.hashicorp.com/service-name";

error account_fault(std::string text) {
  return fail(errc::bad_input, std::move(text));
}

// "host:port" means HTTPS.
result<std::string> server_url(const std::string& host) {
  auto begin = host.find("://");
  auto scheme = begin == host.npos ? "https" : host.substr(0, begin);
  auto rest = begin == host.npos ? host : host.substr(begin + 3);
  while (rest.ends_with('/'))
    rest.pop_back();
  bool is_plain = std::none_of(rest.begin(), rest.end(), [](char c) {
    return c <= ' ' || c == '?' || c == '#' || c == '@' || c == 0x7f;
  });
  bool has_host = !rest.empty() && rest.front() != '/' && rest.front() != ':';
  bool is_pair = begin != host.npos || rest.find('/') == rest.npos;
  if ((scheme != "http" && scheme != "https") || !is_plain || !has_host ||
      !is_pair)
    return account_fault("host must be a URL or a host:port pair: " +
                         model::quoted(host));
  return scheme + "://" + rest;
}

// The text at a pointer like "/status/error", or nothing.
std::string text_under(const bj::value& from, std::string_view pointer) {
  boost::system::error_code none;
  auto* found = from.find_pointer(pointer, none);
  auto* text = found ? found->if_string() : nullptr;
  return text ? std::string(*text) : std::string();
}

// Kubernetes says in a Status what is wrong.
result<bj::value> read_answer(const api_call& asked, const api_answer& got) {
  auto failed = [&](const std::string& why) {
    return fail(errc::bad_input,
                health::request_error(asked.method, asked.url, why));
  };
  if (!got.failure.empty())
    return fail(errc::bad_input, got.failure);
  auto value = parse_json(got.body);
  if (got.status / 100 == 2 && value && value->is_object())
    return *std::move(value);
  auto message = value ? text_under(*value, "/message") : std::string();
  if (got.status == 401)
    return failed("Unauthorized: the Kubernetes API rejects the auth method's "
                  "ServiceAccountJWT");
  if (!message.empty())
    return fail(errc::bad_input, std::move(message));
  return failed(got.status / 100 == 2
                    ? "the response of the Kubernetes API is not a JSON object"
                    : "unexpected status " + std::to_string(got.status));
}

class account_check final : public credential_check {
public:
  account_check(kubernetes_settings by, std::string token)
      : by_(std::move(by)), token_(std::move(token)) {}

  result<check_step> begin() override {
    if (auto ok = check_jwt_form(token_); !ok)
      return account_fault("failed to parse and validate JWT: " +
                           ok.failure().text);
    auto review = bj::object{{"kind", "TokenReview"},
                             {"apiVersion", "authentication.k8s.io/v1"},
                             {"spec", bj::object{{"token", token_}}}};
    return ask("POST", "/apis/authentication.k8s.io/v1/tokenreviews",
               bj::serialize(review));
  }

  result<check_step> on_answer(const api_answer& got) override {
    auto answer = read_answer(asked_, got);
    if (!answer)
      return asked_.method == "GET"
                 ? account_fault("annotation lookup failed: " +
                                 answer.failure().text)
                 : answer.failure();
    if (asked_.method == "GET")
      return on_account(*answer);
    return on_review(*answer);
  }

private:
  check_step ask(std::string method, const std::string& path,
                 std::string body = {}) {
    asked_ = {std::move(method), by_.url + path, by_.account, std::move(body),
              by_.authority};
    return asked_;
  }

  result<check_step> on_review(const bj::value& review) {
    auto failed = [](const std::string& why) {
      return account_fault("lookup failed: " + why);
    };
    if (auto why = text_under(review, "/status/error"); !why.empty())
      return failed(why);
    boost::system::error_code none;
    auto* valid = review.find_pointer("/status/authenticated", none);
    if (!valid || !valid->is_bool() || !valid->get_bool())
      return failed("service account jwt not valid");
    auto user = text_under(review, "/status/user/username");
    if (std::count(user.begin(), user.end(), ':') != 3)
      return failed("unexpected username format");
    constexpr std::string_view prefix = "system:serviceaccount:";
    if (!user.starts_with(prefix))
      return failed("username returned is not a service account");
    auto end = user.find(':', prefix.size());
    auto& values = who_.values;
    who_.is_service_account = true;
    values["namespace"] = user.substr(prefix.size(), end - prefix.size());
    values["name"] = user.substr(end + 1);
    values["uid"] = text_under(review, "/status/user/uid");
    return ask("GET", "/api/v1/namespaces/" +
                          encode_query(values["namespace"]) +
                          "/serviceaccounts/" + encode_query(values["name"]));
  }

  result<check_step> on_account(const bj::value& account) {
    boost::system::error_code none;
    auto* all = account.find_pointer("/metadata/annotations", none);
    auto* notes = all ? all->if_object() : nullptr;
    auto* name = notes ? notes->if_contains(name_annotation) : nullptr;
    if (name && name->is_string())
      who_.values["name"] = std::string(name->get_string());
    return check_step(who_);
  }

  kubernetes_settings by_;
  std::string token_;
  api_call asked_;
  model::acl_identity who_;
};

} // namespace

result<kubernetes_settings>
read_kubernetes_settings(std::string_view config_json) {
  kubernetes_settings out;
  auto ok = read_method_config(
      config_json,
      [&](std::string_view name,
          const bj::value& value) -> std::optional<std::string> {
        for (auto& [known, place] :
             {std::pair{"Host", &out.url}, std::pair{"CACert", &out.authority},
              std::pair{"ServiceAccountJWT", &out.account}})
          if (model::equal_folded(name, known)) {
            *place = scalar_text(value).value_or("");
            return "";
          }
        return std::nullopt;
      });
  if (!ok)
    return ok.failure();
  if (out.url.empty())
    return account_fault("Config.Host is required");
  if (out.authority.empty())
    return account_fault("Config.CACert is required");
  if (out.account.empty())
    return account_fault("Config.ServiceAccountJWT is required");
  if (auto form = check_jwt_form(out.account); !form)
    return account_fault("Config.ServiceAccountJWT is not a valid JWT: " +
                         form.failure().text);
  if (parse_certificates(out.authority).empty())
    return account_fault(
        "error parsing kubernetes ca cert: data does not contain any "
        "valid RSA or ECDSA certificates");
  auto url = server_url(out.url);
  if (!url)
    return url.failure();
  out.url = *std::move(url);
  return out;
}

credential_check_ptr make_account_check(kubernetes_settings by,
                                        std::string token) {
  return std::make_shared<account_check>(std::move(by), std::move(token));
}

} // namespace praetor::http
