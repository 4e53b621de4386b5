#pragma once

// The implementation of answer(), one object for each query. lookup.cpp and
// instances.cpp look up what the name refers to; answer.cpp builds the reply.

#include "dns/answer.hpp"
#include "dns/message.hpp"
#include "dns/query.hpp"
#include "dns/records.hpp"

namespace praetor::dns {

/// How many host names inside our zones are followed one after another.
inline constexpr int follow_depth_max = 3;

/// One look-up: of the client's question, or of a host name inside our zones
/// that an answer refers to.
struct pursuit {
  std::uint16_t type = 0;
  span_ref owner;
  int depth = follow_depth_max;
  bool is_nested = false;
};

/// Where the records of a pursuit go and what became of it.
struct part {
  std::vector<record>& answers;
  std::vector<record>& additional;
  rcode code = rcode::no_error;
  bool needs_soa = false;
  /// The answers are many and alike: they may be cut to the client's size.
  bool may_cut = false;
};

/// Instances to answer with.
struct instance_set {
  const std::shared_ptr<const service_entries>& entries; // not empty
  std::string_view tag;                                  // empty: any
  origin from;
  std::uint32_t ttl = 0;
  /// The query decides which instances are healthy; see `prepared_result`.
  bool is_prepared = false;
  std::string_view port_name = {}; // for SRV records; empty: the default port
  const instance_filter* filter = nullptr;
  selection_cache* selections = nullptr;
};

class responder {
public:
  responder(const query_message& query, transport via, const settings& rules,
            const catalogue_view& view, prng& chance, const supplement& more)
      : query_(query), via_(via), rules_(rules), view_(view), chance_(chance),
        more_(more), reply_(query) {}

  outcome run();

private:
  // answer.cpp
  zones ours() const { return {rules_.domain, rules_.alt_domain}; }
  outcome refuse();
  outcome reverse(const asked& what);
  void apex();
  void add_name_servers(std::vector<record>& servers,
                        std::vector<record>& glue);
  void add_soa(std::vector<record>& section);
  void cut(part& found);
  outcome finish();

  // lookup.cpp
  void look_up(const asked& what, const pursuit& asking, part& out);
  void look_up_service(const asked& what, const pursuit& asking, part& out);
  void look_up_node(const asked& what, const pursuit& asking, part& out);
  void look_up_prepared(const asked& what, const pursuit& asking, part& out);
  void look_up_virtual_ip(const asked& what, const pursuit& asking, part& out);
  void add_single_address(const ip_address& address, const pursuit& asking,
                          part& out);
  void look_up_address(const asked& what, const pursuit& asking, part& out);
  void add_node(const model::node& node, const pursuit& asking,
                const origin& from, std::vector<record>& out);
  /// The catalogue to look in, or null and the outcome set.
  const catalogue_view* catalogue_of(std::string_view datacenter, part& out);
  origin origin_of(std::string_view datacenter) const;
  /// The records that a host name leads to, as far as they are known.
  std::vector<record> follow(std::string_view host, int depth);
  static void unknown_name(part& out);

  // instances.cpp
  /// False when no instance may be shown.
  bool add_instances(const instance_set& set, const pursuit& asking, part& out);
  bool add_addresses(const instance_set& set, const pursuit& asking,
                     const room& limit, part& out);
  bool add_services(const instance_set& set, const pursuit& asking,
                    const room& limit, part& out);
  bool add_service(const model::service_entry& entry, int port,
                   const instance_set& set, const pursuit& asking, part& out);
  void add_alias(std::string_view host, const instance_set& set,
                 const pursuit& asking, part& out);

  const query_message& query_;
  transport via_;
  const settings& rules_;
  const catalogue_view& view_;
  prng& chance_;
  const supplement& more_;
  reply reply_;
  /// The domain of the question, in which the response names its targets.
  std::string_view domain_;
  int follows_ = 0;
  /// What is missing for an answer; `drop` while nothing is.
  outcome missing_;
};

} // namespace praetor::dns
