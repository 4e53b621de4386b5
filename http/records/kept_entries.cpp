#include "http/records/kept_entries.hpp"

#include "http/json/base64.hpp"
#include "http/json/field_writer.hpp"
#include "http/pki/certificates.hpp"
#include "http/records/kept_entry_fields.hpp"
#include "http/records/kept_later_fields.hpp"
#include "http/records/kept_nested_fields.hpp"
#include "http/records/kept_route_fields.hpp"
#include "http/records/kept_token_fields.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/model/filter/filter_text.hpp"
#include "protocol/model/local_state.hpp"
#include "protocol/model/query.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace praetor::http {
namespace {

using model::entry_kind;

std::string upper(std::string text) {
  for (auto& c : text)
    if (is_lower(c))
      c = static_cast<char>(c - 'a' + 'A');
  return text;
}

template <class List>
const typename List::value_type& items(const List& list) {
  static const typename List::value_type none;
  return list ? *list : none;
}

// -- spelling ----------------------------------------------------------------

void name_kind(kept::maybe<std::vector<kept::reference>>& all,
               const char* kind) {
  if (all)
    for (auto& one : *all)
      if (one.kind.empty())
        one.kind = kind;
}

void spell(kept::certificate&) {}
void spell(kept::mesh&) {}
void spell(kept::jwt_provider& x) {
  if (x.clock_skew_seconds == 0)
    x.clock_skew_seconds = 30;
}
void spell(kept::api_gateway& x) {
  x.status = {};
  if (!x.listeners)
    return;
  for (auto& one : *x.listeners) {
    one.protocol = model::fold(one.protocol);
    name_kind(one.tls.certificates, "inline-certificate");
  }
}
void spell(kept::tcp_route& x) {
  x.status = {};
  name_kind(x.parents, "api-gateway");
}
void spell(kept::http_route& x) {
  x.status = {};
  name_kind(x.parents, "api-gateway");
  if (!x.rules)
    return;
  for (auto& rule : *x.rules) {
    if (rule.matches)
      for (auto& one : *rule.matches) {
        one.method = upper(one.method);
        if (one.path.how.empty())
          one.path = {"prefix", "/"};
      }
    if (rule.services)
      for (auto& one : *rule.services)
        one.weight = std::max(one.weight, 1);
  }
}

// -- faults; an empty text: none ---------------------------------------------

bool is_one_of(std::string_view text,
               std::initializer_list<std::string_view> all) {
  return std::find(all.begin(), all.end(), text) != all.end();
}

std::string fault_of(const std::string& min, const std::string& max) {
  for (auto* one : {&min, &max})
    if (!is_one_of(
            *one, {"", "TLS_AUTO", "TLSv1_0", "TLSv1_1", "TLSv1_2", "TLSv1_3"}))
      return "no matching TLS version found for " + *one;
  if (min.starts_with("TLSv") && max.starts_with("TLSv") && max < min)
    return "configuring max version " + max +
           " less than the configured min version " + min + " is invalid";
  return {};
}

std::string fault_of(const kept::listener& x) {
  if (!is_one_of(x.protocol, {"http", "tcp"}))
    return "unsupported listener protocol " + model::quoted(x.protocol) +
           ", must be one of 'tcp', or 'http'";
  if (x.protocol == "tcp" && !x.hostname.empty())
    return "hostname specification is not supported when using TCP";
  if (x.port <= 0 || x.port > 65535)
    return "listener port " + std::to_string(x.port) +
           " not in the range 1-65535";
  if (x.hostname.find('*', x.hostname.starts_with("*.") ? 2 : 0) !=
      x.hostname.npos)
    return "host " + model::quoted(x.hostname) +
           " is not valid, a wildcard specifier is only allowed as the "
           "left-most label";
  for (auto& one : items(x.tls.certificates)) {
    if (!is_one_of(one.kind, {"inline-certificate", "file-system-certificate"}))
      return "unsupported certificate kind: " + model::quoted(one.kind) +
             ", must be 'inline-certificate' or 'file-system-certificate'";
    if (one.name.empty())
      return "certificate reference must have a name";
  }
  return fault_of(x.tls.min_version, x.tls.max_version);
}

bool is_listener_name(std::string_view name) {
  return !name.empty() &&
         std::all_of(name.begin(), name.end(),
                     [](char c) {
                       return (c >= 'a' && c <= 'z') || is_digit(c) ||
                              c == '-' || c == '.';
                     }) &&
         !is_one_of(name.substr(0, 1), {"-", "."}) &&
         !is_one_of(name.substr(name.size() - 1), {"-", "."});
}

std::string fault_of(const kept::api_gateway& x) {
  auto& listeners = items(x.listeners);
  if (listeners.empty())
    return "api gateway must have at least one listener";
  std::set<std::string> names;
  std::map<int, const kept::listener*> by_port;
  for (auto& one : listeners) {
    if (!is_listener_name(one.name))
      return "listener name " + model::quoted(one.name) +
             " is invalid, must be at least 1 character and contain only "
             "letters, numbers, or dashes";
    if (!names.insert(one.name).second)
      return "found multiple listeners with the name " +
             model::quoted(one.name);
  }
  for (auto& one : listeners) {
    auto*& same = by_port[one.port];
    if (same &&
        (same->hostname != one.hostname || same->protocol != one.protocol))
      return "listeners " + model::quoted(same->name) + " and " +
             model::quoted(one.name) + " cannot be merged";
    same = &one;
  }
  for (auto& one : listeners)
    if (auto fault = fault_of(one); !fault.empty())
      return fault;
  return {};
}

std::string fault_of(const std::vector<kept::reference>& parents) {
  std::set<kept::reference> seen;
  for (auto& one : parents) {
    if (one.kind != "api-gateway")
      return "unsupported parent kind: " + model::quoted(one.kind) +
             ", must be 'api-gateway'";
    if (!seen.insert(one).second)
      return "route parents must be unique";
  }
  return {};
}

std::string fault_of(const kept::tcp_route& x) {
  if (items(x.services).size() > 1)
    return "tcp-route currently only supports one service";
  return fault_of(items(x.parents));
}

std::string fault_of(const std::vector<kept::text_match>& all,
                     const char* where,
                     std::initializer_list<std::string_view> known,
                     const char* choice) {
  for (std::size_t i = 0; i < all.size(); ++i) {
    auto place = where + ("[" + std::to_string(i) + "], ");
    if (all[i].name.empty())
      return place + "missing required Name field";
    if (!is_one_of(all[i].how, known))
      return place + "match type should be one of " + choice;
  }
  return {};
}

std::string fault_of(const kept::request_match& x) {
  if (!is_one_of(x.method, {"", "CONNECT", "DELETE", "GET", "HEAD", "OPTIONS",
                            "PATCH", "POST", "PUT", "TRACE"}))
    return "Method contains an invalid method " + model::quoted(x.method);
  if (auto fault =
          fault_of(items(x.parameters), "Query", {"present", "exact", "regex"},
                   "present, exact, or regex");
      !fault.empty())
    return fault;
  if (auto fault = fault_of(items(x.headers), "Headers",
                            {"present", "exact", "prefix", "suffix", "regex"},
                            "present, exact, prefix, suffix, or regex");
      !fault.empty())
    return fault;
  if (!is_one_of(x.path.how, {"exact", "prefix", "regex"}))
    return "Path, match type should be one of exact, prefix, or regex";
  if (x.path.how != "regex" && !x.path.value.starts_with("/"))
    return "Path, " + x.path.how +
           " type match doesn't start with '/': " + model::quoted(x.path.value);
  return {};
}

std::string fault_of(const kept::http_route& x) {
  for (auto& host : items(x.hostnames))
    if (host.find('*') != host.npos)
      return "host " + model::quoted(host) + " must not be a wildcard";
  if (auto fault = fault_of(items(x.parents)); !fault.empty())
    return fault;
  auto& rules = items(x.rules);
  for (std::size_t i = 0; i < rules.size(); ++i) {
    auto& matches = items(rules[i].matches);
    for (std::size_t n = 0; n < matches.size(); ++n)
      if (auto fault = fault_of(matches[n]); !fault.empty())
        return "Rule[" + std::to_string(i) + "], Match[" + std::to_string(n) +
               "], " + fault;
  }
  return {};
}

std::string fault_of(const kept::mesh& x) {
  if (!x.tls)
    return {};
  for (auto* one : {&x.tls->incoming, &x.tls->outgoing})
    if (*one)
      if (auto fault = fault_of((*one)->min_version, (*one)->max_version);
          !fault.empty())
        return std::string("error in ") +
               (one == &x.tls->incoming ? "incoming" : "outgoing") +
               " TLS configuration: " + fault;
  return {};
}

std::string fault_of(const kept::key_set& x) {
  if (x.local.has_value() == x.remote.has_value())
    return "must specify exactly one of Local or Remote JSON Web key set";
  if (x.remote)
    return x.remote->uri.empty() ? "Remote JWKS URI is required" : "";
  if (x.local->file.empty() == x.local->keys.empty())
    return "must specify exactly one of String or filename for local keyset";
  if (!x.local->keys.empty() && !decode_base64(x.local->keys))
    return "JWKS must be valid base64 encoded string";
  return {};
}

std::string fault_of(const kept::jwt_provider& x) {
  if (!x.keys)
    return "JSONWebKeySet is required";
  if (auto fault = fault_of(*x.keys); !fault.empty())
    return fault;
  std::vector<std::string> faults;
  for (auto& one : x.places) {
    int given = one.header.has_value() + one.parameter.has_value() +
                one.cookie.has_value();
    if (given != 1)
      faults.push_back("must set exactly one of: JWT location header, query "
                       "param or cookie");
    else if (one.header && one.header->name.empty())
      faults.push_back("JWT location header name must be specified");
    else if (one.cookie && one.cookie->name.empty())
      faults.push_back("JWT location cookie name must be specified");
    else if (one.parameter && one.parameter->name.empty())
      faults.push_back("JWT location query param name must be specified");
  }
  if (!faults.empty())
    return model::joined_faults(faults);
  return x.forward && x.forward->header.empty()
             ? "Header name required for forwarding config"
             : "";
}

std::string fault_of_texts(const kept::certificate& x) {
  if (x.key.find("-----BEGIN ") == x.key.npos)
    return "failed to parse private key PEM";
  if (x.chain.find("-----BEGIN ") == x.chain.npos)
    return "failed to parse certificate PEM";
  auto pair = parse_key_pair(x.chain, x.key);
  if (!pair)
    return pair.failure().text;
  // Envoy refuses shorter keys without a word.
  bool is_short = EVP_PKEY_base_id(pair->key.get()) == EVP_PKEY_RSA &&
                  EVP_PKEY_bits(pair->key.get()) < 2048;
  return is_short ? "key length must be at least 2048 bits" : "";
}

std::string fault_of_paths(const kept::certificate& x) {
  return x.chain.empty() || x.key.empty()
             ? "file-system-certificate requires file paths in Certificate and "
               "PrivateKey"
             : "";
}

// Calls `use` with the struct that has the fields of the kind.
template <class Use>
auto with_fields(entry_kind kind, Use use) {
  switch (kind) {
  case entry_kind::api_gateway:
    return use(kept::api_gateway{});
  case entry_kind::http_route:
    return use(kept::http_route{});
  case entry_kind::jwt_provider:
    return use(kept::jwt_provider{});
  case entry_kind::mesh:
    return use(kept::mesh{});
  case entry_kind::tcp_route:
    return use(kept::tcp_route{});
  default:
    PRAETOR_ASSERT(kind == entry_kind::inline_certificate ||
                   kind == entry_kind::file_system_certificate);
    return use(kept::certificate{});
  }
}

template <class Fields>
model::free_object kept_json(const Fields& x) {
  model::free_object made;
  json_writer json(made.json);
  field_writer{.json = json, .counts_time = true}.value(x);
  return made;
}

template <class Fields>
model::free_object later_fields(lenient_reader& from) {
  Fields x;
  describe(from, x);
  auto made = kept_json(x);
  if (made.json == "{}")
    made.json.clear();
  return made;
}

// Lists have an element for each of the older fields' elements. Returns whether
// there is nothing in them.
bool drop_blanks(boost::json::value& value) {
  if (auto* list = value.if_array()) {
    auto full = std::count_if(list->begin(), list->end(),
                              [](auto& one) { return !drop_blanks(one); });
    return full == 0;
  }
  auto* object = value.if_object();
  if (!object)
    return false;
  boost::json::object kept;
  for (auto& [name, one] : *object)
    if (!drop_blanks(one))
      kept.emplace(name, std::move(one));
  *object = std::move(kept);
  return object->empty();
}

// Fields stay in the order in which they were kept.
void write_members(json_writer& json, const boost::json::object& object);

void write_in_order(json_writer& json, const boost::json::value& value) {
  if (auto* object = value.if_object()) {
    json.begin_object();
    write_members(json, *object);
    json.end_object();
  } else if (auto* list = value.if_array()) {
    json.begin_array();
    for (auto& one : *list)
      write_in_order(json, one);
    json.end_array();
  } else {
    write_value(json, value);
  }
}

void write_members(json_writer& json, const boost::json::object& object) {
  for (auto& [name, one] : object) {
    json.key_text(name);
    write_in_order(json, one);
  }
}

// The same for fields within the older ones.
template <class Fields>
model::free_object nested_fields(lenient_reader& from) {
  auto made = later_fields<Fields>(from);
  auto value = parse_json(made.json.empty() ? "{}" : made.json);
  PRAETOR_ASSERT(value);
  made.json.clear();
  if (!drop_blanks(*value)) {
    json_writer json(made.json);
    write_in_order(json, *value);
  }
  return made;
}

void merge(boost::json::value& into, const boost::json::value& later) {
  if (into.is_object() && later.is_object()) {
    for (auto& [name, one] : later.get_object())
      if (auto* known = into.get_object().if_contains(name))
        merge(*known, one);
      else
        into.get_object().emplace(name, one);
  } else if (into.is_array() && later.is_array()) {
    auto& list = into.get_array();
    for (std::size_t i = 0; i < std::min(list.size(), later.get_array().size());
         ++i)
      merge(list[i], later.get_array()[i]);
  }
}

const model::free_object* fields_of(const model::config_entry& entry) {
  return std::visit(
      [](auto& body) -> const model::free_object* {
        if constexpr (model::is_kept<std::decay_t<decltype(body)>>)
          return &body.fields;
        else
          return nullptr;
      },
      entry.body);
}

} // namespace

