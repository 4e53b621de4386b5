#include "actors/sim/applications/orders.hpp"

namespace praetor::actors::sim::apps {
namespace {

std::string setting_in(const stored_settings& all, const std::string& subject) {
  auto found = all.find(subject);
  return found == all.end() ? "" : found->second;
}

} // namespace

std::size_t order_book::open(order wanted, instant now) {
  open_[++count_] = {std::move(wanted), now};
  return count_;
}

std::optional<finding> order_book::close(std::size_t number, int status,
                                         const ledger& past) {
  if (status == 0 || status >= 500)
    return std::nullopt;
  const auto [wanted, sent] = open_.extract(number).mapped();
  if (status != 200)
    return std::nullopt;
  for (auto i = past.settings.at(sent); i < past.settings.size(); ++i)
    if (setting_in(past.settings[i], wanted.subject) == wanted.value)
      return std::nullopt;
  return finding{"an acknowledged order had no effect",
                 wanted.subject + " = " + wanted.value};
}

std::optional<finding>
order_book::check_change(const stored_settings& before,
                         const stored_settings& after) const {
  for (const auto* side : {&before, &after})
    for (const auto& setting : *side) {
      const auto& subject = setting.first;
      const auto value = setting_in(after, subject);
      auto explains = [&](const auto& entry) {
        const order& wanted = entry.second.first;
        return wanted.subject == subject && wanted.value == value;
      };
      if (value != setting_in(before, subject) &&
          std::ranges::none_of(open_, explains))
        return finding{"a setting changed without an order",
                       (subject + " = ").append(value)};
    }
  return std::nullopt;
}

} // namespace praetor::actors::sim::apps
