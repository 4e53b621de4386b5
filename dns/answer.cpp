#include "dns/answer.hpp"

#include "dns/responder.hpp"
#include "protocol/base/ascii.hpp"

namespace praetor::dns {
namespace {

/// Name servers in an NS answer: more would not help a resolver.
constexpr std::size_t name_servers_max = 3;

/// The service that the servers of a cluster are registered as.
constexpr std::string_view servers_service = "consul";

/// What a host name may consist of in an NS record (RFC 1123, section 2.1).
bool is_host_label(std::string_view name) {
  for (auto c : name) {
    bool is_fine = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
                   (c >= '0' && c <= '9') || c == '-';
    if (!is_fine)
      return false;
  }
  return !name.empty();
}

outcome reply_with(std::string bytes) {
  outcome out;
  out.what = outcome::kind::reply;
  out.bytes = std::move(bytes);
  return out;
}

/// No more than an error code, and the question where it is legible.
outcome bare_reply(const query_message& query, rcode code) {
  reply message(query);
  message.code = code;
  return reply_with(encode(message, true));
}

/// Names the version that we speak (RFC 6891, section 6.1.3).
outcome bad_version(const query_message& query) {
  reply message(query);
  message.code = rcode::bad_version;
  message.extension.emplace().udp_size = query.extension->udp_size;
  return reply_with(encode(message, true));
}

} // namespace

catalogue_view::~catalogue_view() = default;

std::shared_ptr<const service_entries>
catalogue_view::ingress(std::string_view) const {
  return nullptr;
}

std::string catalogue_view::virtual_ip(std::string_view) const {
  return {};
}

std::shared_ptr<const model::node>
catalogue_view::imported_node(std::string_view, std::string_view) const {
  return nullptr;
}

std::shared_ptr<const service_entries>
catalogue_view::imported_service(std::string_view, std::string_view) const {
  return nullptr;
}

std::string catalogue_view::imported_virtual_ip(std::string_view,
                                                std::string_view) const {
  return {};
}

bool catalogue_view::has_peer(std::string_view) const {
  return false;
}

std::vector<std::shared_ptr<const model::node>>
catalogue_view::nodes_below(std::string_view, std::string_view) const {
  return {};
}

bool catalogue_view::has_query_below(std::string_view) const {
  return false;
}

bool catalogue_view::has_datacenter(std::string_view) const {
  return false;
}

std::optional<model::proximity>
catalogue_view::reach(const model::instance_subset&, const settings&) const {
  return std::nullopt;
}

std::uint32_t ttl_of_service(const settings& rules, std::string_view name) {
  if (rules.service_ttl.empty())
    return 0;
  auto exact = rules.service_ttl.find(name);
  if (exact != rules.service_ttl.end())
    return ttl_seconds(exact->second);
  std::string pattern(name);
  for (auto size = name.size() + 1; size-- > 0;) {
    pattern.resize(size);
    pattern.push_back('*');
    auto found = rules.service_ttl.find(pattern);
    if (found != rules.service_ttl.end())
      return ttl_seconds(found->second);
  }
  return 0;
}

outcome answer(std::string_view packet, transport via, const settings& rules,
               const catalogue_view& view, prng& chance,
               const supplement& more) {
  query_message query;
  switch (decode_query(packet, query)) {
  case decoded::ignored:
    return {};
  case decoded::format_error:
    return bare_reply(query, rcode::format_error);
  case decoded::not_implemented:
    return bare_reply(query, rcode::not_implemented);
  case decoded::query:
    break;
  }
  if (query.extension && query.extension->version > 0)
    return bad_version(query);
  auto before = chance;
  auto out = responder(query, via, rules, view, chance, more).run();
  if (out.what != outcome::kind::reply)
    chance = before;
  return out;
}

outcome responder::run() {
  if (!query_.has_question)
    return refuse();
  auto what = parse_question(query_.name, query_.type, ours());
  if (what.what == asked::kind::outside)
    return refuse();
  domain_ = what.is_in_alt_domain ? rules_.alt_domain : rules_.domain;
  reply_.extension = query_.extension;
  reply_.authoritative = true;
  reply_.recursion_available = rules_.has_recursors;
  part found{reply_.answers, reply_.additional};
  if (what.what == asked::kind::reverse) {
    look_up_reverse(what, found);
  } else if (query_.type == type::axfr) {
    found.code = rcode::not_implemented;
  } else if (what.what == asked::kind::apex) {
    look_up_apex(found);
  } else {
    look_up(what, {query_.type, reply_.question_name}, found);
  }
  if (missing_.what != outcome::kind::drop)
    return std::move(missing_);
  bool depends_on_subnet =
      what.what == asked::kind::prepared && found.code == rcode::no_error;
  if (depends_on_subnet && reply_.extension && reply_.extension->subnet)
    reply_.subnet_scope = reply_.extension->subnet->source_prefix;
  return finish(found);
}

outcome responder::refuse() {
  if (query_.has_question && rules_.has_recursors) {
    outcome out;
    out.what = outcome::kind::recurse;
    return out;
  }
  return bare_reply(query_, rcode::refused);
}

// A node's name goes before a service's, and one name is enough: a reverse
// answer with several names confuses those who verify it.
void responder::look_up_reverse(const asked& what, part& out) {
  auto address = parse_reverse(what.name);
  std::optional<span_ref> target;
  if (address && view_.has_leader()) {
    auto ip = format_address(*address);
    auto nodes = view_.nodes_at(ip);
    if (!nodes.empty()) {
      target = keep_our_name(reply_, nodes.front()->name, "node",
                             rules_.datacenter, domain_);
    } else if (auto services = view_.services_at(ip); !services.empty()) {
      target = keep_our_name(reply_, services.front(), "service",
                             rules_.datacenter, domain_);
    }
  }
  if (target) {
    if (query_.type == type::ptr || query_.type == type::any)
      out.answers.push_back(
          name_record(reply_.question_name, type::ptr, *target, 0));
  } else if (rules_.has_recursors) {
    missing_.what = outcome::kind::recurse;
  } else if (!is_above_reverse(what.name)) {
    // Without a leader the catalog may be incomplete.
    out.code = view_.has_leader() ? rcode::name_error : rcode::server_failure;
  }
}

void responder::look_up_apex(part& out) {
  bool is_any = query_.type == type::any;
  if (query_.type == type::soa || is_any)
    add_soa(out.answers);
  else if (query_.type != type::ns)
    return;
  if (view_.has_leader())
    add_name_servers(query_.type == type::soa ? reply_.authority : out.answers,
                     out.additional);
  else if (out.answers.empty())
    out.code = rcode::server_failure;
}

void responder::add_name_servers(std::vector<record>& servers,
                                 std::vector<record>& glue) {
  auto zone = reply_.keep_name(domain_);
  auto entries = view_.service(servers_service);
  if (!zone || !entries)
    return;
  std::vector<const model::node*> nodes;
  const auto* visible = view_.visibility();
  for (auto& entry : *entries) {
    if (visible && !visible->admits(entry))
      continue;
    auto status = std::string_view(model::worst_status(entry.checks));
    if (is_host_label(entry.node->name) &&
        status != model::check_status::critical)
      nodes.push_back(entry.node.get());
  }
  auto ttl = ttl_seconds(rules_.node_ttl);
  auto count = std::min(nodes.size(), name_servers_max);
  for (std::size_t i = 0; i < count; ++i) {
    std::swap(nodes[i], nodes[i + chance_.below(nodes.size() - i)]);
    std::string name = nodes[i]->name;
    for (auto& c : name)
      c = to_lower(c);
    auto target =
        keep_our_name(reply_, name, "node", rules_.datacenter, domain_);
    if (!target)
      continue;
    servers.push_back(name_record(*zone, type::ns, *target, ttl));
    pursuit asking;
    asking.type = type::any;
    asking.owner = *target;
    asking.depth = 0; // glue is an address or nothing
    part addresses{glue, glue};
    add_node(*nodes[i], asking, origin_of({}), addresses);
  }
}

void responder::add_soa(std::vector<record>& section) {
  section.push_back(soa_record(reply_, rules_, domain_, view_.zone_serial()));
}

outcome responder::finish(const part& found) {
  reply_.code = found.code;
  // Resolvers cache both kinds of negative answer by the SOA (RFC 2308).
  bool has_no_data = found.code == rcode::no_error &&
                     (reply_.answers.empty() || found.is_dead_end);
  if (has_no_data || found.code == rcode::name_error)
    add_soa(reply_.authority);
  fit(reply_, via_, rules_, found.is_sample);
  return reply_with(encode(reply_, !rules_.disable_compression));
}

} // namespace praetor::dns
