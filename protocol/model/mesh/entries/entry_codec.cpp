#include "protocol/model/mesh/entries/entry_codec.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/model/json_reader.hpp"
#include "protocol/model/mesh/config_fields.hpp"

namespace praetor::model {
namespace entry_codec {
namespace {

// The stored number of a kind is also the position of its body in the variant.
template <std::size_t number, entry_kind kind, class Body>
constexpr bool is_stored_as =
    (static_cast<std::size_t>(kind) == number &&
     std::is_same_v<std::variant_alternative_t<number, entry_body>, Body>);
static_assert(is_stored_as<0, entry_kind::service_defaults, service_defaults>);
static_assert(is_stored_as<1, entry_kind::proxy_defaults, proxy_defaults>);
static_assert(is_stored_as<2, entry_kind::service_router, service_router>);
static_assert(is_stored_as<3, entry_kind::service_splitter, service_splitter>);
static_assert(is_stored_as<4, entry_kind::service_resolver, service_resolver>);
static_assert(is_stored_as<5, entry_kind::ingress_gateway, ingress_gateway>);
static_assert(
    is_stored_as<6, entry_kind::terminating_gateway, terminating_gateway>);
static_assert(
    is_stored_as<7, entry_kind::exported_services, exported_services>);
static_assert(is_stored_as<8, entry_kind::api_gateway, api_gateway>);
static_assert(is_stored_as<9, entry_kind::file_system_certificate,
                           file_system_certificate>);
static_assert(is_stored_as<10, entry_kind::http_route, http_route>);
static_assert(
    is_stored_as<11, entry_kind::inline_certificate, inline_certificate>);
static_assert(is_stored_as<12, entry_kind::jwt_provider, jwt_provider>);
static_assert(is_stored_as<13, entry_kind::mesh, mesh_config>);
static_assert(is_stored_as<14, entry_kind::tcp_route, tcp_route>);

// Set in the byte of the kind if a JSON section follows the positional one.
constexpr std::uint8_t json_follows = 0x80;
static_assert(std::variant_size_v<entry_body> <= json_follows);

template <class T, class... Types>
constexpr bool is_among = (std::is_same_v<std::remove_cvref_t<T>, Types> ||
                           ...);

template <class Body>
constexpr bool is_positional =
    is_among<Body, service_defaults, proxy_defaults, service_router,
             service_splitter, service_resolver, ingress_gateway,
             terminating_gateway, exported_services>;

template <class T>
constexpr bool is_scalar =
    is_among<T, std::string, bool, int, std::uint64_t, span, counted_span,
             free_object, traffic_share>;

// -- writing ------------------------------------------------------------------

std::string scalar_json(const std::string& text) {
  return json_string(text);
}
std::string scalar_json(bool flag) {
  return flag ? "true" : "false";
}
std::string scalar_json(int number) {
  return std::to_string(number);
}
std::string scalar_json(std::uint64_t number) {
  return std::to_string(number);
}
std::string scalar_json(span time) {
  return scalar_json(format_duration(time));
}
std::string scalar_json(counted_span count) {
  return std::to_string(count.time.count());
}
std::string scalar_json(const free_object& object) {
  return object.json.empty() ? "null" : object.json;
}

// The text between the brackets of an array or an object.
struct json_sequence {
  std::string text;

  void add(const std::string& json) {
    text.append(text.empty() ? "" : ",").append(json);
  }
  void add(const std::string& name, const std::string& json) {
    if (!json.empty())
      add(scalar_json(name) + ":" + json);
  }
};

// Writes all fields, as the API shows them, because this text is stored.
struct value_writer {
  json_sequence members;

  template <class T>
  void field(const char* name, const T& value, blank empty) {
    if (empty == blank::shown || value != T{})
      members.add(name, json_of(value));
  }

  template <class T>
  static std::string json_of(const T& value) {
    if constexpr (is_scalar<T>) {
      return scalar_json(value);
    } else if constexpr (is_optional<T>::value) {
      return value ? json_of(*value) : "null";
    } else if constexpr (is_list<T>::value) {
      json_sequence items;
      for (auto& item : value)
        items.add(json_of(item));
      return "[" + items.text + "]";
    } else {
      value_writer object;
      if constexpr (is_map<T>::value)
        for (auto& [key, item] : value)
          object.members.add(key, json_of(item));
      else
        describe(object, value);
      return "{" + object.members.text + "}";
    }
  }
};

// Writes the named fields that are set, and the way to them.
struct section_writer {
  json_sequence members;

