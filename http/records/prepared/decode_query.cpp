#include "http/json/field_reader.hpp"
#include "http/records/decode_parts.hpp"
#include "protocol/model/query_fields.hpp"

namespace praetor::http {
namespace {

// The types of the objects inside a query, as errors name them.
const char* go_type(const model::query_template&) {
  return "QueryTemplateOptions";
}
const char* go_type(const model::query_failover&) {
  return "QueryDatacenterOptions";
}
const char* go_type(const model::service_query&) {
  return "ServiceQuery";
}
const char* go_type(const model::dns_options<std::string>&) {
  return "QueryDNSOptions";
}

struct query_reader : field_reader<query_reader> {
  using field_reader::read;

  bool read(std::string_view name, std::optional<std::vector<std::string>>& x) {
    if (!f.is(name))
      return false;
    x.reset();
    if (!f.value().is_null())
      f.strings(name, x.emplace());
    return true;
  }

  bool read(std::string_view name, std::vector<model::query_target>& targets) {
    if (!f.is(name))
      return false;
    targets.clear();
    auto place = f.inner("QueryFailoverTarget");
    auto each = [&](const boost::json::value& item) {
      if (!item.is_object())
        f.mismatch(item, "structs.QueryFailoverTarget");
      auto& target = targets.emplace_back();
      read_object(
          item, place, f.errors(), unknown::refused,
          [&](json_field& g) { return query_reader{{g}}.matches(target); });
    };
    return f.list(name, "[]structs.QueryFailoverTarget", each);
  }

  template <class T>
  bool read(std::string_view name, T& x) {
    auto match = [&](json_field& g) { return query_reader{{g}}.matches(x); };
    return parts::nested_struct(f, name, "structs", go_type(x), match);
  }
};

} // namespace

result<model::prepared_query> read_prepared_query(std::string_view body) {
  model::prepared_query out;
  auto fields = [&](json_field& f) { return query_reader{{f}}.matches(out); };
  auto ok = parts::read_struct(body, "structs.PreparedQuery", "PreparedQuery",
                               fields);
  if (!ok)
    return ok.failure();
  out.created = out.modified = 0;
  return out;
}

} // namespace praetor::http
