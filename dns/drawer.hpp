#pragma once

// Draws the usable instances of a service in random order.

#include "dns/responder.hpp"
#include "dns/selection.hpp"

#include <array>

namespace praetor::dns {

/// A Fisher-Yates shuffle of the numbers below `size` that does only the steps
/// that are asked for. The first few allocate nothing.
class lazy_shuffle {
public:
  explicit lazy_shuffle(std::size_t size) : size_(size) {}

  std::size_t drawn() const { return drawn_; }
  /// Draws one of the remaining numbers below `end`, which must not decrease.
  std::size_t draw(std::size_t end, prng& chance);

private:
  std::uint32_t number_at(std::size_t position) const;

  std::size_t size_;
  std::size_t drawn_ = 0;
  /// The position and the number that each of the first steps has stored.
  std::array<std::pair<std::uint32_t, std::uint32_t>, 16> moves_{};
  std::vector<std::uint32_t> order_; // after those steps
};

/// The port for an SRV record; none if the instance lacks the named one.
std::optional<int> srv_port(const model::service& service,
                            const instance_set& set);

/// The instances that count when a query prefers a zone.
model::instance_subset subset_of(const instance_set& set,
                                 const pursuit& question,
                                 const settings& rules);

class drawer {
public:
  /// Removes the candidates that add nothing to the response.
  using reducer = std::function<void(selection&)>;

  drawer(const instance_set& set, const pursuit& question,
         const reply& response, const settings& rules, prng& chance,
         reducer reduce)
      : set_(set), question_(question), response_(response), rules_(rules),
        chance_(chance), reduce_(std::move(reduce)),
        order_(set.entries->size()) {}

  /// Null when there are no more. `answers` is the number of records so far. If
  /// too many draws have added none, drawing starts over among the suitable
  /// instances, as it does after the weighted draws. An instance can therefore
  /// be returned twice.
  const model::service_entry* next(std::size_t answers);

private:
  /// SRV records state their weights, and the client applies them.
  bool is_weighted() const {
    return rules_.weighted_order && question_.type != type::srv;
  }
  bool matches(const model::service_entry& entry) const;
  bool is_usable(const model::service_entry& entry,
                 model::proximity reach) const;
  model::proximity count_reach() const;
  bool should_select(std::size_t answers) const;
  std::string selection_key() const;
  selection_ptr select() const;
  const model::service_entry* next_selected();

  const instance_set& set_;
  const pursuit& question_;
  const reply& response_; // holds the name of the question
  const settings& rules_;
  prng& chance_;
  reducer reduce_;
  lazy_shuffle order_;
  selection_ptr selected_;
  weighted_draws weighted_;
  std::size_t next_ready_ = 0;
};

} // namespace praetor::dns
