#pragma once

// The encoded endpoints of one service. Envoy needs all of them after each
// change, but only the changed ones are encoded again.

#include "http/xds/zones.hpp"
#include "protocol/model/record_set.hpp"

namespace praetor::http::xds {

class endpoint_table {
public:
  explicit endpoint_table(bool only_passing) : only_passing_(only_passing) {}

  void update(const model::record_set_ptr& records);
  /// See `are_plain_endpoints`.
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

  bool only_passing_;
  model::record_set_ptr version_;
  std::map<model::locality, std::vector<row>> rows_;
  encoded_zones encoded_;
  std::size_t special_ = 0; // endpoints that are not plain
};

/// Each answer to a query passes these on to the next one.
struct endpoint_tables {
  endpoint_table all{false};
  endpoint_table passing{true};
};

} // namespace praetor::http::xds
