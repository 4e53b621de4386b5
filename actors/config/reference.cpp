#include "actors/config/reference.hpp"

#include "actors/config/settings.hpp"
#include "http/text_layout.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/base/suggestion.hpp"

#include <algorithm>
#include <map>

namespace praetor::actors {

namespace {

using setting_list = std::vector<const setting*>;

std::string default_of(const setting& one) {
  return one.usual == nullptr ? "" : one.usual();
}

std::string sentence(const setting& one) {
  return one.has_effect ? std::string(one.about)
                        : "Ignored: " + std::string(one.about) + ".";
}

template <class Predicate>
setting_list filtered(const setting_list& all, Predicate is_wanted) {
  setting_list found;
  std::copy_if(all.begin(), all.end(), std::back_inserter(found),
               [&](const setting* one) { return is_wanted(one->key); });
  return found;
}

/// The narrowest sense in which the word names any of them.
setting_list named_by(const setting_list& all, const std::string& word) {
  auto inner = word + ".";
  auto last = "." + word;
  auto found = filtered(all, [&](std::string_view key) {
    return key == word || key.starts_with(inner);
  });
  if (found.empty())
    found = filtered(all, [&](std::string_view key) {
      return key.ends_with(last) || key.find(last + ".") != key.npos;
    });
  if (found.empty())
    found = filtered(
        all, [&](std::string_view key) { return key.find(word) != key.npos; });
  return found;
}

/// Up to three keys that are nearly as near as the nearest.
std::string nearest(const setting_list& all, std::string_view word) {
  std::multimap<std::size_t, std::string_view> by_distance;
  for (auto* one : all)
    by_distance.emplace(std::min(edit_distance(word, one->key),
                                 edit_distance(word, one->name())),
                        one->key);
  std::string text;
  int left = 3;
  for (auto& [far, key] : by_distance)
    if (far <= by_distance.begin()->first + 1 && left-- > 0)
      text += (text.empty() ? "" : ", ") + std::string(key);
  return text;
}

std::string describe(const setting& one) {
  auto text = std::string(one.key) + " (" + std::string(one.type);
  if (auto usual = default_of(one); !usual.empty())
    text += ", default " + usual;
  if (one.has_effect)
    text += one.is_reloadable ? ", reloadable" : ", needs a restart";
  return text + ")\n" + http::wrapped(sentence(one), 4, 78);
}

} // namespace

result<std::string> explain_settings(std::string_view word) {
  constexpr std::size_t word_max = 256; // the longest key has some 60 letters
  if (word.size() > word_max)
    return bad_input(
        "the setting name is too long: " + std::to_string(word.size()) +
        " bytes (limit " + std::to_string(word_max) + ")");
  auto all = sorted_settings();
  auto folded = lower_case(word);
  auto found = word.empty() ? all : named_by(all, folded);
  if (found.empty())
    return bad_input("Unknown setting \"" + std::string(word) +
                     "\". Similar settings: " + nearest(all, folded));
  std::string text;
  for (auto* one : found)
    text += (text.empty() ? "" : "\n") + describe(*one);
  return text;
}

} // namespace praetor::actors
