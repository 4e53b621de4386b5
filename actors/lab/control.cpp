#include "actors/lab/control.hpp"

#include "actors/config/node_settings.hpp"
#include "http/json/write.hpp"
#include "http/routes/origins.hpp"
#include "protocol/base/duration.hpp"

namespace praetor::actors::lab {
namespace {

constexpr std::string_view node_path = "/v1/lab/address/";

bool takes_time(const sim::step& one) {
  return std::holds_alternative<sim::wait_step>(one.what) ||
         std::holds_alternative<sim::wait_leader_step>(one.what) ||
         std::holds_alternative<sim::client_step>(one.what) ||
         std::holds_alternative<sim::expect_step>(one.what);
}

std::string line_of(const sim::passage& one) {
  auto details = one.content ? sim::describe_message(*one.content) : "";
  auto takes = one.arrives.value_or(one.sent) - one.sent;
  return sim::seconds_text(one.sent) + " " + layout::name_of(one.from) +
         " -> " + layout::name_of(one.to) + " " +
         std::string(sim::plural_of(one.kind)) +
         (details.empty() ? "" : " " + details) +
         (one.arrives ? ": takes " + format_duration(takes - takes % span(1000))
                      : ": lost") +
         "\n";
}

} // namespace

struct control::client {
  client(io::loop& on, int socket, const http::limits& bounds)
      : socket(std::make_shared<plain_socket>(on, socket)), connection(bounds) {
  }

  void flush() {
    socket->write(connection.take_output());
    socket->set_reading(connection.wants_read());
    if (connection.closing())
      socket->shut_down();
  }

  std::shared_ptr<plain_socket> socket;
  http::connection connection;
  std::vector<sim::message_filter> watched; // any of them
};

control::control(cluster& of, const layout& plan)
    : cluster_(of), plan_(plan), names_{plan.size()}, player_(of.bed()) {
  bounds_.body_bytes = sim::script_bytes_max;
}

void control::serve(int socket) {
  auto one = std::make_shared<client>(cluster_.pace().loop(), socket, bounds_);
  one->socket->begin(
      [this, one](std::string_view bytes) {
        one->connection.receive(bytes);
        pump(one);
      },
      [] {});
}

void control::pump(const client_ptr& from) {
  auto asked = from->connection.next();
  from->flush();
  // Nothing touches the cluster in the middle of a look at the sockets.
  if (asked)
    cluster_.bed().time().after(
        {}, [this, from, asked = *std::move(asked)] { route(from, asked); });
}

void control::answer(const client_ptr& to, int status, std::string body,
                     const char* type) {
  to->connection.respond(
      {status,
       {{"Content-Type", type}},
       std::make_shared<const std::string>(std::move(body))});
  pump(to);
}

void control::route(const client_ptr& from, const http::request& asked) {
  bool reads = asked.verb == http::method::get;
  if (auto refused = http::refuse_other_site(asked, {}))
    return answer(from, refused->status, *refused->body);
  if (asked.body_too_large)
    return answer(from, 413,
                  "the scenario is too large: the limit is " +
                      std::to_string(sim::script_bytes_max) + " bytes");
  if (asked.path == "/v1/lab/steps" && asked.verb == http::method::post)
    return take_story(from, asked.body);
  if (asked.path == "/v1/lab/nodes" && reads)
    return answer(from, 200, describe_nodes(), "application/json");
  if (asked.path == "/v1/lab/messages" && reads)
    return begin_watch(from, asked);
  if (asked.path.starts_with(node_path) && reads)
    return tell_address(from, asked.path.substr(node_path.size()));
  answer(from, 404,
         "unknown endpoint: the lab API has POST /v1/lab/steps, GET "
         "/v1/lab/nodes, GET /v1/lab/address/NODE and GET /v1/lab/messages");
}

// -- stories ------------------------------------------------------------------

std::string control::play(const std::vector<sim::step>& story) {
  for (auto& one : story)
    if (auto why = player_.perform(one); !why.empty())
      return why;
  return {};
}

void control::take_story(const client_ptr& from, std::string_view text) {
  auto story = sim::parse_script(text, names_);
  if (!story)
    return answer(from, 400, story.failure().text);
  if (!story->empty() && is_setup(story->front().what))
    return answer(from, 400,
                  "\"" + story->front().text +
                      "\" is a setup step and cannot change a running lab; run "
                      "the scenario with praetor lab -script");
  bool is_long = std::ranges::any_of(*story, takes_time);
  auto work = [this, from, steps = *std::move(story)] {
    auto why = play(steps);
    answer(from, why.empty() ? 200 : 409, why);
  };
  if (!is_long)
    return work();
  if (waiting_.size() >= waiting_stories_max)
    return answer(
        from, 429,
        std::to_string(waiting_stories_max) +
            " scenarios are already queued, which is the limit; retry later");
  waiting_.push_back(std::move(work));
}

void control::play_waiting() {
  while (!waiting_.empty()) {
    auto next = std::move(waiting_.front());
    waiting_.pop_front();
    next();
  }
}

// -- nodes --------------------------------------------------------------------

std::string control::describe_nodes() {
  std::string body;
  http::json_writer json(body, false);
  json.begin_array();
  for (std::size_t i = 0; i < plan_.size(); ++i) {
    auto seen = cluster_.bed().look_at(i);
    json.begin_object();
    json.field("Name", layout::name_of(i));
    json.field("HTTP", host_and_port(plan_.host_of(i), http_port));
    json.field("DNS", host_and_port(plan_.host_of(i), dns_port));
    json.field("State", !seen.is_up      ? "down"
                        : seen.is_paused ? "paused"
                                         : "up");
    json.field("Role", i >= plan_.servers ? "client"
                       : seen.leads       ? "leader"
                                          : "server");
    json.field("Term", seen.in_term);
    json.field("Applied", seen.applied);
    json.end_object();
  }
  json.end_array();
  return body;
}

void control::tell_address(const client_ptr& to, const std::string& node) {
  auto found = player_.find(node);
  if (!found)
    return answer(to, 404, sim::no_such_node(node));
  answer(to, 200, host_and_port(plan_.host_of(*found), http_port));
}

// -- messages -----------------------------------------------------------------

void control::begin_watch(const client_ptr& from, const http::request& asked) {
  sim::message_filter wanted;
  for (auto [name, to] :
       {std::pair("from", &wanted.from), std::pair("to", &wanted.to)}) {
    std::string node(asked.query_value(name));
    if (!node.empty() && !(*to = player_.find(node)))
      return answer(from, 400, sim::no_such_node(node));
  }
  std::vector<sim::message_filter> all;
  for (auto& [name, value] : asked.query) {
    if (name != "kind")
      continue;
    if (!(wanted.kind = sim::traffic_named(value)))
      return answer(from, 400,
                    "unknown message kind: expected " + sim::all_traffic());
    all.push_back(wanted);
  }
  from->watched = all.empty() ? std::vector{wanted} : all;
  http::response head{200, {{"Content-Type", "text/plain; charset=utf-8"}}};
  head.chunked_stream = true;
  from->connection.respond(std::move(head));
  from->flush();
  watchers_.push_back(from);
  cluster_.bed().net().on_message = [this](auto& one) { on_message(one); };
}

void control::on_message(const sim::passage& one) {
  std::erase_if(watchers_, [](auto& who) { return who->socket->is_closed(); });
  for (auto& who : watchers_)
    if (std::ranges::any_of(who->watched, [&](auto& filter) {
          return filter.matches(one.from, one.to, one.kind);
        })) {
      who->connection.stream(line_of(one));
      who->flush();
    }
}

} // namespace praetor::actors::lab
