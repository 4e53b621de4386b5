#include "http/xds/settings.hpp"

#include "http/xds/read_json.hpp"
#include "protocol/base/ascii.hpp"

#include <charconv>

namespace praetor::http::xds {
namespace {

const boost::json::value* find_key(const boost::json::value& in,
                                   std::string_view key) {
  if (auto* all = in.if_object())
    for (auto& one : *all)
      if (is_same_key(one.key(), key)) {
        auto* text = one.value().if_string();
        if (!one.value().is_null() && !(text && text->empty()))
          return &one.value();
      }
  return nullptr;
}

} // namespace

bool is_same_key(std::string_view a, std::string_view b) {
  for (;; a.remove_prefix(1), b.remove_prefix(1)) {
    a.remove_prefix(a.starts_with('_') ? 1 : 0);
    b.remove_prefix(b.starts_with('_') ? 1 : 0);
    if (a.empty() || b.empty() || to_lower(a[0]) != to_lower(b[0]))
      return a.empty() && b.empty();
  }
}

settings::settings(std::initializer_list<const boost::json::value*> places) {
  for (auto* place : places)
    places_.emplace_back(layer(), place);
}

settings settings::owning(boost::json::value json) {
  settings owner;
  owner.places_ = {std::make_shared<const boost::json::value>(std::move(json))};
  return owner;
}

settings settings::parse(const std::string& json) {
  if (json.empty())
    return {};
  auto parsed = parse_json(json);
  return parsed ? owning(*std::move(parsed)) : settings();
}

void settings::inherit(const settings& defaults) {
  places_.insert(places_.end(), defaults.places_.begin(),
                 defaults.places_.end());
}

const boost::json::value& settings::value(std::string_view key) const {
  static const boost::json::value none;
  for (auto& place : places_)
    if (auto* found = find_key(*place, key))
      return *found;
  return none;
}

settings settings::part(std::string_view key) const {
  settings out;
  for (auto& place : places_)
    if (auto* found = find_key(*place, key)) {
      // Clients that convert HCL make a list of one of each block.
      auto list = elements_of(*found);
      out.places_.emplace_back(place, list.size() == 1 ? list.data() : found);
    }
  return out;
}

std::string settings::text(std::string_view key, std::string_view usual) const {
  auto* found = value(key).if_string();
  return std::string(found ? std::string_view(*found) : usual);
}

bool settings::flag(std::string_view key) const {
  auto& found = value(key);
  return found.is_bool() ? found.get_bool() : text(key) == "true";
}

std::optional<std::uint64_t> settings::number(std::string_view key) const {
  auto& found = value(key);
  if (found.is_number())
    return static_cast<std::uint64_t>(
        std::clamp(found.to_number<double>(), 0., double{UINT32_MAX}));
  std::uint32_t out = 0;
  auto* text = found.if_string();
  if (text &&
      std::from_chars(text->begin(), text->end(), out).ptr == text->end())
    return out;
  return {};
}

int settings::port(std::string_view key) const {
  return static_cast<int>(
      std::min<std::uint64_t>(number(key).value_or(0), UINT16_MAX));
}

std::uint64_t settings::milliseconds(std::string_view key) const {
  auto& found = value(key);
  span out{};
  if (found.is_null() || !read_duration(found, out) || out < span{})
    return 0;
  return static_cast<std::uint64_t>(out / std::chrono::milliseconds(1));
}

} // namespace praetor::http::xds
