#include "storage/state/radix_tree.hpp"

#include "protocol/base/prng.hpp"
#include "tests/support/seed.hpp"

#include <doctest/doctest.h>

#include <map>
#include <memory>

namespace radix_tree_test {

using namespace praetor;

using tree = storage::radix_tree<int>;
// Compares bytes as unsigned, like the tree.
struct by_bytes {
  bool operator()(const std::string& a, const std::string& b) const {
    return std::lexicographical_compare(
        a.begin(), a.end(), b.begin(), b.end(), [](char x, char y) {
          return static_cast<unsigned char>(x) < static_cast<unsigned char>(y);
        });
  }
};
using reference = std::map<std::string, int, by_bytes>;
using pairs = std::vector<std::pair<std::string, int>>;

pairs below(const tree& from, std::string_view prefix) {
  pairs out;
  from.each(prefix, [&](const std::string& key, int value) {
    out.emplace_back(key, value);
    return true;
  });
  return out;
}

pairs below(const reference& from, std::string_view prefix) {
  pairs out;
  for (auto& [key, value] : from)
    if (key.starts_with(prefix))
      out.emplace_back(key, value);
  return out;
}

// Reads the tree in portions, continuing after the last key each time.
pairs from_on(const tree& of, std::string from, std::size_t portion) {
  pairs out;
  bool more = true;
  while (more) {
    more = false;
    std::size_t taken = 0;
    of.each_from(from, [&](const std::string& key, int value) {
      out.emplace_back(key, value);
      more = ++taken == portion;
      return !more;
    });
    if (more)
      from = storage::next_after(out.back().first);
  }
  return out;
}

// Short keys of few letters, so that they share prefixes and collide.
std::string random_key(prng& random) {
  constexpr std::string_view letters("ab\0\xFF", 4);
  std::string key;
  for (auto length = random.below(7); length > 0; --length)
    key += letters[random.below(letters.size())];
  return key;
}

void compare(const tree& made, const reference& expected, prng& random) {
  REQUIRE(made.size() == expected.size());
  REQUIRE(below(made, "") == below(expected, ""));
  auto prefix = random_key(random);
  REQUIRE(below(made, prefix) == below(expected, prefix));
  REQUIRE(from_on(made, "", 1 + random.below(5)) == below(expected, ""));
  REQUIRE(from_on(made, prefix, 3) ==
          pairs(expected.lower_bound(prefix), expected.end()));
  for (auto& [key, value] : expected) {
    auto* found = made.find(key);
    REQUIRE(found);
    REQUIRE(*found == value);
  }
}

TEST_CASE("a tree does what a map does, and its copies stay as they were") {
  prng random(tests::seed() + 4101);
  tree made;
  reference expected;
  std::vector<std::pair<tree, reference>> kept;
  for (int step = 0; step < 4000; ++step) {
    auto key = random_key(random);
    if (random.below(3) != 0) {
      bool is_new = !expected.contains(key);
      expected[key] = step;
      REQUIRE(made.put(key, step) == is_new);
    } else {
      REQUIRE(made.erase(key) == (expected.erase(key) == 1));
    }
    REQUIRE((made.find(key) != nullptr) == expected.contains(key));
    if (step % 50 == 0) {
      compare(made, expected, random);
      kept.emplace_back(made, expected);
    }
    if (kept.size() > 12)
      kept.erase(kept.begin() + static_cast<long>(random.below(12)));
  }
  for (auto& [copy, then] : kept)
    compare(copy, then, random);
}

TEST_CASE("a copy is the same version until one of them changes") {
  tree a;
  a.put("ab", 1);
  a.put("ac", 2);
  auto b = a;
  CHECK(a.same(b));
  b.put("ad", 3);
  CHECK_FALSE(a.same(b));
  CHECK(below(a, "a") == pairs{{"ab", 1}, {"ac", 2}});
  CHECK_FALSE(a.erase("ad"));
  CHECK(a.erase("ab"));
  CHECK(below(b, "") == pairs{{"ab", 1}, {"ac", 2}, {"ad", 3}});
}

TEST_CASE("two versions differ by exactly what was changed between them") {
  prng random(tests::seed() + 4102);
  tree now;
  for (int round = 0; round < 300; ++round) {
    auto old = now;
    for (auto left = random.below(12); left > 0; --left)
      if (auto key = random_key(random); random.below(3) != 0)
        now.put(key, static_cast<int>(random.below(1000)));
      else
        now.erase(key);
    auto replayed = old;
    std::string last;
    old.each_change(now,
                    [&](const std::string& key, auto* before, auto* after) {
                      REQUIRE((before || after));
                      REQUIRE((!before || !after || *before != *after));
                      auto* known = replayed.find(key);
                      REQUIRE((known ? before && *known == *before : !before));
                      REQUIRE((last.empty() || by_bytes()(last, key)));
                      last = key;
                      if (after)
                        replayed.put(key, *after);
                      else
                        replayed.erase(key);
                    });
    REQUIRE(below(replayed, "") == below(now, ""));
  }
}

TEST_CASE("editing a value leaves the copies of the tree unchanged") {
  storage::radix_tree<int> edited;
  for (const auto* key : {"ab", "a", "", "abc", "ab", "a", ""}) {
    const auto copy = edited;
    const auto before = copy.get(key);
    ++edited.edit(key);
    CHECK(edited.get(key) == before + 1);
    CHECK(copy.get(key) == before);
  }
  CHECK(edited.size() == 4);
}

TEST_CASE("a visit ends when the visitor has seen enough") {
  tree made;
  for (auto* key : {"a", "ab", "abc", "b"})
    made.put(key, 0);
  int seen = 0;
  made.each("", [&](const std::string&, int) { return ++seen < 2; });
  CHECK(seen == 2);
}

TEST_CASE("an emptied tree is as good as new") {
  tree made;
  made.put("", 1);
  made.put("x", 2);
  CHECK(made.erase("x"));
  CHECK(made.erase(""));
  CHECK(made.empty());
  CHECK(below(made, "").empty());
  CHECK(made.same(tree{}));
}

struct own_number {
  std::uint64_t operator()(int value) const {
    return static_cast<std::uint64_t>(value);
  }
};

TEST_CASE("a tree knows the highest stamp below each prefix") {
  prng random(tests::seed() + 4171);
  storage::radix_tree<int, storage::highest_stamp<own_number>> made, copy;
  reference expected;
  for (int step = 1; step < 3000; ++step) {
    auto key = random_key(random);
    if (random.below(2) == 0) {
      made.put(key, expected[key] = step);
    } else if (auto at = expected.lower_bound(key); at != expected.end()) {
      made.erase(at->first);
      expected.erase(at);
    }
    if (step % 7 == 0)
      copy = made;
    auto prefix = random_key(random).substr(0, 3);
    int highest = 0;
    for (auto& [name, value] : below(expected, prefix))
      highest = std::max(highest, value);
    REQUIRE(made.stamps(prefix).highest == own_number()(highest));
    REQUIRE(made.has_prefix(prefix) == (highest > 0));
  }
}

TEST_CASE("a tree finds the keys up to a stamp") {
  prng random(tests::seed() + 4173);
  storage::radix_tree<int, storage::stamp_range<own_number>> made, copy;
  reference expected;
  for (int step = 1; step < 1500; ++step) {
    auto key = random_key(random);
    if (random.below(3) > 0) {
      made.put(key, expected[key] = step);
    } else if (auto at = expected.lower_bound(key); at != expected.end()) {
      made.erase(at->first);
      expected.erase(at);
    }
    if (step % 7 == 0)
      copy = made;
    auto upto = random.below(own_number()(step) + 1);
    auto lowest = std::numeric_limits<std::uint64_t>::max();
    std::vector<std::string> wanted, found;
    for (auto& [name, value] : expected) {
      lowest = std::min(lowest, own_number()(value));
      if (own_number()(value) <= upto)
        wanted.push_back(name);
    }
    made.each_upto(upto, [&](auto& name) {
      found.push_back(name);
      return true;
    });
    REQUIRE(found == wanted);
    REQUIRE(made.stamps("").lowest == lowest);
  }
}

TEST_CASE("erasing by prefix or stamp removes those keys from one copy") {
  prng random(tests::seed() + 4174);
  using stamped = storage::radix_tree<int, storage::stamp_range<own_number>>;
  auto check_contents = [](const stamped& actual, const reference& expected) {
    reference found;
    storage::stamp_range<own_number> range;
    actual.each("", [&](const std::string& key, int value) {
      range.take_value(value);
      return found.emplace(key, value).second;
    });
    REQUIRE(found == expected);
    REQUIRE(actual.size() == expected.size());
    REQUIRE(actual.has_prefix("") == !expected.empty());
    REQUIRE(actual.stamps("").lowest == range.lowest);
    REQUIRE(actual.stamps("").highest == range.highest);
  };
  stamped original;
  reference all;
  for (int step = 1; step < 200; ++step) {
    auto key = random_key(random);
    original.put(key, all[key] = step);
    auto copy = original;
    auto rest = all;
    auto prefix = random_key(random).substr(0, 3);
    copy.erase_prefix(prefix);
    std::erase_if(rest, [&](auto& x) { return x.first.starts_with(prefix); });
    check_contents(copy, rest);
    auto upto = random.below(own_number()(step) + 1);
    copy.erase_upto(upto);
    std::erase_if(rest,
                  [&](auto& x) { return own_number()(x.second) <= upto; });
    check_contents(copy, rest);
    check_contents(original, all);
  }
}

TEST_CASE("folding a tree gives what cutting each of its keys gives") {
  prng random(tests::seed() + 4172);
  tree made;
  for (int step = 0; step < 400; ++step) {
    made.put(random_key(random), step);
    auto prefix = random_key(random).substr(0, 2);
    auto separator = (random_key(random) + "b").substr(0, 1 + random.below(3));
    std::vector<std::string> cut, folded;
    for (auto [key, value] : below(made, prefix)) {
      if (auto at = key.find(separator, prefix.size()); at != key.npos)
        key.resize(at + separator.size());
      if (cut.empty() || cut.back() != key)
        cut.push_back(key);
    }
    made.each_folded(prefix, separator, [&](std::string_view key) {
      folded.emplace_back(key);
      return true;
    });
    REQUIRE(folded == cut);
  }
}

TEST_CASE("a node takes a child for each byte, below a prefix of any length") {
  for (std::size_t length : {0, 1, 5, 6, 13, 14, 70'000}) {
    tree all;
    reference expected;
    auto key_of = [&](int number) {
      return std::string(length, 'p') + static_cast<char>(number * 37 % 256);
    };
    for (int i = 0; i < 256; ++i) {
      CHECK(all.put(key_of(i), i));
      expected[key_of(i)] = i;
    }
    auto full = all;
    for (int i = 1; i < 256; ++i)
      CHECK(all.erase(key_of(i)));
    CHECK(below(all, "") == pairs{{key_of(0), 0}});
    CHECK(below(full, "") == below(expected, ""));
  }
}

TEST_CASE("a value has one owner in all versions that share its node") {
  auto value = std::make_shared<int>(1);
  {
    storage::radix_tree<std::shared_ptr<int>> now;
    now.put("abc", value);
    now.put("ab", nullptr);   // splits its node
    now.put("abcd", nullptr); // gives it a child
    auto before = now;
    CHECK(value.use_count() == 2);
    now.erase("ab"); // joins a copy of it with its parent
    CHECK(value.use_count() == 3);
    CHECK(*now.find("abc") == value);
    CHECK(*before.find("abc") == value);
  }
  CHECK(value.use_count() == 1);
}

} // namespace radix_tree_test
