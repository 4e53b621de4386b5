#include "actors/agent/events/remote_exec.hpp"

#include "actors/base/log_line.hpp"
#include "actors/base/sender.hpp"
#include "actors/probes/process.hpp"
#include "actors/runtime/api_client.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/writes/admit.hpp"
#include "http/uri.hpp"
#include "storage/state/store.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <atomic>
#include <cstdio>

namespace praetor::actors {
namespace {

std::atomic<int> jobs_under_way = 0;

std::string own_place(const remote_exec_state& state) {
  return state.place.prefix + "/" + state.place.session + "/";
}

// -- what is written ----------------------------------------------------------

void give_up(remote_exec_ptr self, const std::string& why) {
  log::error("agent: failed to run remote exec job: event_id={} error=\"{}\"",
             self->state.event_id, why);
  self->state.is_over = true;
  self->quit();
}

void run(remote_exec_ptr self);

void write_next(remote_exec_ptr self) {
  auto& state = self->state;
  if (state.is_writing)
    return;
  if (state.writes.empty()) {
    if (state.is_over)
      self->quit();
    return;
  }
  state.is_writing = true;
  auto [key, value] = std::move(state.writes.front());
  state.writes.pop_front();
  model::kv_operation what;
  what.verb = model::kv_verb::lock;
  what.key = own_place(state) + state.node + "/" + key;
  what.value = std::move(value);
  what.session = state.place.session;
  auto write = admit(std::move(what), command_origin::agent, *state.readers);
  if (!write)
    return give_up(self, write.failure().text);
  write->credentials = std::make_shared<const agent_credentials>(
      agent_credentials{state.token, {}});
  auto pending = state.own_server
                     ? request(self, state.own_server, at::propose::value,
                               *write, *write->credentials)
                     : request(self, state.cluster, at::lock::value, *write);
  pending.then(
      [=](const model::outcome& done) {
        self->state.is_writing = false;
        if (done.failure.code != errc::ok || !done.accepted)
          return give_up(self,
                         "failed to write key " + key + ": " +
                             (done.accepted
                                  ? done.failure.text
                                  : "the key is locked by another session"));
        // A job starts only if the agent token may write its output.
        if (key == "ack")
          run(self);
        write_next(self);
      },
      [=](caf::error& why) { give_up(self, self->system().render(why)); });
}

void write(remote_exec_ptr self, std::string key, std::string value) {
  self->state.writes.emplace_back(std::move(key), std::move(value));
  write_next(self);
}

// Also nothing: then it says that we are alive.
void write_piece(remote_exec_ptr self, std::string what) {
  auto& state = self->state;
  char key[32];
  std::snprintf(key, sizeof key, "out/%05llx",
                static_cast<unsigned long long>(state.next_piece++));
  state.last_word = state.time->now();
  write(self, key, std::move(what));
}

// -- the program -----------------------------------------------------------

// Empty when it cannot be kept. Only its owner may read it.
std::string keep_script(const std::string& directory,
                        const std::string& content) {
  auto path = directory + "/rexec-XXXXXX";
  int file = ::mkstemp(path.data());
  if (file < 0)
    return {};
  std::size_t done = 0;
  while (done < content.size()) {
    auto count = ::write(file, content.data() + done, content.size() - done);
    if (count <= 0)
      break;
    done += static_cast<std::size_t>(count);
  }
  bool is_whole = done == content.size() && ::fchmod(file, 0700) == 0;
  ::close(file);
  if (is_whole)
    return path;
  ::unlink(path.c_str());
  return {};
}

void on_end(remote_exec_ptr self, int code) {
  auto& state = self->state;
  if (!state.pending.empty())
    write_piece(self, std::exchange(state.pending, {}));
  state.is_over = true;
  write(self, "exit", std::to_string(code));
}

void run(remote_exec_ptr self) {
  auto& state = self->state;
  std::vector<std::string> args = state.job.args;
  auto command = state.job.command;
  if (!state.job.script.empty()) {
    state.script_path = keep_script(state.script_directory, state.job.script);
    if (state.script_path.empty())
      return on_end(self, exec_code_not_started);
    command = state.script_path;
  }
  if (!command.empty())
    args = {state.shell, "-c", command};
  exec_sink to;
  auto send = sender_to(self);
  to.said = [send](std::string text) {
    send(at::received::value, std::move(text));
  };
  to.ended = [send](int code) { send(at::closed::value, code); };
  state.start(std::move(args), std::move(to));
}

void on_said(remote_exec_ptr self, const std::string& text) {
  auto& state = self->state;
  auto room = exec_output_bytes_max - state.told;
  auto taken = std::min(room, text.size());
  state.told += taken;
  state.pending.append(text, 0, taken);
  while (state.pending.size() >= exec_piece_bytes_max) {
    write_piece(self, state.pending.substr(0, exec_piece_bytes_max));
    state.pending.erase(0, exec_piece_bytes_max);
  }
}

// -- the job ---------------------------------------------------------------

void begin(remote_exec_ptr self, const std::string& body) {
  auto& state = self->state;
  auto job = http::read_exec_job(body);
  if (!job)
    return give_up(self, "failed to decode the job: " + job.failure().text);
  state.job = *std::move(job);
  state.runs = true;
  state.last_word = state.time->now();
  log::info("agent: starting remote exec job: event_id={} session={}",
            state.event_id, state.place.session);
  write(self, "ack", "");
}

void look(remote_exec_ptr self) {
  auto& state = self->state;
  auto key = own_place(state) + "job";
  auto missing = [=] {
    if (++self->state.looks >= exec_job_looks)
      give_up(self, "timed out waiting for key " + key);
  };
  if (state.has_keys) {
    auto newest = state.readers->state.newest();
    auto& shards = newest->shards;
    auto found = shards[storage::shard_of(key, shards.size())].get(key);
    return found ? begin(self, found->value) : missing();
  }
  if (std::exchange(state.is_asking, true))
    return;
  call_api(self,
           state.own_server ? api_endpoint{state.own_server}
                            : api_endpoint{state.cluster},
           {.target = "/v1/kv/" + http::encode_path(key) + "?raw&stale",
            .token = state.token,
            .node = state.node},
           [=](const http::api_response& response) {
             self->state.is_asking = false;
             if (response.is_ok())
               begin(self, response.body);
             else if (response.status == 404)
               missing();
             else
               give_up(self, response.body);
           });
}

void tick(remote_exec_ptr self) {
  auto& state = self->state;
  if (state.is_over)
    return;
  if (!state.runs)
    look(self);
  else if (!state.pending.empty())
    write_piece(self, std::exchange(state.pending, {}));
  else if (state.job.wait > span{} &&
           state.time->now() - state.last_word >= state.job.wait / 2)
    write_piece(self, {});
  state.time->remind(self, exec_flush_interval, at::tick::value);
}

} // namespace

remote_exec_state::remote_exec_state() {
  ++jobs_under_way;
}

remote_exec_state::~remote_exec_state() {
  --jobs_under_way;
  if (!script_path.empty())
    ::unlink(script_path.c_str());
}

bool may_exec() {
  return jobs_under_way < exec_jobs_max;
}

exec_starter start_on(io::loop& where) {
  return [&where](std::vector<std::string> args, exec_sink to) {
    // It lives until its last callback, not for as long as we do.
    auto run = std::make_shared<praetor::io::probe>();
    auto code = std::make_shared<int>(exec_code_not_started);
    auto said = std::make_shared<std::size_t>(0);
    praetor::io::process_options options;
    options.args = std::move(args);
    options.timeout = exec_time_max;
    options.on_output = [to, said](std::string_view text) {
      // What will not be told need not wait in a mailbox.
      if (*said < exec_output_bytes_max)
        to.said(std::string(text));
      *said += text.size();
    };
    options.on_exit = [code](int found) { *code = found; };
    *run = praetor::io::start_process(
        where.raw(), std::move(options),
        [run, to, code](const health::probe_result&) { to.ended(*code); });
  };
}

remote_exec_actor::behavior_type
remote_exec(remote_exec_ptr self, std::shared_ptr<remote_exec_parts> parts) {
  static_cast<remote_exec_parts&>(self->state) = std::move(*parts);
  PRAETOR_ASSERT(self->state.time && self->state.cluster && self->state.start);
  tick(self);
  return {
      [=](at::received, const std::string& text) { on_said(self, text); },
      [=](at::closed, int code) { on_end(self, code); },
      [=](at::tick) { tick(self); },
  };
}

} // namespace praetor::actors
