#include "http/json/field_reader.hpp"
#include "http/records/decode_parts.hpp"
#include "http/records/definitions/later_records.hpp"
#include "protocol/model/record_fields.hpp"

namespace praetor::http {
namespace {

namespace bj = boost::json;

// Bytes are base64 text; as for every list of bytes in Go, an array of
// numbers is understood as well.
bool bytes(json_field& f, std::string_view name, std::string& out) {
  if (!f.is(name))
    return false;
  out.clear();
  auto& value = f.value();
  if (auto* text = value.if_string()) {
    auto decoded = decode_base64(*text);
    if (decoded)
      out = std::move(*decoded);
    else
      f.errors().save(decoded.failure().text);
  } else if (auto* array = value.if_array()) {
    for (auto& one : *array) {
      auto* number = one.if_int64();
      if (number && *number >= 0 && *number <= 255)
        out.push_back(static_cast<char>(*number));
      else if (one.is_null())
        out.push_back('\0');
      else
        f.mismatch(one, "uint8");
    }
  } else if (!value.is_null()) {
    f.mismatch(value, "[]uint8");
  }
  return true;
}

// The four kinds that one element may name; the first in this order counts.
struct alternatives {
  std::optional<kv_operation> kv;
  std::optional<node_operation> node;
  std::optional<service_operation> service;
  std::optional<check_operation> check;
};

bool operation_field(json_field& f, kv_operation& out) {
  return f.string("Verb", out.verb, "api.KVOp") || f.string("Key", out.key) ||
         bytes(f, "Value", out.value) || f.integer("Flags", out.flags) ||
         f.integer("Index", out.index) || f.string("Session", out.session) ||
         parts::default_namespace(f);
}

struct plain_reader : field_reader<plain_reader> {};

bool operation_field(json_field& f, node_operation& out) {
  auto fields = [&](json_field& g) {
    return plain_reader{{g}}.matches(out.node) ||
           take_later(g, &out.node.later_json);
  };
  return f.string("Verb", out.verb, "api.NodeOp") ||
         parts::nested_struct(f, "Node", "api", "Node", fields);
}

bool operation_field(json_field& f, service_operation& out) {
  auto fields = [&](auto& object, const json_place& inside, auto& own) {
    parts::node_service(object, inside, own, parts::dialect::transaction,
                        out.service);
  };
  return f.string("Verb", out.verb, "api.ServiceOp") ||
         f.string("Node", out.service.node) ||
         parts::nested(f, "Service", "api", "AgentService", fields);
}

bool operation_field(json_field& f, check_operation& out) {
  auto fields = [&](auto& object, const json_place& inside, auto& own) {
    parts::health_check(object, inside, own, parts::dialect::transaction,
                        out.check);
  };
  return f.string("Verb", out.verb, "api.CheckOp") ||
         parts::nested(f, "Check", "api", "HealthCheck", fields);
}

// A matcher of the field `name`, read into a fresh `out`.
template <class T>
bool alternative(json_field& f, std::string_view name, std::string_view type,
                 std::optional<T>& out) {
  if (!f.is(name))
    return false;
  out.reset();
  auto* operation = f.value().is_object() ? &out.emplace() : nullptr;
  return parts::nested_struct(f, name, "api", type, [&](json_field& g) {
    return operation_field(g, *operation);
  });
}

void read_operation(const bj::value& value, decode_errors& errors,
                    transaction& out) {
  if (value.is_null())
    return;
  if (!value.is_object())
    errors.save(wrong_type(value, "value", "api.TxnOp"));
  const json_place place{"TxnOp", "", false};
  alternatives any;
  read_object(value, place, errors, unknown::refused, [&](json_field& f) {
    return alternative(f, "KV", "KVTxnOp", any.kv) ||
           alternative(f, "Node", "NodeTxnOp", any.node) ||
           alternative(f, "Service", "ServiceTxnOp", any.service) ||
           alternative(f, "Check", "CheckTxnOp", any.check);
  });
  if (any.kv)
    out.operations.emplace_back(std::move(*any.kv));
  else if (any.node)
    out.operations.emplace_back(std::move(*any.node));
  else if (any.service)
    out.operations.emplace_back(std::move(*any.service));
  else if (any.check)
    out.operations.emplace_back(std::move(*any.check));
}

} // namespace

result<transaction> read_transaction(std::string_view body) {
  auto value = parse_json(body);
  if (!value)
    return value.failure();
  transaction out;
  decode_errors errors;
  auto* list = value->if_array();
  if (!list && !value->is_null())
    errors.save(wrong_type(*value, "value", "api.TxnOps"));
  if (list) {
    out.listed = list->size();
    for (auto& one : *list) {
      if (errors.ended())
        break;
      read_operation(one, errors, out);
    }
  }
  if (errors.failed())
    return fail(errc::bad_input, errors.text());
  return out;
}

} // namespace praetor::http
