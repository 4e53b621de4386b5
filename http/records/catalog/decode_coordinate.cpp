#include "http/json/field_reader.hpp"
#include "http/records/decode_parts.hpp"
#include "protocol/model/record_fields.hpp"

#include <cmath>

namespace praetor::http {
namespace {

namespace bj = boost::json;

// Null leaves the number alone; one that no double holds is of a wrong type.
void read_real(json_field& f, const bj::value& value, double& to) {
  if (value.is_null())
    return;
  if (!value.is_number())
    return f.mismatch(value, "float64");
  auto number = value.to_number<double>();
  if (!std::isfinite(number))
    return f.mismatch(value, "float64");
  to = number;
}

struct coordinate_reader : field_reader<coordinate_reader> {
  coordinate_request& out;

  using field_reader::read;

  bool read(std::string_view name, double& x) {
    if (!f.is(name))
      return false;
    read_real(f, f.value(), x);
    return true;
  }
  // Further dimensions are counted and not kept.
  template <std::size_t N>
  bool read(std::string_view name, std::array<double, N>& x) {
    return f.list(name, "[]float64", [&](const bj::value& one) {
      double number = 0;
      read_real(f, one, number);
      if (out.dimensions < N)
        x[out.dimensions] = number;
      ++out.dimensions;
    });
  }
  bool read(std::string_view name, model::coordinate& x) {
    return parts::nested(f, name, "coordinate", "Coordinate",
                         [&](auto& value, const json_place& at, auto& errors) {
                           read_object(value, at, errors, unknown::refused,
                                       [&](json_field& g) {
                                         coordinate_reader inner{{g}, out};
                                         describe(inner, x);
                                         return inner.found;
                                       });
                         });
  }
};

} // namespace

result<coordinate_request> read_coordinate_update(std::string_view body) {
  coordinate_request out;
  out.where.place.error = out.where.place.height = 0;
  std::string token;
  auto ok = parts::read_body(
      body, "structs.CoordinateUpdateRequest",
      [&](const bj::value& value, decode_errors& errors) {
        const json_place top{"CoordinateUpdateRequest", "", false};
        read_object(value, top, errors, unknown::refused, [&](json_field& f) {
          coordinate_reader reader{{f}, out};
          describe(reader, out.where);
          return reader.found || f.string("Datacenter", out.datacenter) ||
                 f.string("Token", token);
        });
      });
  if (!ok)
    return ok.failure();
  return out;
}

} // namespace praetor::http