model::free_object read_kept(entry_kind kind, lenient_reader& from) {
  return with_fields(kind, [&](auto x) {
    describe(from, x);
    spell(x);
    return kept_json(x);
  });
}

model::free_object read_later(entry_kind kind, lenient_reader& from) {
  switch (kind) {
  case entry_kind::service_defaults:
    return later_fields<kept::later_service_defaults>(from);
  case entry_kind::proxy_defaults:
    return later_fields<kept::later_proxy_defaults>(from);
  case entry_kind::service_resolver:
    return nested_fields<kept::later_resolver>(from);
  case entry_kind::ingress_gateway:
    return nested_fields<kept::later_ingress>(from);
  case entry_kind::service_router:
    return nested_fields<kept::later_router>(from);
  case entry_kind::service_splitter:
    return nested_fields<kept::later_splitter>(from);
  case entry_kind::terminating_gateway:
    return nested_fields<kept::later_terminating>(from);
  default:
    return {};
  }
}

status check_kept(const model::config_entry& entry) {
  auto* fields = fields_of(entry);
  if (!fields)
    return {};
  auto value = parse_json(fields->json);
  PRAETOR_ASSERT(value && value->is_object());
  auto kind = kind_of(entry);
  auto fault = with_fields(kind, [&](auto x) {
    lenient_faults ignored; // they were told when the entry was read
    lenient_reader reader(value->get_object(), "", ignored);
    describe(reader, x);
    if constexpr (std::is_same_v<decltype(x), kept::certificate>)
      return kind == entry_kind::inline_certificate ? fault_of_texts(x)
                                                    : fault_of_paths(x);
    else
      return fault_of(x);
  });
  return fault.empty() ? status() : status(bad_input(std::move(fault)));
}

void write_kept(json_writer& json, const model::free_object& fields) {
  auto value = parse_json(fields.json);
  if (auto* object = value ? value->if_object() : nullptr)
    write_members(json, *object);
}

void write_merged(json_writer& json, const model::free_object& fields,
                  const model::free_object& later) {
  auto whole = parse_json(fields.json);
  auto more = parse_json(later.json);
  PRAETOR_ASSERT(whole && whole->is_object());
  if (more)
    merge(*whole, *more);
  write_members(json, whole->get_object());
}

} // namespace praetor::http
