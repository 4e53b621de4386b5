#include "http/records/acl/templated_policies.hpp"

#include "protocol/base/uuid.hpp"

#include <openssl/evp.h>

#include <array>

namespace praetor::http {
namespace {

// What the variables of a template have to look like (JSON Schema).
constexpr std::string_view schema_of_name =
    R"({"type":"object","properties":{"name":{"type":"string","minLength":1}},)"
    R"("required":["name"]})";

std::string digest_of(const std::string& text) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  unsigned size = 0;
  auto done = EVP_Digest(text.data(), text.size(), digest.data(), &size,
                         EVP_sha256(), nullptr);
  PRAETOR_ASSERT(done == 1);
  return {reinterpret_cast<const char*>(digest.data()), size};
}

} // namespace

void write(json_writer& json, const model::policy_template& source) {
  json.begin_object();
  json.field("TemplateName", source.name);
  json.field("Schema", source.has_variable() ? schema_of_name : "");
  json.field("Template", source.rules);
  json.field("Description", source.description);
  json.end_object();
}

result<model::acl_policy>
synthetic_policy(const model::templated_policy& link) {
  constexpr std::size_t id_bytes = 16;
  auto rules = render_template(link);
  if (!rules)
    return rules.failure();
  model::acl_policy out;
  out.hash = digest_of(*rules);
  out.id = to_hex(std::string_view(out.hash).substr(0, id_bytes));
  out.name = "synthetic-policy-" + out.id;
  out.description =
      "synthetic policy generated from templated policy: " + link.name;
  out.rules = *std::move(rules);
  out.datacenters = link.datacenters;
  return out;
}

} // namespace praetor::http
