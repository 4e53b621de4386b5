#include "actors/transport/reply_parts.hpp"

#include "actors/base/client_memory.hpp"
#include "actors/runtime/caf/ask.hpp"

#include <algorithm>
#include <charconv>

namespace praetor::actors {
namespace {

// Its value names the rest.
constexpr const char* rest_header = "X-Praetor-Rest";

// No route: clients cannot ask for it.
constexpr std::string_view rest_target = "rest:";

std::string take_rest(remote_reply& of) {
  auto found = std::find_if(of.headers.begin(), of.headers.end(),
                            [](auto& one) { return one.name == rest_header; });
  if (found == of.headers.end())
    return {};
  auto id = found->value;
  of.headers.erase(found);
  return id;
}

struct fetch {
  rpc_server_actor from;
  remote_reply whole;
  std::function<void(const remote_reply&)> done;
  client_id client;
  // An eviction takes effect when the next part arrives.
  memory_charge charge{client_memory(), memory_use::request, [] {}};
};

void lose(fetch& job, std::string why) {
  remote_reply lost;
  lost.failure = fail(errc::unavailable, std::move(why));
  job.done(lost);
}

void fetch_next(caf::scheduled_actor* self, const std::shared_ptr<fetch>& job,
                const std::string& id) {
  if (!job->charge.update({job->client, job->whole.body.size()}))
    return lose(*job, client_memory_text);
  remote_request next;
  next.method = "GET";
  next.target = std::string(rest_target) + id;
  request(self, job->from, at::call::value, std::move(next))
      .then(
          [=](const remote_reply& given) {
            if (given.failure.code != errc::ok || given.status != 200)
              return lose(*job,
                          "failed to fetch the rest of a large response: the "
                          "server has discarded it; retry the request");
            job->whole.body += given.body;
            auto part = given;
            if (auto more = take_rest(part); !more.empty())
              return fetch_next(self, job, more);
            job->charge = {};
            job->done(job->whole);
          },
          [=](caf::error&) {
            lose(*job, "the connection to the server was lost while receiving "
                       "a large response");
          });
}

} // namespace

remote_reply reply_rests::part_of(std::uint64_t id, remote_reply head,
                                  instant now) {
  auto found = kept_.find(id);
  PRAETOR_ASSERT(found != kept_.end());
  auto& one = found->second;
  head.body = one.body->substr(one.sent, body_part_bytes);
  one.sent += head.body.size();
  one.until = now + rest_kept_for;
  if (one.sent == one.body->size())
    kept_.erase(found);
  else
    head.headers.push_back({rest_header, std::to_string(id)});
  return head;
}

remote_reply reply_rests::begin(remote_reply head, body_ptr body, instant now) {
  PRAETOR_ASSERT(body != nullptr);
  // Nobody is to guess what others are sent.
  auto id = chance_.next();
  while (kept_.contains(id))
    id = chance_.next();
  kept_.emplace(id, rest{std::move(body), 0, {}});
  return part_of(id, std::move(head), now);
}

std::optional<remote_reply> reply_rests::next(const remote_request& asked,
                                              instant now) {
  std::string_view target = asked.target;
  if (!target.starts_with(rest_target))
    return std::nullopt;
  target.remove_prefix(rest_target.size());
  std::uint64_t id = 0;
  auto* end = target.data() + target.size();
  auto read = std::from_chars(target.data(), end, id);
  remote_reply head;
  if (read.ptr != end || !kept_.contains(id)) {
    head.status = 404;
    return head;
  }
  head.status = 200;
  return part_of(id, std::move(head), now);
}

bool reply_rests::expire(instant now) {
  std::erase_if(kept_, [&](auto& one) { return one.second.until <= now; });
  return !kept_.empty();
}

bool is_partial(const remote_reply& reply) {
  return std::ranges::count(reply.headers, std::string_view(rest_header),
                            &http::header::name) > 0;
}

void complete_reply(caf::scheduled_actor* self, const rpc_server_actor& from,
                    const remote_request& request, const remote_reply& given,
                    std::function<void(const remote_reply&)> done) {
  // Most replies are whole, and are not copied.
  if (!is_partial(given))
    return done(given);
  auto job = std::make_shared<fetch>(
      fetch{from, given, std::move(done), claimed_client(request)});
  auto id = take_rest(job->whole);
  fetch_next(self, job, id);
}

} // namespace praetor::actors
