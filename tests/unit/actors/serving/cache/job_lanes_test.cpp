#include "actors/serving/cache/job_lanes.hpp"

#include <doctest/doctest.h>

namespace praetor::actors::job_lanes_test {
namespace {

std::string start_all(job_lanes<char>& lanes) {
  std::string started;
  while (auto job = lanes.start())
    started += *job;
  return started;
}

void push_all(job_lanes<char>& lanes, job_size size, std::string_view jobs) {
  for (const char job : jobs)
    CHECK(lanes.push(size, {}, job, {}, false));
}

} // namespace

TEST_CASE("jobs use all cores, but never wait for jobs of another size") {
  job_lanes<char> lanes(4);
  push_all(lanes, job_size::huge, "HHHH");
  CHECK(start_all(lanes) == "HH");
  push_all(lanes, job_size::large, "LLLL");
  CHECK(start_all(lanes) == "LL");
  push_all(lanes, job_size::small, "ssss");
  CHECK(start_all(lanes) == "s");
  lanes.finish(job_size::huge);
  CHECK(start_all(lanes).empty());
  lanes.finish(job_size::huge);
  CHECK(start_all(lanes) == "H");
  lanes.finish(job_size::large);
  CHECK(start_all(lanes) == "s");
}

TEST_CASE("a congested lane rejects the client that fills it") {
  job_lanes<char> lanes;
  const instant late(2 * lane_wait_max);
  push_all(lanes, job_size::huge, std::string(2 * congested_jobs_max, 'H'));
  for (std::size_t i = 0; i < congested_jobs_max; ++i)
    CHECK(lanes.push(job_size::huge, {}, 'H', late, false));
  CHECK_FALSE(lanes.push(job_size::huge, {}, 'H', late, false));
  CHECK(lanes.push(job_size::huge, client_id{1}, 'H', late, false));
  CHECK(lanes.push(job_size::huge, {}, 'H', late, true));
  while (lanes.start())
    lanes.finish(job_size::huge);
  CHECK(lanes.push(job_size::huge, {}, 'H', late, false));
}

} // namespace praetor::actors::job_lanes_test
