// Looks up the names in our zones. instances.cpp selects among the instances of
// a service.

#include "dns/drawer.hpp"
#include "dns/recursion.hpp"
#include "dns/responder.hpp"

#include "protocol/base/ascii.hpp"

#include <algorithm>

namespace praetor::dns {
namespace {

/// Host names that are followed for one answer: each may be a service of many
/// instances.
constexpr int follows_max = 256;
/// Host names that one answer makes a recursor look up.
constexpr std::size_t resolve_names_max = 16;

bool contains(const std::vector<std::string>& list, std::string_view text) {
  return std::find(list.begin(), list.end(), text) != list.end();
}

/// Such a label can be the tag of "_NAME._TAG" (RFC 2782), for any NAME.
bool ends_with_srv_label(std::string_view name) {
  return name.substr(name.rfind('.') + 1).starts_with('_');
}

/// The type with which a chain is followed for a question of this type.
std::uint16_t followed_type(std::uint16_t question_type) {
  bool wants_both = question_type == type::srv || question_type == type::txt;
  return wants_both ? type::any : question_type;
}

} // namespace

void responder::unknown_name(part& out) {
  out.code = rcode::name_error;
}

void responder::look_up(const asked& what, const pursuit& asking, part& out) {
  switch (what.what) {
  case asked::kind::service:
  case asked::kind::connect:
  case asked::kind::ingress:
    look_up_service(what, asking, out);
    return;
  case asked::kind::node:
    look_up_node(what, asking, out);
    return;
  case asked::kind::prepared:
    look_up_prepared(what, asking, out);
    return;
  case asked::kind::address:
    look_up_address(what, asking, out);
    return;
  case asked::kind::virtual_ip:
    look_up_virtual_ip(what, asking, out);
    return;
  case asked::kind::apex:
    return;
  case asked::kind::branch:
  case asked::kind::unknown:
  case asked::kind::outside:
  case asked::kind::reverse:
    if (!is_above_other_zone(asking.owner))
      look_up_branch(what, out);
    return;
  }
}

// One of `domain` and `alt_domain` may lie inside the other.
bool responder::is_above_other_zone(span_ref name) const {
  if (rules_.alt_domain.empty())
    return false;
  std::string text;
  append_text(text, reply_.at(name));
  return is_ours(rules_.domain, {text, {}}) ||
         is_ours(rules_.alt_domain, {text, {}});
}

// NXDOMAIN would deny all names below as well (RFC 8020), so a branch exists
// whenever its datacenter or peer does.
void responder::look_up_branch(const asked& what, part& out) {
  if (what.what != asked::kind::branch)
    return unknown_name(out);
  bool has_datacenter =
      is_local(what.datacenter) || view_.has_datacenter(what.datacenter);
  if (!has_datacenter && !what.is_ambiguous)
    return unknown_name(out);
  const auto& peer = has_datacenter ? what.peer : what.datacenter;
  if (peer.empty())
    return;
  if (auto* view = catalogue_of({}, out); view && !view->has_peer(peer))
    unknown_name(out);
}

bool responder::is_local(std::string_view datacenter) const {
  return datacenter.empty() ||
         equals_ignoring_case(datacenter, rules_.datacenter);
}

origin responder::origin_of(std::string_view datacenter) const {
  if (datacenter.empty())
    return {rules_.datacenter, false};
  return {datacenter, !is_local(datacenter) && rules_.translate_wan_addrs};
}

const catalogue_view* responder::catalogue_of(std::string_view datacenter,
                                              part& out) {
  const catalogue_view* view = nullptr;
  if (is_local(datacenter))
    view = &view_;
  else if (more_.elsewhere && more_.datacenter == datacenter)
    view = more_.elsewhere;
  if (view) {
    if (view->has_leader())
      return view;
    out.code = rcode::server_failure;
  } else if (!view_.has_datacenter(datacenter)) {
    unknown_name(out);
  } else if (more_.elsewhere) {
    // One answer is made from our view and one other.
    out.code = rcode::server_failure;
  } else {
    missing_.what = outcome::kind::elsewhere;
    missing_.datacenter = datacenter;
  }
  return nullptr;
}

void responder::look_up_service(const asked& what, const pursuit& asking,
                                part& out) {
  auto* view = catalogue_of(what.datacenter, out);
  if (!view)
    return;
  std::shared_ptr<const service_entries> entries;
  if (!what.peer.empty())
    entries = view->imported_service(what.peer, what.name);
  else if (what.what == asked::kind::service)
    entries = view->service(what.name);
  else if (what.what == asked::kind::connect)
    entries = view->connect(what.name);
  else
    entries = view->ingress(what.name);
  if (entries && !entries->empty()) {
    instance_set set{entries, what.tag, origin_of(what.datacenter)};
    if (!what.peer.empty())
      set.from = {.peer = what.peer};
    set.ttl = ttl_of_service(rules_, what.name);
    set.filter = view->visibility();
    set.selections = view->selections();
    set.port_name = what.port_name;
    if (entries->front().location && !rules_.location.empty() &&
        is_local(what.datacenter))
      set.reach = view->reach(subset_of(set, asking, rules_), rules_);
    if (what.lacks_type ? has_instance(set, asking)
                        : add_instances(set, asking, out))
      return;
    set.is_tag_partial = true;
    set.reach = model::proximity::anywhere;
    if (!set.tag.empty() && has_instance(set, asking))
      return;
  }
  bool is_branch = what.what == asked::kind::service && what.tag.empty() &&
                   ends_with_srv_label(what.name) &&
                   (what.peer.empty() || view->has_peer(what.peer));
  if (!is_branch)
    unknown_name(out);
}

void responder::look_up_node(const asked& what, const pursuit& asking,
                             part& out) {
  auto* view = catalogue_of(what.datacenter, out);
  if (!view)
    return;
  auto node = what.peer.empty() ? view->node(what.name)
                                : view->imported_node(what.peer, what.name);
  if (!node) {
    if (view->nodes_below(what.peer, what.name).empty())
      unknown_name(out);
    return;
  }
  if (asking.type != type::txt)
    add_node(*node, asking, origin_of(what.datacenter), out);
  bool is_all = asking.type == type::any || asking.type == type::txt;
  bool is_address = asking.type == type::a || asking.type == type::aaaa;
  if (is_all || (is_address && rules_.node_meta_txt))
    append_metadata(reply_, *node, asking.owner, ttl_seconds(rules_.node_ttl),
                    is_all ? out.answers : out.additional);
}

void responder::add_node(const model::node& node, const pursuit& asking,
                         const origin& from, part& out) {
  auto ttl = ttl_seconds(rules_.node_ttl);
  auto address = address_of(node, asking.type, from.use_wan);
  if (auto ip = parse_address(address)) {
    if (asking.type != type::srv && wants(asking.type, *ip))
      out.answers.push_back(address_record(asking.owner, *ip, ttl));
    return;
  }
  if (address.empty())
    return;
  auto target = reply_.keep_name(address);
  if (!target)
    return;
  out.answers.push_back(name_record(asking.owner, type::cname, *target, ttl));
  follow(*target, asking, out);
}

void responder::look_up_prepared(const asked& what, const pursuit& asking,
                                 part& out) {
  if (!is_local(what.datacenter) && !view_.has_datacenter(what.datacenter)) {
    unknown_name(out);
    return;
  }
  if (!more_.prepared) {
    missing_.what = outcome::kind::prepared;
    missing_.names = {what.name};
    missing_.datacenter =
        is_local(what.datacenter) ? std::string() : what.datacenter;
    return;
  }
  auto& result = *more_.prepared;
  if (result.what == prepared_result::kind::failed) {
    out.code = rcode::server_failure;
    return;
  }
  if (result.what == prepared_result::kind::found && result.entries &&
      !result.entries->empty()) {
    instance_set set{result.entries, {}, origin_of(result.datacenter)};
    if (!result.peer.empty())
      set.from = {.peer = result.peer};
    set.ttl = result.ttl ? ttl_seconds(*result.ttl)
                         : ttl_of_service(rules_, result.service);
    set.is_prepared = true;
    set.filter = result.filter.get();
    set.selections = view_.selections();
    set.port_name = what.port_name;
    if (add_instances(set, asking, out))
      return;
  }
  if (!ends_with_srv_label(what.name) && !view_.has_query_below(what.name))
    unknown_name(out);
}

// The virtual IPs of another datacenter would select the wrong service here,
// so NAME.virtual.OTHER names a peer.
void responder::look_up_virtual_ip(const asked& what, const pursuit& asking,
                                   part& out) {
  bool is_remote = !is_local(what.datacenter);
  if (!what.port_name.empty() || (is_remote && !what.is_ambiguous))
    return unknown_name(out);
  const auto& peer = is_remote ? what.datacenter : what.peer;
  auto* view = catalogue_of({}, out);
  if (!view)
    return;
  if (auto address = parse_address(
          peer.empty() ? view->virtual_ip(what.name)
                       : view->imported_virtual_ip(peer, what.name)))
    add_single_address(*address, asking, out);
  else
    unknown_name(out);
}

void responder::look_up_address(const asked& what, const pursuit& asking,
                                part& out) {
  auto size = what.name.size() / 2;
  if ((size != 4 && size != 16) || what.name.size() % 2 != 0) {
    unknown_name(out);
    return;
  }
  ip_address address;
  address.size = size;
  for (std::size_t i = 0; i < size; ++i) {
    int high = hex_value(what.name[2 * i]);
    int low = hex_value(what.name[2 * i + 1]);
    if (high < 0 || low < 0) {
      unknown_name(out);
      return;
    }
    address.bytes[i] = static_cast<std::uint8_t>(high << 4 | low);
  }
  add_single_address(address, asking, out);
}

// A question of another type gets the address in the additional section.
void responder::add_single_address(const ip_address& address,
                                   const pursuit& asking, part& out) {
  auto found =
      address_record(asking.owner, address, ttl_seconds(rules_.node_ttl));
  bool is_answer = asking.type == found.type || asking.type == type::any;
  (is_answer ? out.answers : out.additional).push_back(found);
}

void responder::follow(span_ref target, const pursuit& asking, part& out) {
  if (asking.type == type::cname || asking.depth < 1 || follows_ == follows_max)
    return;
  auto wire = reply_.at(target);
  for (const auto* link = &asking; link; link = link->referrer)
    if (equals_ignoring_case(wire, reply_.at(link->owner)))
      return; // a loop
  ++follows_;
  wire_name name;
  std::copy(wire.begin(), wire.end(), name.bytes.begin());
  name.size = wire.size();
  std::string host;
  append_text(host, wire);
  if (!is_ours(host, ours())) {
    if (rules_.has_recursors)
      follow_remotely(host, {}, asking, out);
    return;
  }
  pursuit next{followed_type(asking.type), target, asking.depth - 1, &asking};
  auto what = parse_question(name, next.type, ours());
  bool has_view = is_local(what.datacenter) ||
                  (more_.elsewhere && more_.datacenter == what.datacenter);
  if (!has_view && view_.has_datacenter(what.datacenter))
    return follow_remotely(host, what.datacenter, asking, out);
  if (what.what == asked::kind::prepared)
    return; // the supplement holds the result of only one query
  std::vector<record> answers, additional;
  part found{answers, additional};
  look_up(what, next, found);
  out.answers.insert(out.answers.end(), answers.begin(), answers.end());
  // The CNAME records remain valid, and a resolver can continue from them.
  if (found.code == rcode::server_failure || query_.type == type::any)
    return;
  out.code = found.code;
  out.is_dead_end = found.is_dead_end || answers.empty();
}

void responder::follow_remotely(const std::string& host,
                                const std::string& datacenter,
                                const pursuit& asking, part& out) {
  auto wanted = followed_type(asking.type);
  if (wanted != type::a && wanted != type::aaaa && wanted != type::any)
    return;
  if (auto known = more_.resolved.find(host); known != more_.resolved.end()) {
    auto records = decode_answers(known->second, reply_);
    out.answers.insert(out.answers.end(), records.begin(), records.end());
    // The client's retry over TCP makes us use TCP as well.
    if (is_truncated(known->second) && via_ == transport::udp &&
        query_.type != type::srv)
      reply_.truncated = true;
    return;
  }
  // There is only one round of queries.
  bool may_ask =
      more_.resolved.empty() && (missing_.what == outcome::kind::drop ||
                                 missing_.what == outcome::kind::resolve);
  if (!may_ask || missing_.names.size() == resolve_names_max ||
      contains(missing_.names, host))
    return;
  auto packet =
      make_address_query(host, wanted == type::any ? type::a : wanted);
  if (packet.empty())
    return;
  missing_.what = outcome::kind::resolve;
  missing_.names.push_back(host);
  missing_.queries.push_back({std::move(packet), datacenter});
}

} // namespace praetor::dns
