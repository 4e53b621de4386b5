#include "actors/transport/state_index.hpp"

#include "http/options.hpp"
#include "protocol/base/bytes.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

constexpr std::string_view min_index_header = "X-Praetor-Min-Index";
constexpr std::string_view state_index_header = "X-Praetor-State-Index";

// Keys of `service_ttl` that match no service, as in `dns::pack_options`.
constexpr const char* min_index_key = "MIN INDEX";
constexpr const char* dns_client_key = "DNS CLIENT";

// No DNS response begins like this, because its third byte has the QR bit.
constexpr std::string_view state_index_marker{"\0\0\0", 3};
constexpr std::size_t state_index_prefix_bytes =
    state_index_marker.size() + sizeof(modify_index);

std::optional<modify_index> index_in_header(const http::header& header) {
  auto index = http::parse_uint(header.value);
  return index ? std::optional<modify_index>(*index) : std::nullopt;
}

void set_index_header(std::vector<http::header>& headers, std::string_view name,
                      modify_index index) {
  auto found = std::ranges::find(headers, name, &http::header::name);
  if (found == headers.end())
    headers.push_back({std::string(name), std::to_string(index)});
  else
    found->value = std::to_string(index);
}

bool has_state_index(const remote_packet& reply) {
  return reply.bytes.size() >= state_index_prefix_bytes &&
         reply.bytes.starts_with(state_index_marker);
}

} // namespace

void set_min_index(remote_request& request, modify_index index) {
  set_index_header(request.headers, min_index_header, index);
}

void set_min_index(remote_question& question, modify_index index) {
  question.rules.service_ttl[min_index_key] =
      span(static_cast<span::rep>(index));
}

std::optional<modify_index> min_index_of(const remote_request& request) {
  auto found =
      std::ranges::find(request.headers, min_index_header, &http::header::name);
  return found == request.headers.end() ? std::nullopt
                                        : index_in_header(*found);
}

std::optional<modify_index> take_min_index(dns::settings& rules) {
  auto entry = rules.service_ttl.extract(min_index_key);
  if (!entry)
    return std::nullopt;
  return static_cast<modify_index>(entry.mapped().count());
}

void set_dns_client(remote_question& question, client_id client) {
  question.rules.service_ttl[dns_client_key] =
      span(static_cast<std::uint32_t>(client));
}

client_id take_dns_client(dns::settings& rules) {
  auto entry = rules.service_ttl.extract(dns_client_key);
  return client_at(entry ? std::to_string(entry.mapped().count()) : "",
                   rules.node_name);
}

void set_state_index(remote_reply& reply, modify_index index) {
  set_index_header(reply.headers, state_index_header, index);
}

void set_state_index(remote_packet& reply, modify_index index) {
  std::string prefix(state_index_marker);
  byte_writer(prefix).u64(index);
  reply.bytes.insert(0, prefix);
}

std::optional<modify_index> take_state_index(remote_reply& reply) {
  auto found =
      std::ranges::find(reply.headers, state_index_header, &http::header::name);
  if (found == reply.headers.end())
    return std::nullopt;
  auto index = index_in_header(*found);
  reply.headers.erase(found);
  return index;
}

std::optional<modify_index> take_state_index(remote_packet& reply) {
  if (!has_state_index(reply))
    return std::nullopt;
  byte_reader in(
      std::string_view(reply.bytes).substr(state_index_marker.size()));
  const modify_index index = in.u64();
  reply.bytes.erase(0, state_index_prefix_bytes);
  return index;
}

remote_packet refused_packet() {
  remote_packet refusal;
  set_state_index(refusal, 0);
  return refusal;
}

bool is_refused(const remote_packet& reply) {
  return has_state_index(reply) &&
         reply.bytes.size() == state_index_prefix_bytes;
}

// A server responds from below the minimum only if its leader has confirmed
// that there is nothing newer. The cluster was then rebuilt or has lost a part
// of its log, so the old index means nothing any more.
void read_floor::observe(modify_index min_index,
                         std::optional<modify_index> state_index) {
  if (!state_index)
    return;
  const bool is_reset = *state_index < min_index && min_index <= index_;
  index_ = is_reset ? *state_index : std::max(index_, *state_index);
}

} // namespace praetor::actors