  template <class T>
  void field(const char* name, const T& value, blank) {
    members.add(name, json_of(value));
  }
  template <class T>
  void named(const char* name, const T& value) {
    if (value != T{})
      members.add(name, value_writer::json_of(value));
  }

  // Empty if no named field is set.
  template <class T>
  static std::string json_of(const T& value) {
    if constexpr (is_scalar<T>) {
      return {};
    } else if constexpr (is_optional<T>::value) {
      return value ? json_of(*value) : "";
    } else if constexpr (is_list<T>::value) {
      json_sequence items;
      bool has_fields = false;
      for (auto& item : value) {
        auto json = json_of(item);
        has_fields = has_fields || !json.empty();
        items.add(json.empty() ? "{}" : json);
      }
      return has_fields ? "[" + items.text + "]" : "";
    } else {
      section_writer object;
      if constexpr (is_map<T>::value)
        for (auto& [key, item] : value)
          object.members.add(key, json_of(item));
      else
        describe(object, value);
      return object.members.text.empty() ? "" : "{" + object.members.text + "}";
    }
  }
};

// -- reading ------------------------------------------------------------------

// Adds named fields to the objects that the positional section has created.
struct section_reader {
  json_member_list members;

  template <class T>
  void field(const char* name, T& value, blank) {
    read(find_json_member(members, name), value);
  }
  template <class T>
  void named(const char* name, T& value) {
    PRAETOR_ASSERT(value == T{});
    json_reader::read(find_json_member(members, name), value);
  }

  template <class T>
  static void read([[maybe_unused]] std::string_view json, T& value) {
    if constexpr (is_optional<T>::value) {
      if (value)
        read(json, *value);
    } else if constexpr (is_list<T>::value) {
      auto items = json_items(json);
      for (std::size_t i = 0; i < items.size() && i < value.size(); ++i)
        read(items[i], value[i]);
    } else if constexpr (is_map<T>::value) {
      auto listed = json_members(json);
      std::map<std::string, std::string_view> by_key(listed.begin(),
                                                     listed.end());
      for (auto& [key, item] : value)
        read(by_key[key], item);
    } else if constexpr (!is_scalar<T>) {
      section_reader object{json_members(json)};
      describe(object, value);
    }
  }
};

std::string section_of(const entry_body& body) {
  return std::visit(
      [](auto& fields) {
        if constexpr (is_positional<decltype(fields)>)
          return section_writer::json_of(fields);
        else
          return std::string();
      },
      body);
}

void write_body(archive::writer& output, const entry_body& body,
                const std::string& section) {
  output.out.u8(static_cast<std::uint8_t>(
      body.index() | (section.empty() ? 0 : json_follows)));
  std::visit(
      [&](auto& fields) {
        if constexpr (is_positional<decltype(fields)>)
          archive::fields(output, fields);
        else
          output.text(value_writer::json_of(fields));
      },
      body);
  if (!section.empty())
    output.text(section);
}

template <class Body>
void read_body(archive::reader& input, Body& body, bool has_section) {
  std::string json;
  if constexpr (is_positional<Body>) {
    archive::fields(input, body);
    if (has_section)
      input.text(json);
    section_reader::read(json, body);
  } else {
    input.text(json);
    json_reader::read(json, body);
    if (has_section)
      input.text(json);
  }
}

} // namespace
} // namespace entry_codec

void body_fields(archive::writer& output, const entry_body& body) {
  entry_codec::write_body(output, body, entry_codec::section_of(body));
}

void body_fields(archive::reader& input, entry_body& body) {
  auto tag = input.in.u8();
  auto kind = static_cast<std::uint8_t>(tag & ~entry_codec::json_follows);
  input.bad = input.bad || kind > static_cast<std::uint8_t>(entry_kind_last);
  if (input.failed())
    return;
  body = blank_body(static_cast<entry_kind>(kind));
  std::visit(
      [&](auto& fields) { entry_codec::read_body(input, fields, tag != kind); },
      body);
}

entry_body without_named_fields(const entry_body& body) {
  PRAETOR_ASSERT(static_cast<entry_kind>(body.index()) <=
                 entry_kind::exported_services);
  auto bytes = archive::written([&](archive::writer& output) {
    entry_codec::write_body(output, body, "");
  });
  archive::reader input{byte_reader(bytes)};
  entry_body positional;
  body_fields(input, positional);
  PRAETOR_ASSERT(!input.failed() && input.in.at_end());
  return positional;
}

} // namespace praetor::model
