#include "dns/drawer.hpp"

#include "protocol/base/ascii.hpp"
#include "protocol/base/bytes.hpp"
#include "protocol/model/discovery/floor.hpp"
#include "protocol/model/query.hpp"
#include "protocol/model/stored_types.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

namespace praetor::dns {
namespace {

/// Up to this size, drawing all instances is about as fast as the cache.
constexpr std::size_t unselected_instances_max = 32;

/// Draws that may add no record, besides one for each record.
constexpr std::size_t wasted_draws_max = 8;

/// With about this many zones, draws still find the caller's without a
/// selection.
constexpr std::size_t drawn_zones_max = 6;

bool has_tag(const model::service& service, std::string_view tag) {
  for (auto& one : service.tags)
    if (equals_ignoring_case(one, tag))
      return true;
  return false;
}

// Whether `labels` can be split at dots into tags of the service. Tags may
// contain dots themselves, so every split counts.
bool has_all_tags(const model::service& service, std::string_view labels) {
  std::vector<bool> starts(labels.size());
  starts[0] = true;
  for (std::size_t start = 0; start < labels.size(); ++start) {
    if (!starts[start])
      continue;
    for (const auto& tag : service.tags) {
      if (!equals_ignoring_case(tag, labels.substr(start, tag.size())))
        continue;
      auto end = start + tag.size();
      if (end == labels.size())
        return true;
      if (labels[end] == '.' && end + 1 < labels.size())
        starts[end + 1] = true;
    }
  }
  return false;
}

// Whether `labels` are the end of a longer name that selects the service: the
// last labels of a tag, and with `multiple_tags` further tags after them.
bool has_tag_below(const model::service& service, std::string_view labels,
                   bool multiple_tags) {
  for (std::string_view tag : service.tags) {
    for (auto dot = tag.find('.'); dot != tag.npos; dot = tag.find('.')) {
      tag.remove_prefix(dot + 1);
      if (!equals_ignoring_case(tag, labels.substr(0, tag.size())))
        continue;
      auto rest = labels.substr(tag.size());
      if (rest.empty() || (multiple_tags && rest.size() > 1 && rest[0] == '.' &&
                           has_all_tags(service, rest.substr(1))))
        return true;
    }
  }
  return false;
}

bool has_tags(const model::service& service, std::string_view labels,
              bool multiple_tags) {
  return has_tag(service, labels) ||
         (multiple_tags && has_all_tags(service, labels));
}

bool matches_tags(const model::service& service, const instance_set& set,
                  bool multiple_tags) {
  if (set.is_tag_partial)
    return has_tag_below(service, set.tag, multiple_tags);
  return has_tags(service, set.tag, multiple_tags);
}

std::optional<int> port_with_name(const model::service& service,
                                  std::string_view name) {
  for (const auto& port : service.later_json.decode().ports)
    if (equals_ignoring_case(port.name, name))
      return port.number;
  return std::nullopt;
}

} // namespace

std::uint32_t lazy_shuffle::number_at(std::size_t position) const {
  for (auto step = drawn_; step-- > 0;)
    if (moves_[step].first == position)
      return moves_[step].second;
  return static_cast<std::uint32_t>(position);
}

std::size_t lazy_shuffle::draw(std::size_t end, prng& chance) {
  PRAETOR_ASSERT(drawn_ < end && end <= size_);
  auto position = drawn_ + chance.below(end - drawn_);
  if (drawn_ < moves_.size()) {
    auto number = number_at(position);
    moves_[drawn_] = {static_cast<std::uint32_t>(position), number_at(drawn_)};
    ++drawn_;
    return number;
  }
  if (order_.empty()) {
    order_.resize(size_);
    std::iota(order_.begin(), order_.end(), 0u);
    for (auto [target, number] : moves_)
      order_[target] = number;
  }
  std::swap(order_[position], order_[drawn_]);
  return order_[drawn_++];
}

std::optional<int> srv_port(const model::service& service,
                            const instance_set& set) {
  if (set.port_name.empty())
    return port_of(service, set.from.use_wan);
  return port_with_name(service, set.port_name);
}

model::instance_subset subset_of(const instance_set& set,
                                 const pursuit& question,
                                 const settings& rules) {
  std::string port(question.type == type::srv ? set.port_name : "");
  if (set.tag.empty() && port.empty() && !set.filter)
    return {};
  std::string key;
  byte_writer fields(key);
  fields.bytes(set.tag);
  fields.bytes(port);
  fields.boolean(rules.multiple_tags);
  if (set.filter)
    fields.bytes(set.filter->key);
  auto contains = [tag = std::string(set.tag), port = std::move(port),
                   multiple_tags = rules.multiple_tags,
                   admits = set.filter ? set.filter->admits : nullptr](
                      const model::service_entry& entry) {
    return (tag.empty() || has_tags(*entry.service, tag, multiple_tags)) &&
           (port.empty() || port_with_name(*entry.service, port)) &&
           (!admits || admits(entry));
  };
  return {std::move(key), std::move(contains)};
}

bool drawer::matches(const model::service_entry& entry) const {
  if (!set_.tag.empty() &&
      !matches_tags(*entry.service, set_, rules_.multiple_tags))
    return false;
  return !set_.filter || set_.filter->admits(entry);
}

model::proximity drawer::count_reach() const {
  model::zone_census census;
  auto subset = subset_of(set_, question_, rules_);
  for (const auto& entry : *set_.entries)
    if (subset.key.empty() || subset.contains(entry))
      census.add(entry);
  return census.reach(rules_.location, rules_.only_passing);
}

bool drawer::is_usable(const model::service_entry& entry,
                       model::proximity reach) const {
  if (reach != model::proximity::anywhere &&
      proximity_of(locality_of(entry), rules_.location) > reach)
    return false;
  if (!matches(entry))
    return false;
  if (set_.is_prepared)
    return true;
  auto status = effective_status(entry);
  if (rules_.only_passing)
    return status == model::check_status::passing;
  return status != model::check_status::critical;
}

bool drawer::should_select(std::size_t answers) const {
  if (is_weighted() || (set_.filter && set_.filter->rank))
    return true;
  auto patience =
      set_.reach == model::proximity::anywhere ? 1 : drawn_zones_max;
  return set_.selections && set_.entries->size() > unselected_instances_max &&
         order_.drawn() >= patience * (2 * answers + wasted_draws_max);
}

std::string drawer::selection_key() const {
  std::string key;
  byte_writer fields(key);
  fields.bytes(model::fold(response_.at(question_.owner)));
  fields.bytes(set_.tag);
  fields.boolean(set_.is_tag_partial);
  fields.bytes(set_.port_name);
  fields.varint(question_.type);
  fields.boolean(rules_.only_passing);
  fields.boolean(rules_.multiple_tags);
  fields.boolean(is_weighted());
  fields.boolean(set_.from.use_wan);
  fields.boolean(set_.is_prepared);
  const bool prefers_zone = set_.reach != model::proximity::anywhere;
  fields.boolean(prefers_zone);
  if (prefers_zone) {
    fields.bytes(rules_.location.region);
    fields.bytes(rules_.location.zone);
  }
  if (set_.filter)
    fields.bytes(set_.filter->key);
  return key;
}

selection_ptr drawer::select() const {
  const auto& entries = *set_.entries;
  auto key = selection_key();
  if (set_.selections)
    if (auto cached = set_.selections->find(key, entries))
      return cached;
  auto selected = std::make_shared<selection>();
  selected->source = set_.entries;
  auto& candidates = selected->candidates;
  auto reach = set_.reach ? *set_.reach : count_reach();
  for (std::size_t i = 0; i < entries.size(); ++i)
    if (is_usable(entries[i], reach))
      candidates.push_back({static_cast<std::uint32_t>(i)});
  if (set_.filter && set_.filter->rank) {
    for (auto& candidate : candidates)
      candidate.rank = set_.filter->rank(entries[candidate.position]);
    std::ranges::stable_sort(candidates, {}, &selection::candidate::rank);
  }
  reduce_(*selected);
  // `shrink_to_fit` does nothing in a build without exceptions.
  candidates = std::vector(candidates.begin(), candidates.end());
  if (set_.selections)
    set_.selections->put(key, selected);
  return selected;
}

// After the weighted draws, candidates of the same rank come in random order.
const model::service_entry* drawer::next_selected() {
  if (auto position = weighted_.next(selected_->weights, chance_))
    return &(*set_.entries)[*position];
  const auto& candidates = selected_->candidates;
  auto drawn = order_.drawn();
  if (drawn == candidates.size() || (drawn > 0 && selected_->needs_one))
    return nullptr;
  auto end = std::ranges::upper_bound(candidates, candidates[drawn].rank, {},
                                      &selection::candidate::rank);
  auto number =
      order_.draw(static_cast<std::size_t>(end - candidates.begin()), chance_);
  return &(*set_.entries)[candidates[number].position];
}

const model::service_entry* drawer::next(std::size_t answers) {
  const auto& entries = *set_.entries;
  if (set_.is_prepared && !set_.filter && !is_weighted())
    return next_ready_ < entries.size() ? &entries[next_ready_++] : nullptr;
  while (!selected_) {
    if (order_.drawn() == entries.size())
      return nullptr;
    if (const auto reach = set_.reach; !reach || should_select(answers)) {
      selected_ = select();
      order_ = lazy_shuffle(selected_->candidates.size());
    } else if (auto& entry = entries[order_.draw(entries.size(), chance_)];
               is_usable(entry, *reach)) {
      return &entry;
    }
  }
  return next_selected();
}

} // namespace praetor::dns
