#include "actors/sim/diagram/picture_axis.hpp"
#include "actors/sim/diagram/picture_layout.hpp"
#include "actors/sim/diagram/picture_words.hpp"

#include "protocol/base/prng.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace praetor::actors::sim {
namespace picture_test {

using namespace std::chrono_literals;

constexpr instant start{1h};

instant ms(std::int64_t value) {
  return start + std::chrono::milliseconds(value);
}

std::size_t count(const std::string& text, const std::string& part) {
  std::size_t found = 0;
  for (auto at = text.find(part); at != std::string::npos;
       at = text.find(part, at + 1))
    ++found;
  return found;
}

// A leader that dies, and the one after it.
recorded_run some_run() {
  recorded_run run;
  run.title = "killed_leader.sim";
  run.nodes = {"a", "b", "c"};
  run.begin = start;
  run.end = ms(9000);
  run.roles = {{ms(0), 0, drawn_role::leader, 1},
               {ms(0), 1, drawn_role::follower, 1},
               {ms(0), 2, drawn_role::follower, 1},
               {ms(1000), 0, drawn_role::down, 1},
               {ms(1300), 2, drawn_role::leader, 2}};
  run.messages = {{ms(620), ms(621), 0, 1, traffic::append, false},
                  {ms(1299), ms(1300), 2, 1, traffic::vote, false},
                  {ms(1299), ms(1299), 2, 0, traffic::vote, true},
                  {ms(1400), ms(1401), 2, 1, traffic::heartbeat, false}};
  run.faults = {{ms(1000), ms(1200), 0, "disk full"},
                {ms(2000), ms(2300), {}, "cut a | b c"}};
  run.operations = {{ms(600), ms(690), "1", "put x 1", "ok", true},
                    {ms(2100), {}, "2", "cas x 0 <&>", "no answer", false}};
  return run;
}

// A minute in which everything happens at once.
recorded_run storm(std::uint64_t seed) {
  recorded_run run;
  run.nodes = {"0", "1", "2", "3", "4"};
  run.begin = start;
  run.end = ms(60'000);
  prng chance(seed);
  for (std::int64_t at = 0; at < 60'000; at += 1 + chance.below(40)) {
    auto who = chance.below(5);
    run.messages.push_back({ms(at), ms(at + 1), who, (who + 1) % 5,
                            static_cast<traffic>(chance.below(5)),
                            chance.below(3) == 0});
    if (chance.below(9) == 0)
      run.roles.push_back({ms(at), who,
                           static_cast<drawn_role>(chance.below(5)),
                           static_cast<std::uint64_t>(at)});
    if (chance.below(9) == 0)
      run.faults.push_back(
          {ms(at), ms(at + 500),
           chance.below(2) == 0 ? std::optional(who) : std::nullopt,
           "cut 0 1 | 2 3 4"});
    if (chance.below(5) == 0)
      run.operations.push_back(
          {ms(at), ms(at + 50), "3", "put r/1 3-25", "ok", true});
  }
  return run;
}

TEST_CASE("a picture tells who led, what was wrong and what clients heard") {
  auto picture = draw(some_run());
  CHECK(count(picture, ">leader, term 2<") == 1);
  CHECK(count(picture, ">1: put x 1 ok<") == 1);
  CHECK(count(picture, ">cut a | b c<") == 1);
  CHECK(count(picture, ">2: cas x 0 &lt;&amp;&gt; no answer<") == 1);
  CHECK(count(picture, "c to b: vote, 1.299 s to 1.3 s") == 1);
  CHECK(count(picture, "c to a: vote, lost, 1.299 s") == 1);
}

TEST_CASE("texts never overlap, and a minute of storm fits on a screen") {
  for (std::uint64_t seed = 1; seed < 6; ++seed) {
    auto page = lay_out(storm(seed), {});
    CHECK(page.height < 1100);
    std::size_t overlaps = 0;
    for (auto& a : page.texts) {
      CHECK(a.x >= 0);
      CHECK(a.x + a.width <= page_width);
      for (auto& b : page.texts)
        overlaps += &a != &b && a.x < b.x + b.width && b.x < a.x + a.width &&
                    std::abs(a.y - b.y) < 8;
    }
    CHECK(overlaps == 0);
  }
}

TEST_CASE("a picture counts the requests and faults that it has no room for") {
  auto run = some_run();
  run.operations.assign(50, run.operations[0]);
  run.faults.assign(10, run.faults[1]);
  auto picture = draw(run);
  CHECK(count(picture, ">1: put x 1 ok<") == 6);
  CHECK(count(picture, ">+44 more<") == 1);
  CHECK(count(picture, ">cut a | b c<") == 3);
  CHECK(count(picture, ">+7 more<") == 1);
  CHECK(count(draw(some_run()), " more<") == 0);
}

TEST_CASE("a leader's term gives way to a fault that begins with it") {
  auto run = some_run();
  run.faults.push_back({ms(1300), ms(1400), 2, "slow disk"});
  auto picture = draw(run);
  CHECK(count(picture, ">slow disk<") == 1);
  CHECK(count(picture, ">leader, term 2<") == 1);
}

TEST_CASE("no moment stands inside a fold, where it would contradict it") {
  auto page = lay_out(some_run(), {});
  std::size_t moments = 0;
  for (auto& rule : page.boxes) {
    if (rule.look != "rule")
      continue;
    ++moments;
    for (auto& fold : page.boxes)
      CHECK_FALSE((fold.look == "fold" && fold.x < rule.x &&
                   rule.x < fold.x + fold.width));
  }
  CHECK(moments >= 4);
  picture_options quiet{.from = 3456ms, .upto = 8s, .only = {}};
  CHECK(count(draw(some_run(), quiet), ">3.456 s<") == 1);
  CHECK(short_time(999'700us) == "1.0 s");
}

TEST_CASE("a moment between two folds is told to the millisecond") {
  auto run = some_run();
  run.faults = {{ms(4000) + 44'625us, ms(7000) + 122'197us, {}, "cut a | b c"}};
  auto picture = draw(run);
  CHECK(count(picture, ">4.045 s<") + count(picture, ">7.123 s<") == 2);
}

TEST_CASE("each row of a storm begins with a moment") {
  for (std::uint64_t seed = 1; seed < 6; ++seed) {
    auto page = lay_out(storm(seed), {});
    auto rows = std::ranges::count(page.texts, "clients", &page_text::text);
    CHECK(rows == std::ranges::count_if(page.boxes, [](auto& one) {
            return one.look == "rule" && one.x < 160;
          }));
  }
}

TEST_CASE("time is wide where much happens, and never runs backwards") {
  std::vector<instant> busy;
  for (int at = 0; at < 100; ++at)
    busy.push_back(ms(at));
  picture_axis axis(busy, ms(0), ms(60'000), {1000, 2});
  REQUIRE(axis.folds().size() == 1);
  CHECK(axis.folds()[0].from == ms(99));
  double last = -1;
  for (int at = 0; at < 60'000; at += 7) {
    auto place = axis.at(ms(at));
    auto line = 1000 * static_cast<double>(place.row) + place.x;
    CHECK(line >= last);
    last = line;
    CHECK(std::chrono::abs(axis.when(place) - ms(at)) < 10ms);
  }
  auto middle = axis.at(ms(99));
  CHECK(middle.row * 1000 + middle.x > 1000);
}

TEST_CASE("a picture of a part holds only what was asked for") {
  picture_options options;
  options.from = 1500ms;
  options.upto = 2200ms;
  auto part = draw(some_run(), options);
  CHECK(count(part, "put x 1") == 0);
  CHECK(count(part, "disk full") == 0);
  CHECK(count(part, ">leader, term 2<") == 1); // since before
  options = {};
  options.only = {"b", "c", "votes"};
  part = draw(some_run(), options);
  CHECK(count(part, "c to b: vote") == 1);
  CHECK(count(part, "c to a") + count(part, "append,") == 0);
  CHECK(count(part, "put x 1") + count(part, "cut a") == 0);
  CHECK(check_only(options.only, {"a", "b", "c"}) == "");
  CHECK(check_only({"vote"}, {"a"}) ==
        "\"vote\" must be one of a, votes, heartbeats, appends, snapshots, "
        "forwards, faults, or clients");
}

TEST_CASE("cuts are described in the words of scripts") {
  std::vector<std::string> names{"a", "b", "c", "d", "e"};
  auto cuts = [&](auto is_cut) {
    std::vector<std::vector<bool>> all(5, std::vector<bool>(5));
    for (int i = 0; i < 5; ++i)
      for (int j = 0; j < 5; ++j)
        all[i][j] = i != j && is_cut(i, j);
    return describe_cuts(all, names);
  };
  CHECK(cuts([](int, int) { return false; }) == "");
  CHECK(cuts([](int i, int j) { return (i < 2) != (j < 2); }) ==
        "cut a b | c d e");
  CHECK(cuts([](int i, int j) { return i != 2 && j != 2 && i / 3 != j / 3; }) ==
        "cut a b | d e, c reaches all");
  CHECK(cuts([](int i, int j) { return i == 0 && j == 1; }) == "cut a -> b");
  CHECK(cuts([](int, int j) { return j == 3; }) == "cut all -> d");
  CHECK(cuts([](int i, int j) { return i + 1 == j; }) ==
        "cut a -> b, b -> c and 2 more");
}

TEST_CASE("text in a picture cannot break out of it, and stays text") {
  auto run = some_run();
  run.title = "</svg><script>\x01\"& \xC3\xA9\xFF";
  run.faults[0].text = "<b>";
  for (auto& picture : {draw(run), draw_page(run)}) {
    CHECK(count(picture, "<b>") == 0);
    CHECK(count(picture, "&lt;/svg&gt;&lt;script&gt;?&quot;&amp; \xC3\xA9?") >
          0);
  }
  CHECK(count(draw(run), "<script>") == 0);
}

TEST_CASE("an empty run and an unknown node are no trouble") {
  recorded_run run;
  CHECK(draw(run).ends_with("</svg>\n"));
  run.nodes = {"a"};
  run.messages.push_back({ms(1), ms(2), 0, 9, traffic::vote, false});
  run.roles.push_back({ms(1), 9, drawn_role::leader, 1});
  run.faults.push_back({ms(1), ms(1), 9, "lost"});
  CHECK(draw(run).ends_with("</svg>\n"));
}

} // namespace picture_test
} // namespace praetor::actors::sim
