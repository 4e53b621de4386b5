// Prints the gossip tables of tests/bench/README.md. Minutes, most for the
// thousand members:
//
//   ninja -C build tests/gossip_table && build/tests/gossip_table [MOST [PART]]
//
// PART: detection, course or accusations.

#include "tests/support/gossip_trial.hpp"

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <cstdlib>
#include <string>

using namespace praetor;
using namespace praetor::tests;
using namespace std::chrono_literals;

namespace {

double seconds(const std::optional<span>& time) {
  return time ? std::chrono::duration<double>(*time).count() : -1;
}

double theory_log10(std::size_t members) {
  return std::max(1.0, std::log10(static_cast<double>(members)));
}

// The first probe comes after a second in the mean, a refused connection ends
// it after three quarters, silence after a whole one; and then the doubt.
double killed_in_theory(std::size_t members) {
  return 1 + 0.75 + 4 * theory_log10(members) / 3;
}
double silent_in_theory(std::size_t members) {
  return 1 + 1 + 4 * theory_log10(members);
}

// Rounds of telling k others until all n know (Pittel, 1987): as many have to
// know it first, and the last have to be found.
double rumour_in_theory(std::size_t members) {
  auto n = static_cast<double>(members);
  auto k = static_cast<double>(gossip::lan_settings().gossip_nodes);
  return 0.2 * (std::log(n) / std::log(k + 1) + std::log(n) / k);
}

// How many accusations, and how many of them of members that were well.
void print_accusations(const char* what, std::size_t members,
                       gossip_weather weather, slowness slow,
                       std::uint64_t seeds) {
  auto chosen = gossip::lan_settings();
  auto published = chosen;
  published.stall = span{};
  std::printf("| %zu | %s |", members, what);
  for (auto& by : {without_lifeguard(chosen), published, chosen}) {
    accusations sum;
    for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
      auto one = count_accusations(by, members, weather, slow, 120s, seed);
      sum.false_all += one.false_all;
      sum.false_healthy += one.false_healthy;
    }
    std::printf(" %zu / %zu |", sum.false_all, sum.false_healthy);
    std::fflush(stdout);
  }
  std::printf("\n");
}

// Mean and most of twenty crashes; in a large pool one after the other.
void print_detection(std::size_t members) {
  std::printf("| %zu |", members);
  std::uint64_t seeds = members > 32 ? 1 : 20;
  for (bool host_answers : {true, false}) {
    double sum = 0;
    double most = 0;
    double all = 0;
    for (std::uint64_t seed = 1; seed <= seeds; ++seed)
      for (auto& one : detect_crashes(gossip::lan_settings(), members,
                                      host_answers, 20 / seeds, seed)) {
        sum += seconds(one.first);
        most = std::max(most, seconds(one.first));
        all += seconds(one.all);
      }
    std::printf(" %.1f, %.1f | %.1f | %.1f |", sum / 20, most, all / 20,
                host_answers ? killed_in_theory(members)
                             : silent_in_theory(members));
    std::fflush(stdout);
  }
  std::printf("\n");
}

void print_course(std::size_t members) {
  std::printf("| %zu |", members);
  for (double loss : {0.0, 0.05}) {
    gossip_weather weather;
    weather.loss = loss;
    auto seen =
        observe_course(gossip::lan_settings(), members, weather, 60s, 1);
    std::printf(" %.2f | %.2f | %.2f | %.1f |", seconds(seen.joins),
                seconds(seen.newcomer), seconds(seen.event),
                seconds(seen.healing));
    std::fflush(stdout);
  }
  std::printf(" %.2f |\n", rumour_in_theory(members));
}

void print_all_accusations(std::size_t most) {
  std::printf("\n| members | what | SWIM | Lifeguard | praetor |\n"
              "|---|---|---|---|---|\n");
  gossip_weather lossy;
  lossy.loss = 0.25;
  for (std::size_t members : {32, 128}) {
    if (members > most)
      continue;
    print_accusations("25 % of packets lost", members, lossy, {}, 3);
    print_accusations("1 slow, 8 s in 8.001", members, {}, {1, 8s, 1ms}, 3);
    print_accusations("1/8 slow, 8 s in 8.001", members, {},
                      {members / 8, 8s, 1ms}, 3);
    print_accusations("1/4 slow, 8 s in 8.001", members, {},
                      {members / 4, 8s, 1ms}, 3);
    print_accusations("1/4 slow, 16 s in 16.001", members, {},
                      {members / 4, 16s, 1ms}, 3);
  }
  if (most < 1000)
    return;
  print_accusations("25 % of packets lost", 1000, lossy, {}, 1);
  print_accusations("1/8 slow, 8 s in 8.001", 1000, {}, {125, 8s, 1ms}, 1);
}

} // namespace

int main(int argc, char** argv) {
  std::size_t most =
      argc > 1 ? static_cast<std::size_t>(std::atoi(argv[1])) : 1000;
  std::string what = argc > 2 ? argv[2] : "";
  if (what.empty() || what == "detection") {
    std::printf("| members | killed | all | theory | silent | all | theory |\n"
                "|---|---|---|---|---|---|---|\n");
    for (std::size_t members : {3, 10, 32, 100, 316, 1000})
      if (members <= most)
        print_detection(members);
  }
  if (what.empty() || what == "course") {
    std::printf(
        "\n| members | joins | newcomer | event | healing | joins, 5 %% "
        "lost | newcomer | event | healing | theory |\n"
        "|---|---|---|---|---|---|---|---|---|---|\n");
    for (std::size_t members : {3, 10, 32, 100, 316, 1000})
      if (members <= most)
        print_course(members);
  }
  if (what.empty() || what == "accusations")
    print_all_accusations(most);
}
