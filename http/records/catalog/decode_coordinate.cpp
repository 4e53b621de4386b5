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
    auto fields = [&](json_field& g) {
      return coordinate_reader{{g}, out}.matches(x);
    };
    return parts::nested_struct(f, name, "coordinate", "Coordinate", fields);
  }
};

} // namespace

result<coordinate_request> read_coordinate_update(std::string_view body) {
  coordinate_request out;
  out.where.place.error = out.where.place.height = 0;
  std::string token;
  auto fields = [&](json_field& f) {
    return coordinate_reader{{f}, out}.matches(out.where) ||
           f.string("Datacenter", out.datacenter) || f.string("Token", token);
  };
  return parts::read_into(out, body, "structs.CoordinateUpdateRequest",
                          "CoordinateUpdateRequest", fields);
}

} // namespace praetor::http
