#include "actors/serving/cache/query_key.hpp"

#include "protocol/base/bytes.hpp"
#include "protocol/model/change.hpp"
#include "protocol/model/list_page.hpp"
#include "protocol/model/mesh/discovery_chain.hpp"

namespace praetor::actors {
namespace {

class query_key_writer {
public:
  template <class... Fields>
  static std::string join(const Fields&... fields) {
    query_key_writer writer;
    writer.key_.reserve(96); // most keys fit
    writer.add_all(fields...);
    return std::move(writer.key_);
  }

private:
  void add_all(const auto&... fields) { (add(fields), ...); }
  void add(span duration) { add(duration.count()); }
  template <class Scalar>
  void add(const Scalar& value) {
    byte_writer(key_).varint(static_cast<std::uint64_t>(value));
  }
  void add(const std::string& text) {
    add(text.size());
    key_ += text;
  }
  void add(const std::pair<std::string, std::string>& pair) {
    add(pair.first);
    add(pair.second);
  }
  template <class T>
  void add(const std::optional<T>& value) {
    add(value.has_value());
    add(value.value_or(T()));
  }
  template <class T>
  void add(const std::vector<T>& values) {
    add(values.size());
    for (const auto& value : values)
      add(value);
  }
  template <class Group>
  void add(const model::query_parameters<Group>& group) {
    add(group.is_set());
    if (group.is_set())
      add(*group);
  }
  void add(const model::page_request& group) {
    const auto& [limit, offset, search, sort, health] = group;
    add_all(limit, offset, search, sort, health);
  }
  void add(const model::change_filter& group) {
    const auto& [since, is_new, since_time, kinds, prefixes, services, nodes,
                 snapshot, last, is_fresh, before, hides_output, key, peer,
                 reader] = group;
    add_all(since, is_new, since_time, kinds, prefixes, services, nodes,
            snapshot, last, is_fresh, before, hides_output, key, peer);
  }
  void add(const model::intention_selector& group) {
    const auto& [source, destination, names, by_source, omits_peers,
                 as_entries] = group;
    add_all(source, destination, names, by_source, omits_peers, as_entries);
  }
  void add(const model::chain_request& group) {
    const auto& [service, datacenter, own_datacenter, trust_domain, protocol,
                 gateway_mode, timeout, follows_peers] = group;
    add_all(service, datacenter, own_datacenter, trust_domain, protocol,
            gateway_mode, timeout, follows_peers);
  }
  void add(const model::responder_settings& group) {
    const auto& [node, datacenter, domain, default_policy, down_policy] = group;
    add_all(node, datacenter, domain, default_policy, down_policy);
  }

  std::string key_;
};

} // namespace

// The structured bindings make a new field of a query a compile error here.
std::string query_key(const http::read_action& read) {
  const auto& [kind, name, separator, tags, tag_filter, node_meta, passing_only,
               filter, near, segment, acl, linked, intention, merge, with_links,
               for_operators, for_gateway, global, recurse, by_locality, at,
               delta_after, peer, page, changes, intentions, chain, responder] =
      read.query;
  return query_key_writer::join(
      'r', kind, name, separator, tags, tag_filter, node_meta, passing_only,
      filter, near, segment, acl, linked, intention, merge, with_links,
      for_operators, for_gateway, global, recurse, by_locality, at, delta_after,
      peer, page, changes, intentions, chain, responder, read.pretty, read.raw,
      read.as_list, read.form);
}

std::string query_key(const http::query_action& execution) {
  const auto& [name, connect, limit, near, agent, client_ip] = execution.run;
  return query_key_writer::join('q', name, connect, limit, near, agent,
                                client_ip, execution.explain, execution.pretty);
}

} // namespace praetor::actors
