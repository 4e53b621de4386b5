#include "actors/transport/envelope_codec.hpp"

#include "http/options.hpp"
#include "protocol/base/bytes.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/base/strings.hpp"

namespace praetor::actors {

namespace envelope_format {
namespace {

constexpr std::string_view min_index_header = "X-Praetor-Min-Index";
constexpr std::string_view state_index_header = "X-Praetor-State-Index";
constexpr std::string_view grant_header = "X-Praetor-Grant";
constexpr std::string_view token_topic_header = "X-Praetor-Token-Topic";
// The values of these three are binary, and short enough not to be allocated.
constexpr std::string_view terms_header = "X-Praetor-Terms";
constexpr std::string_view generation_header = "X-Praetor-Gen";
constexpr std::string_view facts_header = "X-Praetor-Facts";

// Keys of `service_ttl` that match no service, whose names are in lower case.
constexpr const char* min_index_key = "MIN INDEX";
constexpr const char* client_key = "DNS CLIENT";
constexpr std::string_view terms_prefix = "TERMS ";
constexpr std::string_view generation_prefix = "GEN ";
constexpr std::pair<std::string_view, bool dns::settings::*> option_keys[] = {
    {"MULTIPLE TAGS", &dns::settings::multiple_tags},
    {"WEIGHTED ORDER", &dns::settings::weighted_order}};
constexpr std::pair<std::string_view, std::string model::locality::*>
    location_prefixes[] = {{"IN REGION ", &model::locality::region},
                           {"IN ZONE ", &model::locality::zone}};

// No DNS response begins like these, because its third byte has the QR bit.
constexpr std::string_view state_index_marker{"\0\0\0", 3};
constexpr std::string_view facts_marker{"\0\0\1", 3};

std::optional<modify_index> read_index(std::string_view text) {
  auto index = http::parse_uint(text);
  return index ? std::optional<modify_index>(*index) : std::nullopt;
}

// An unreadable field counts as an expired or revoked token.
token_grant read_grant(std::string_view text) {
  const auto space = text.find(' ');
  token_grant grant{
      read_index(text.substr(0, space)).value_or(token_grant::revoked)};
  if (space != std::string_view::npos) {
    auto lifetime = parse_duration(text.substr(space + 1));
    grant.lifetime = lifetime ? *lifetime : span{};
  }
  return grant;
}

void write_facts(byte_writer output, const reply_facts& facts) {
  output.varint(facts.read_from);
  output.varint(facts.changed_at);
  output.varint(facts.ahead);
  output.boolean(facts.is_unchanged);
}

void read_facts(byte_reader& input, reply_facts& facts) {
  facts.read_from = input.varint();
  facts.changed_at = input.varint();
  facts.ahead = input.varint();
  facts.is_unchanged = input.boolean();
}

void write_hashed_token(byte_writer& output, const hashed_token& token) {
  output.bytes(token.node_id);
  output.bytes(token.digest);
  output.u32(token.topic);
  for (const auto& witness : token.witnesses)
    output.bytes(witness);
}

std::shared_ptr<const hashed_token> read_hashed_token(byte_reader& input) {
  hashed_token token{input.bytes(), input.bytes(), input.u32()};
  while (!input.at_end() && !input.failed() &&
         token.witnesses.size() < hashed_token::witnesses_max)
    token.witnesses.push_back(input.bytes());
  if (input.failed() || token.node_id.size() > hashed_token::node_id_bytes_max)
    return nullptr;
  return std::make_shared<const hashed_token>(std::move(token));
}

auto take_prefixed(dns::settings& rules, std::string_view prefix) {
  auto& keys = rules.service_ttl;
  auto found = keys.lower_bound(prefix);
  return found != keys.end() && found->first.starts_with(prefix)
             ? keys.extract(found)
             : decltype(rules.service_ttl)::node_type();
}

} // namespace
} // namespace envelope_format

server_tag tag_of_server(std::string_view node, std::string_view datacenter) {
  return server_tag{
      static_cast<std::uint32_t>((31 * fnv1a(node)) + fnv1a(datacenter))};
}

// Builds with different hash functions only send each body in full.
std::uint64_t body_tag(std::string_view body) {
  return std::hash<std::string_view>()(body) | 1U;
}

void seal(remote_request& request, const request_terms& terms) {
  using namespace envelope_format;
  auto& headers = request.headers;
  std::erase_if(headers, [](const http::header& header) {
    return header.name == min_index_header || header.name == grant_header ||
           header.name == terms_header || header.name == generation_header;
  });
  if (terms.min_index)
    headers.push_back(
        {std::string(min_index_header), std::to_string(*terms.min_index)});
  if (terms.wants_grant)
    headers.push_back({std::string(grant_header), "1"});
  if (terms.generation) {
    headers.push_back({std::string(generation_header), {}});
    byte_writer output(headers.back().value);
    output.u32(static_cast<std::uint32_t>(terms.generation->datacenter));
    output.u64(terms.generation->key);
  }
  if (!terms.server)
    return;
  headers.push_back({std::string(terms_header), {}});
  byte_writer output(headers.back().value);
  output.u32(static_cast<std::uint32_t>(*terms.server));
  output.boolean(terms.requires_current);
  output.u64(terms.held_body);
  if (terms.hashed)
    write_hashed_token(output, *terms.hashed);
}

request_terms terms_of(const remote_request& request, server_tag own) {
  using namespace envelope_format;
  request_terms terms;
  for (const auto& [name, value] : request.headers) {
    if (name == min_index_header) {
      terms.min_index = read_index(value);
    } else if (name == grant_header) {
      terms.wants_grant = !value.empty();
    } else if (byte_reader input(value); name == generation_header) {
      terms.generation = {server_tag{input.u32()}, input.u64()};
    } else if (name == terms_header && server_tag{input.u32()} == own) {
      terms.server = own;
      terms.requires_current = input.boolean();
      terms.held_body = input.u64();
      terms.hashed = input.at_end() ? nullptr : read_hashed_token(input);
    }
  }
  return terms;
}

void seal(remote_question& question, const request_terms& terms) {
  using namespace envelope_format;
  auto& rules = question.rules;
  auto& keys = rules.service_ttl;
  for (auto [key, option] : option_keys)
    if (rules.*option)
      keys.emplace(key, span{});
  for (auto [prefix, part] : location_prefixes)
    if (const auto& value = rules.location.*part; !value.empty())
      keys.emplace(std::string(prefix) + value, span{});
  if (question.client)
    keys[client_key] = span(static_cast<std::uint32_t>(*question.client));
  if (terms.min_index)
    keys[min_index_key] = span(static_cast<span::rep>(*terms.min_index));
  if (const auto& generation = terms.generation) {
    take_prefixed(rules, generation_prefix);
    keys[std::string(generation_prefix) +
         std::to_string(static_cast<std::uint32_t>(generation->datacenter))] =
        span(static_cast<span::rep>(generation->key));
  }
  if (terms.server)
    keys[std::string(terms_prefix) + terms.service] =
        span((2 * static_cast<span::rep>(*terms.server)) +
             (terms.requires_current ? 1 : 0));
}

request_terms unseal(dns::settings& rules, client_id& sender, server_tag own) {
  using namespace envelope_format;
  auto& keys = rules.service_ttl;
  request_terms terms;
  if (auto entry = keys.extract(min_index_key))
    terms.min_index = static_cast<modify_index>(entry.mapped().count());
  if (auto entry = take_prefixed(rules, terms_prefix);
      entry && entry.mapped().count() / 2 == static_cast<span::rep>(own)) {
    terms.server = own;
    terms.wants_grant = true;
    terms.requires_current = entry.mapped().count() % 2 == 1;
    terms.service = entry.key().substr(terms_prefix.size());
  }
  if (auto entry = take_prefixed(rules, generation_prefix))
    terms.generation = {
        static_cast<server_tag>(
            read_index(
                std::string_view(entry.key()).substr(generation_prefix.size()))
                .value_or(0)),
        static_cast<std::uint64_t>(entry.mapped().count())};
  // Without a sender, all queries of the node belong to one client.
  auto client = keys.extract(client_key);
  sender = client_at(client ? std::to_string(client.mapped().count()) : "",
                     rules.node_name);
  for (auto [key, option] : option_keys)
    rules.*option = keys.contains(key);
  for (auto [prefix, part] : location_prefixes)
    if (auto entry = take_prefixed(rules, prefix))
      rules.location.*part = entry.key().substr(prefix.size());
  return terms;
}

void seal(remote_reply& reply) {
  using namespace envelope_format;
  const auto facts = std::exchange(reply.facts, {});
  auto& headers = reply.headers;
  headers.reserve(headers.size() + 3);
  if (const auto& grant = facts.grant) {
    headers.push_back(
        {std::string(grant_header), std::to_string(grant->rights)});
    if (grant->lifetime)
      headers.back().value += ' ' + format_duration(*grant->lifetime);
  }
  if (facts.state_index)
    headers.push_back(
        {std::string(state_index_header), std::to_string(*facts.state_index)});
  if (facts.token_topic)
    headers.push_back(
        {std::string(token_topic_header), std::to_string(*facts.token_topic)});
  if (facts.read_from > 0) {
    headers.push_back({std::string(facts_header), {}});
    write_facts(byte_writer(headers.back().value), facts);
  }
}

void unseal(remote_reply& reply) {
  using namespace envelope_format;
  auto& facts = reply.facts = {};
  std::erase_if(reply.headers, [&](const http::header& header) {
    if (header.name == state_index_header)
      facts.state_index = read_index(header.value);
    else if (header.name == grant_header)
      facts.grant = read_grant(header.value);
    else if (header.name == token_topic_header)
      facts.token_topic =
          static_cast<std::uint32_t>(read_index(header.value).value_or(0));
    else if (byte_reader input(header.value); header.name == facts_header)
      read_facts(input, facts);
    else
      return false;
    return true;
  });
}

void seal(remote_packet& reply) {
  using namespace envelope_format;
  const auto facts = std::exchange(reply.facts, {});
  if (!facts.state_index)
    return;
  constexpr std::size_t usual_bytes = 48;
  std::string sealed;
  sealed.reserve(usual_bytes + reply.bytes.size());
  byte_writer output(sealed);
  output.raw(state_index_marker);
  output.u64(*facts.state_index);
  if (facts.read_from > 0) {
    output.raw(facts_marker);
    write_facts(output, facts);
    output.boolean(facts.grant.has_value());
    if (facts.grant) {
      output.u64(facts.grant->rights);
      output.svarint(facts.grant->lifetime.value_or(span::max()).count());
    }
  }
  output.raw(reply.bytes);
  reply.bytes = std::move(sealed);
}

void unseal(remote_packet& reply) {
  using namespace envelope_format;
  auto& facts = reply.facts = {};
  const std::string_view bytes = reply.bytes;
  if (!bytes.starts_with(state_index_marker))
    return;
  byte_reader input(bytes.substr(state_index_marker.size()));
  facts.state_index = input.u64();
  if (auto rest = bytes.substr(bytes.size() - input.left());
      rest.starts_with(facts_marker)) {
    input = byte_reader(rest.substr(facts_marker.size()));
    read_facts(input, facts);
    if (input.boolean()) {
      token_grant grant{input.u64()};
      if (const span lifetime(input.svarint()); lifetime != span::max())
        grant.lifetime = lifetime;
      facts.grant = grant;
    }
  }
  if (input.failed())
    facts = {};
  reply.bytes.erase(0, bytes.size() - input.left());
}

remote_packet refused_packet() {
  remote_packet refusal{.bytes = {}, .facts = {.state_index = 0}};
  seal(refusal);
  return refusal;
}

bool is_refused(const remote_packet& reply) {
  using envelope_format::state_index_marker;
  return reply.bytes.size() ==
             state_index_marker.size() + sizeof(modify_index) &&
         reply.bytes.starts_with(state_index_marker);
}

} // namespace praetor::actors
