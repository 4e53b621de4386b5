#include "protocol/model/local_codec.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/model/fields.hpp"
#include "protocol/model/packed_definition.hpp"
#include "protocol/model/record_fields.hpp"

#include <algorithm>
#include <span>

namespace praetor::model {
namespace {

using archive::fields;
using archive::is_a;
using archive::reader;
using archive::writer;

// Raised with every change of the fields below. Readers reject other versions.
constexpr std::uint8_t version = 2;

enum class local_tag : std::uint8_t { service = 1, check, expiries, results };

// Set in the tag of a record that is followed by the extensions of its checks.
constexpr std::uint8_t extended_tag_bit = 0x40;

template <class Archive, is_a<check_definition> T>
void fields(Archive& a, T& x) {
  auto& [id, name, notes, service_id, token, status, alias_node, alias_service,
         args, http, method, header, body, no_redirects, skip_verify,
         server_name, tcp, tcp_tls, udp, grpc, grpc_tls, h2ping, h2ping_tls,
         docker, shell, os_service, ttl, interval, timeout, deregister_after,
         successes, warnings, failures, output_size, expect_status, expect_body,
         tags_when_passing] = x;
  in_order(a, id, name, notes, service_id, token, status, alias_node,
           alias_service, args, http, method, header, body, no_redirects,
           skip_verify, server_name, tcp, tcp_tls, udp, grpc, grpc_tls, h2ping,
           h2ping_tls, docker, shell, os_service, ttl, interval, timeout,
           deregister_after, successes, warnings, failures, output_size);
}

template <class Archive, is_a<service_definition> T>
void fields(Archive& a, T& x) {
  auto& [service, checks, token, sidecar] = x;
  fields(a, service);
  a.list(checks, [](auto& b, auto& check) { fields(b, check); });
  in_order(a, token, sidecar);
}

template <class Archive, is_a<kept_check> T>
void fields(Archive& a, T& x) {
  auto& [definition, type, status, output] = x;
  fields(a, definition);
  in_order(a, type, status, output);
}

template <class Archive, is_a<kept_expiries> T>
void fields(Archive& a, T& x) {
  auto& [by_check] = x;
  a.map(by_check, [](auto& b, auto& at) { b.number(at); });
}

template <class Archive, is_a<saved_results> T>
void fields(Archive& a, T& x) {
  auto& [by_check] = x;
  a.map(by_check, [](auto& b, auto& saved) {
    auto& [definition, status] = saved;
    b.number(definition);
    in_order(b, status);
  });
}

template <class Archive, is_a<check_definition> T>
void extension_fields(Archive& a, T& x) {
  in_order(a, x.expect_status, x.expect_body, x.tags_when_passing);
}

template <class T>
auto checks_in_record(T& x) {
  if constexpr (is_a<T, service_definition>)
    return std::span(x.checks);
  else if constexpr (is_a<T, kept_check>)
    return std::span(&x.definition, 1);
  else
    return std::span<check_definition>();
}

template <class T>
bool is_extended_record(const T& x) {
  return std::ranges::any_of(checks_in_record(x), has_extensions);
}

template <class T>
std::string encode_as(local_tag what, const T& x) {
  return archive::written([&](writer& w) {
    w.out.u8(version);
    bool is_extended = is_extended_record(x);
    w.out.u8(static_cast<std::uint8_t>(what) |
             (is_extended ? extended_tag_bit : 0));
    fields(w, x);
    if (is_extended)
      for (auto& check : checks_in_record(x))
        extension_fields(w, check);
  });
}

template <class T>
result<T> decode_as(local_tag what, std::string_view bytes) {
  reader r{byte_reader{bytes}};
  auto found_version = r.in.u8();
  if (!r.failed() && found_version != version)
    return fail(errc::unsupported,
                "unsupported format version " + std::to_string(found_version) +
                    "; this release reads version " + std::to_string(version));
  auto found_tag = r.in.u8();
  if (r.failed() ||
      (found_tag & ~extended_tag_bit) != static_cast<std::uint8_t>(what))
    return fail(errc::corrupt, "unexpected record tag " +
                                   std::to_string(found_tag) + "; expected " +
                                   std::to_string(static_cast<int>(what)));
  T x;
  fields(r, x);
  bool is_extended = (found_tag & extended_tag_bit) != 0;
  if (is_extended)
    for (auto& check : checks_in_record(x))
      extension_fields(r, check);
  if (r.failed() || is_extended != is_extended_record(x))
    return fail(errc::corrupt, "a field is truncated or out of range");
  if (!r.in.at_end())
    return fail(errc::corrupt,
                std::to_string(r.in.left()) + " unexpected trailing bytes");
  return x;
}

} // namespace

packed_definition::packed_definition(const check_definition& what) {
  auto bytes = archive::written([&](writer& w) {
    fields(w, what);
    if (has_extensions(what))
      extension_fields(w, what);
  });
  release_capacity(bytes);
  parts_ = std::make_shared<const parts>(
      parts{kind_of(what), what.ttl, std::move(bytes), has_extensions(what)});
}

check_definition packed_definition::open() const {
  reader r{byte_reader{parts_->bytes}};
  check_definition what;
  fields(r, what);
  if (!r.in.at_end())
    extension_fields(r, what);
  PRAETOR_ASSERT(!r.failed());
  PRAETOR_ASSERT(r.in.at_end());
  return what;
}

std::string encode_local(const service_definition& what) {
  return encode_as(local_tag::service, what);
}

std::string encode_local(const kept_check& what) {
  return encode_as(local_tag::check, what);
}

std::string encode_local(const kept_expiries& what) {
  return encode_as(local_tag::expiries, what);
}

std::string encode_local(const saved_results& results) {
  return encode_as(local_tag::results, results);
}

result<service_definition> decode_local_service(std::string_view bytes) {
  return decode_as<service_definition>(local_tag::service, bytes);
}

result<kept_check> decode_local_check(std::string_view bytes) {
  return decode_as<kept_check>(local_tag::check, bytes);
}

result<kept_expiries> decode_local_expiries(std::string_view bytes) {
  return decode_as<kept_expiries>(local_tag::expiries, bytes);
}

result<saved_results> decode_local_results(std::string_view bytes) {
  return decode_as<saved_results>(local_tag::results, bytes);
}

} // namespace praetor::model
