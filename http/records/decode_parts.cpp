#include "http/records/decode_parts.hpp"

#include "http/scope.hpp"

namespace praetor::http::parts {
namespace {

bool scope_field(json_field& f, std::string_view field,
                 std::string (*scope_fault)(std::string_view,
                                            std::string_view)) {
  std::string name;
  if (!f.string(field, name))
    return false;
  if (auto fault = scope_fault(field, name); !fault.empty())
    f.errors().end(std::move(fault));
  return true;
}

} // namespace

bool duration(json_field& f, std::string_view name, span& out) {
  if (!f.is(name))
    return false;
  if (auto ok = read_duration(f.value(), out); !ok)
    f.errors().end(ok.failure().text);
  return true;
}

bool default_namespace(json_field& f) {
  return scope_field(f, "Namespace", namespace_fault);
}

bool default_partition(json_field& f) {
  return scope_field(f, "Partition", partition_fault);
}

} // namespace praetor::http::parts
