#pragma once

// The encoded endpoints of one service. Envoy needs all of them after each
// change, but only the changed ones are encoded again.

#include "http/xds/zones.hpp"
#include "protocol/model/record_set.hpp"

#include <array>

namespace praetor::http::xds {

class endpoint_table {
public:
  explicit endpoint_table(bool only_passing, bool is_proxyless = false)
      : only_passing_(only_passing), is_proxyless_(is_proxyless) {}

  void update(const model::record_set_ptr& records);
  /// See `are_plain_endpoints`. A proxyless client needs distinct IP addresses
  /// and ports instead.
  bool is_plain() const { return special_ == 0; }
  /// The `lb_endpoints` fields of each zone, sorted like `read_instances`.
  const encoded_zones& encoded() const { return encoded_; }

private:
  struct row {
    std::unique_ptr<const instance> endpoint;
    std::size_t size = 0; // in `encoded_`
  };
  struct position {
    std::vector<row>::iterator at;
    std::size_t offset = 0;
  };

  position find(const instance& endpoint);
  void insert(position where, const instance& endpoint);
  void erase(const instance& endpoint);
  /// `change` is 1 or -1.
  void count_special(const instance& endpoint, int change);

  bool only_passing_;
  bool is_proxyless_;
  std::map<std::pair<std::string, int>, int> socket_uses_; // if proxyless
  model::record_set_ptr version_;
  std::map<model::locality, std::vector<row>> rows_;
  encoded_zones encoded_;
  int special_ = 0; // endpoints that are not plain
};

/// Each answer to a query passes these on to the next one.
struct endpoint_tables {
  std::array<endpoint_table, 4> by_form{
      endpoint_table(false), endpoint_table(true), endpoint_table(false, true),
      endpoint_table(true, true)};
};

} // namespace praetor::http::xds
