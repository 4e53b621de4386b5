#pragma once

// The implementation of answer(), one object for each query. lookup.cpp and
// instances.cpp look up what the name refers to; answer.cpp builds the reply.

#include "dns/answer.hpp"
#include "dns/message.hpp"
#include "dns/query.hpp"
#include "dns/records.hpp"

namespace praetor::dns {

/// How many host names inside our zones are followed one after another.
inline constexpr int follow_depth_max = 8;

/// One look-up: of the client's question, or of a host name inside our zones
/// that an answer refers to.
struct pursuit {
  std::uint16_t type = 0;
  span_ref owner;
  int depth = follow_depth_max;
  /// The look-up whose answer refers to this name; null for the question.
  const pursuit* referrer = nullptr;
};

/// Where the records of a pursuit go and what became of it.
struct part {
  std::vector<record>& answers;
  std::vector<record>& additional;
  /// With a chain of CNAME records, that of its last name (RFC 6604).
  rcode code = rcode::no_error;
  /// The last name of a chain has no records of the requested type.
  bool is_dead_end = false;
  /// The answers are instances, of which any subset is a valid answer.
  bool is_sample = false;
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
  /// Selects the instances under longer names: "2" matches the tag "v1.2".
  bool is_tag_partial = false;
  /// The farthest instances to answer with. Nothing: the drawer must count the
  /// matching instances to find out.
  std::optional<model::proximity> reach = model::proximity::anywhere;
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
  void look_up_reverse(const asked& what, part& out);
  void look_up_apex(part& out);
  void add_name_servers(std::vector<record>& servers,
                        std::vector<record>& glue);
  void add_soa(std::vector<record>& section);
  /// Decides the status, the authority section and the truncation of every
  /// response for which we are the authority.
  outcome finish(const part& found);

  // lookup.cpp
  void look_up(const asked& what, const pursuit& asking, part& out);
  void look_up_branch(const asked& what, part& out);
  void look_up_service(const asked& what, const pursuit& asking, part& out);
  void look_up_node(const asked& what, const pursuit& asking, part& out);
  void look_up_prepared(const asked& what, const pursuit& asking, part& out);
  void look_up_virtual_ip(const asked& what, const pursuit& asking, part& out);
  void add_single_address(const ip_address& address, const pursuit& asking,
                          part& out);
  void look_up_address(const asked& what, const pursuit& asking, part& out);
  void add_node(const model::node& node, const pursuit& asking,
                const origin& from, part& out);
  /// The catalogue to look in, or null and the outcome set.
  const catalogue_view* catalogue_of(std::string_view datacenter, part& out);
  origin origin_of(std::string_view datacenter) const;
  bool is_local(std::string_view datacenter) const;
  /// Appends the records that a host name leads to, as far as they are known.
  void follow(span_ref target, const pursuit& asking, part& out);
  /// Follows a name that a recursor or another datacenter must resolve.
  void follow_remotely(const std::string& host, const std::string& datacenter,
                       const pursuit& asking, part& out);
  bool is_above_other_zone(span_ref name) const;
  static void unknown_name(part& out);

  // instances.cpp
  /// False when no instance may be shown.
  bool add_instances(const instance_set& set, const pursuit& asking, part& out);
  bool has_instance(const instance_set& set, const pursuit& asking);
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
