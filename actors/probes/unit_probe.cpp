#include "actors/probes/unit_probe.hpp"

#include "actors/probes/process.hpp"
#include "protocol/health/systemd.hpp"

#include <utility>

namespace praetor::io {
namespace {

// Ends in the next turn of the loop, as every probe does.
class refused_run final : public probe_run {
public:
  refused_run(uv_loop_t* loop, std::string why, probe_callback done)
      : probe_run(loop, health::script_timeout_default, std::move(done)),
        why_(std::move(why)) {}

protected:
  void begin() override { fail(why_); }
  void on_timeout() override { fail(why_); }
  void release() override {}

private:
  std::string why_;
};

} // namespace

probe start_unit_probe(uv_loop_t* loop, unit_probe_options options,
                       probe_callback done) {
  if (auto good = health::check_unit_name(options.unit); !good) {
    auto run = std::make_shared<refused_run>(loop, good.failure().text,
                                             std::move(done));
    run->start();
    return probe(std::move(run));
  }
  auto then = [unit = options.unit,
               done = std::move(done)](health::probe_result found) {
    // An exit code of 0 says that there was an answer, no more.
    bool answered = found.status == model::check_status::passing;
    done(answered ? health::systemd_answer(unit, found.output)
                  : health::probe_result{
                        model::check_status::critical,
                        health::systemd_failure(unit, found.output)});
  };
  return start_process(loop,
                       {health::systemd_question(options.unit), options.timeout,
                        health::output_max_size_default},
                       std::move(then));
}

} // namespace praetor::io
