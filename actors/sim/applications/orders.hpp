// What the operator has ordered: keys, ACL records, the floor and the zones.
// The servers' settings may change only to an ordered value, and must have had
// each value that they acknowledge. The ledger can then stand for these orders,
// and adds only when each took effect.

#pragma once

#include "actors/sim/applications/ledger.hpp"
#include "actors/sim/applications/model.hpp"

namespace praetor::actors::sim::apps {

class order_book {
public:
  struct order {
    std::string subject;
    std::string value = {}; // empty: it is deleted
  };

  /// Returns the number for `close`.
  std::size_t open(order wanted, instant now);
  /// After status 0 or 5xx, the order may still take effect at any time.
  std::optional<finding> close(std::size_t number, int status,
                               const ledger& past);
  std::optional<finding> check_change(const stored_settings& before,
                                      const stored_settings& after) const;

private:
  std::map<std::size_t, std::pair<order, instant>> open_;
  std::size_t count_ = 0;
};

} // namespace praetor::actors::sim::apps
