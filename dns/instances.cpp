// Selects the instances of a service for an answer. A service may have
// thousands and an answer holds a few, so instances are drawn at random, one at
// a time, until the answer is full; the others are never examined.

#include "dns/responder.hpp"

#include "dns/drawer.hpp"
#include "protocol/base/ascii.hpp"

#include <algorithm>
#include <functional>
#include <span>
#include <utility>

namespace praetor::dns {
namespace {

/// Type, class, TTL and length of a record.
constexpr std::size_t record_behind_owner = 10;
constexpr std::size_t pointer_size = 2;

/// The instances that are in an answer already, by what makes them alike.
/// Most answers have a few, which need no table.
template <class Key>
class seen_set {
public:
  /// True the first time.
  bool insert(const Key& key) {
    auto few = std::span(few_).first(std::min(count_, few_.size()));
    if (std::ranges::find(few, key) != few.end())
      return false;
    if (count_ < few_.size())
      few_[count_] = key;
    else if (!insert_among_many(key))
      return false;
    ++count_;
    return true;
  }

private:
  bool insert_among_many(const Key& key) {
    if (count_ * 2 > many_.size())
      for (auto& old : std::exchange(
               many_, table(std::max<std::size_t>(64, many_.size() * 2))))
        if (old)
          slot_of(*old) = old;
    return !std::exchange(slot_of(key), key);
  }
  std::optional<Key>& slot_of(const Key& key) {
    auto i = key.hash() & (many_.size() - 1);
    while (many_[i] && *many_[i] != key)
      i = (i + 1) & (many_.size() - 1);
    return many_[i];
  }

  using table = std::vector<std::optional<Key>>; // of a power of two
  std::array<Key, 8> few_;
  table many_;
  std::size_t count_ = 0;
};

struct address_key {
  ip_address ip;
  std::size_t hash() const { return std::hash<std::string_view>()(ip.view()); }
  bool operator==(const address_key& other) const {
    return ip.view() == other.ip.view();
  }
};

struct endpoint_key {
  int port = 0;
  std::string_view node;
  std::string_view address;
  std::size_t hash() const {
    std::hash<std::string_view> of;
    return of(node) ^ (of(address) + static_cast<std::size_t>(port)) * 31;
  }
  bool operator==(const endpoint_key&) const = default;
};

/// Where an instance is: at an address, or at a host name.
struct place {
  std::optional<ip_address> ip;
  std::string_view host; // empty with an address, or when there is neither
  /// The address is the node's plain one, so that the node's name leads to it.
  bool is_node = false;
};

place place_of(const model::service_entry& entry, std::uint16_t type,
               bool use_wan, std::string_view owner) {
  place out;
  auto own = address_of(*entry.service, type, use_wan);
  auto node = address_of(*entry.node, type, use_wan);
  if (!own.empty()) {
    out.ip = parse_address(own);
    if (out.ip)
      return out;
    // A service whose address is the name that is asked for would lead to
    // itself.
    std::string wire;
    if (!append_name(wire, own) || !equals_ignoring_case(wire, owner)) {
      out.host = own;
      return out;
    }
    out.is_node = true;
    out.ip = parse_address(node);
    if (!out.ip)
      out.host = own;
    return out;
  }
  out.ip = parse_address(node);
  out.is_node = out.ip && node == entry.node->address;
  if (!out.ip)
    out.host = node;
  return out;
}

weight_table weigh_best_rank(const service_entries& entries,
                             std::span<const selection::candidate> candidates) {
  weight_table weights;
  for (auto [position, rank] : candidates) {
    if (rank != candidates.front().rank)
      break;
    add_weight(weights, position, weight_of(entries[position]));
  }
  return weights;
}

// Leaves one instance for each address of the type. If there is none, one host
// name is enough, or else any instance, to show that the name exists.
void reduce_to_addresses(const instance_set& set, std::uint16_t type,
                         std::string_view owner, bool is_weighted,
                         selection& selected) {
  seen_set<address_key> seen;
  std::vector<selection::candidate> addresses;
  std::vector<selection::candidate> aliases;
  // Instances that share an address all add to its weight.
  std::vector<selection::candidate> weighted;
  for (auto candidate : selected.candidates) {
    const auto& entry = (*set.entries)[candidate.position];
    auto at = place_of(entry, type, set.from.use_wan, owner);
    if (at.ip) {
      if (!wants(type, *at.ip))
        continue;
      if (is_weighted)
        weighted.push_back(candidate);
      if (seen.insert({*at.ip}))
        addresses.push_back(candidate);
    } else if (!at.host.empty()) {
      aliases.push_back(candidate);
    }
  }
  if (is_weighted)
    selected.weights =
        weigh_best_rank(*set.entries, addresses.empty() ? aliases : weighted);
  selected.needs_one = addresses.empty();
  if (!addresses.empty())
    selected.candidates = std::move(addresses);
  else if (!aliases.empty())
    selected.candidates = std::move(aliases);
  else if (!selected.candidates.empty())
    selected.candidates.resize(1);
}

/// Answers to make room for: one more than may be given, and no more than a
/// datagram usually holds.
std::size_t reserved(const instance_set& set, const room& limit) {
  constexpr std::size_t usual_max = 256;
  return std::min({set.entries->size(), limit.answers, usual_max}) + 1;
}

std::optional<span_ref> keep_node_name(reply& into, const model::node& node,
                                       const origin& from,
                                       std::string_view domain) {
  if (from.peer.empty())
    return keep_our_name(into, node.name, "node", from.datacenter, domain);
  return keep_our_name(into, node.name, "node",
                       std::string(from.peer) + ".peer", domain);
}

// Our part of the chain behind a host name is as short-lived as the service.
void adopt_chain(std::vector<record>& chain, std::uint32_t ttl,
                 const reply& names, const settings& rules) {
  std::erase_if(chain, [](const auto& link) { return link.type == type::txt; });
  for (auto& link : chain) {
    std::string owner;
    append_text(owner, names.at(link.owner));
    link.ttl = is_ours(owner, {rules.domain, rules.alt_domain})
                   ? ttl
                   : external_ttl(link, ttl);
  }
}

} // namespace

bool responder::add_instances(const instance_set& set, const pursuit& asking,
                              part& out) {
  if (!asking.referrer) {
    out.is_sample = true;
    auto limit = room_of(reply_, via_, rules_);
    return asking.type == type::srv ? add_services(set, asking, limit, out)
                                    : add_addresses(set, asking, limit, out);
  }
  // Our own question is one by UDP without EDNS.
  room limit;
  limit.answers = static_cast<std::size_t>(
      std::clamp(rules_.udp_answer_limit, 1, plain_udp_answers_max));
  limit.bytes = plain_udp_size_max;
  limit.compress = !rules_.disable_compression;
  bool is_any = add_addresses(set, asking, limit, out);
  if (out.answers.size() > limit.answers &&
      out.answers.front().type != type::cname)
    out.answers.resize(limit.answers);
  return is_any;
}

bool responder::has_instance(const instance_set& set, const pursuit& asking) {
  // Type 0 is reserved, so no response uses this cached selection.
  pursuit probe{0, asking.owner};
  drawer instances(set, probe, reply_, rules_, chance_,
                   [](selection& selected) {
                     if (!selected.candidates.empty())
                       selected.candidates.resize(1);
                   });
  return instances.next(0) != nullptr;
}

bool responder::add_addresses(const instance_set& set, const pursuit& asking,
                              const room& limit, part& out) {
  auto reduce = [&](selection& selected) {
    reduce_to_addresses(set, asking.type, reply_.at(asking.owner),
                        rules_.weighted_order, selected);
  };
  drawer instances(set, asking, reply_, rules_, chance_, std::ref(reduce));
  seen_set<address_key> seen;
  out.answers.reserve(reserved(set, limit));
  std::string alias;
  bool is_any = false;
  auto enough = rules_.a_record_limit > 0
                    ? static_cast<std::size_t>(rules_.a_record_limit)
                    : static_cast<std::size_t>(-1);
  // Sizes are counted from below: fit() has the last word.
  std::size_t bytes = header_size + asking.owner.size;
  auto step = (limit.compress ? pointer_size : asking.owner.size) +
              record_behind_owner + 4;
  // One answer more than there is room for shows that some were cut.
  while (out.answers.size() <= limit.answers && bytes <= limit.bytes &&
         out.answers.size() < enough) {
    auto* entry = instances.next(out.answers.size());
    if (!entry)
      break;
    is_any = true;
    auto at = place_of(*entry, asking.type, set.from.use_wan,
                       reply_.at(asking.owner));
    if (at.ip) {
      if (!wants(asking.type, *at.ip) || !seen.insert({*at.ip}))
        continue;
      out.answers.push_back(address_record(asking.owner, *at.ip, set.ttl));
      bytes += step;
    } else if (alias.empty()) {
      alias = at.host;
    }
  }
  if (out.answers.empty() && !alias.empty())
    add_alias(alias, set, asking, out);
  return is_any;
}

void responder::add_alias(std::string_view host, const instance_set& set,
                          const pursuit& asking, part& out) {
  auto target = reply_.keep_name(host);
  if (!target)
    return;
  out.answers.push_back(
      name_record(asking.owner, type::cname, *target, set.ttl));
  follow(*target, asking, out);
  adopt_chain(out.answers, set.ttl, reply_, rules_);
}

bool responder::add_services(const instance_set& set, const pursuit& asking,
                             const room& limit, part& out) {
  auto reduce = [&](selection& selected) {
    std::erase_if(selected.candidates, [&](auto candidate) {
      return !srv_port(*(*set.entries)[candidate.position].service, set);
    });
  };
  drawer instances(set, asking, reply_, rules_, chance_, reduce);
  seen_set<endpoint_key> seen;
  out.answers.reserve(reserved(set, limit));
  out.additional.reserve(2 * reserved(set, limit));
  bool is_any = false;
  std::size_t bytes = header_size + asking.owner.size;
  auto step = (limit.compress ? pointer_size : asking.owner.size) +
              record_behind_owner + 6;
  while (out.answers.size() <= limit.answers && bytes <= limit.bytes) {
    auto* entry = instances.next(out.answers.size());
    if (!entry)
      break;
    auto port = srv_port(*entry->service, set);
    if (!port)
      continue;
    is_any = true;
    endpoint_key key{*port, entry->node->name,
                     address_of(*entry->service, type::any, set.from.use_wan)};
    if (seen.insert(key) && add_service(*entry, *port, set, asking, out))
      bytes += step + out.answers.back().target.size;
  }
  return is_any;
}

bool responder::add_service(const model::service_entry& entry, int port,
                            const instance_set& set, const pursuit& asking,
                            part& out) {
  auto at =
      place_of(entry, type::srv, set.from.use_wan, reply_.at(asking.owner));
  auto& meta = entry.node->meta;
  bool tells_meta = rules_.node_meta_txt && meta && !meta->empty();
  std::optional<span_ref> home;
  if (at.is_node || tells_meta)
    home = keep_node_name(reply_, *entry.node, set.from, domain_);
  std::optional<span_ref> target;
  if (at.ip && at.is_node)
    target = home;
  else if (at.ip)
    target = keep_our_name(reply_, format_hex(*at.ip), "addr",
                           set.from.datacenter, domain_);
  else if (!at.host.empty())
    target = reply_.keep_name(at.host);
  if (!target)
    return false;
  auto made =
      srv_record(asking.owner, weight_of(entry), port, *target, set.ttl);
  made.extra_begin = static_cast<std::uint32_t>(out.additional.size());
  if (at.ip) {
    out.additional.push_back(address_record(*target, *at.ip, set.ttl));
  } else {
    std::vector<record> chain;
    part addresses{chain, chain};
    follow(*target, asking, addresses);
    adopt_chain(chain, set.ttl, reply_, rules_);
    out.additional.insert(out.additional.end(), chain.begin(), chain.end());
  }
  made.extra_count =
      static_cast<std::uint32_t>(out.additional.size()) - made.extra_begin;
  out.answers.push_back(made);
  if (tells_meta && home)
    append_metadata(reply_, *entry.node, *home, set.ttl, out.additional);
  return true;
}

} // namespace praetor::dns
