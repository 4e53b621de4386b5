#include "http/json/field_reader.hpp"
#include "http/records/decode_parts.hpp"
#include "protocol/model/record_fields.hpp"

namespace praetor::http {
namespace {

namespace bj = boost::json;

// A lock delay below this many nanoseconds was meant in seconds.
constexpr std::int64_t lock_delay_threshold = 1000;

status read_lock_delay(const bj::value& value, span& out) {
  out = {}; // also for what is neither text nor a number
  if (auto ok = read_duration(value, out); !ok)
    return ok;
  if (out.count() >= lock_delay_threshold)
    return {};
  // Negative delays overflow here; unsigned numbers may.
  auto wide = static_cast<std::uint64_t>(out.count()) * 1'000'000'000u;
  out = span{static_cast<std::int64_t>(wide)};
  return {};
}

bool service_checks(json_field& f, std::vector<std::string>& out) {
  if (!f.is("ServiceChecks"))
    return false;
  out.clear();
  auto place = f.inner("ServiceCheck");
  return f.list("ServiceChecks", "[]structs.ServiceCheck",
                [&](const bj::value& one) {
                  auto& id = out.emplace_back();
                  if (!one.is_object() && !one.is_null())
                    f.mismatch(one, "structs.ServiceCheck");
                  read_object(one, place, f.errors(), unknown::ignored,
                              [&](json_field& g) {
                                return g.string("ID", id) ||
                                       parts::default_namespace(g) ||
                                       parts::default_partition(g);
                              });
                });
}

struct session_reader : field_reader<session_reader> {
  std::string& behavior;
  const bj::value*& lock_delay;

  using field_reader::read;

  bool read(std::string_view name, std::vector<std::string>& x) {
    return f.strings(name, x, name == "Checks" ? "types.CheckID" : "string");
  }
  bool read(std::string_view name, model::nanosecond_count<span>&) {
    return f.later(name, lock_delay);
  }
  bool read(std::string_view name, model::session_behavior&) {
    return f.string(name, behavior, "structs.SessionBehavior");
  }
  bool read(std::string_view, model::check_links<std::vector<std::string>>& x) {
    return service_checks(f, x.ids);
  }
};

} // namespace

result<session_request> read_session(std::string_view body) {
  session_request out;
  auto& session = out.session;
  session.node_checks = {"serfHealth"};
  if (body.empty())
    return out;
  const bj::value* lock_delay = nullptr;
  bool checks_given = false;
  auto ok = parts::read_body(
      body, "structs.Session",
      [&](const bj::value& value, decode_errors& errors) {
        read_object(value, {}, errors, unknown::ignored, [&](json_field& f) {
          if (f.is("PeerName") && !f.empty("PeerName"))
            errors.end("Invalid field: \"PeerName\" - A session cannot be "
                       "created in a peer");
          checks_given = checks_given || f.is("Checks");
          out.names_node =
              out.names_node || (f.is("Node") && !f.value().is_null());
          return session_reader{{f}, out.behavior, lock_delay}.matches(
                     session) ||
                 f.boolean("ExactTTL", out.ends_exactly) ||
                 parts::default_namespace(f) || parts::default_partition(f);
        });
        if (!lock_delay || errors.failed())
          return;
        if (auto parsed = read_lock_delay(*lock_delay, session.lock_delay);
            !parsed)
          errors.end(parsed.failure().text);
      });
  if (!ok)
    return ok.failure();
  // The older list, if empty, asks for no checks at all. It is forgotten where
  // it adds nothing to the default, or the newer one asks for none.
  if (checks_given && session.hidden_checks.empty())
    session.node_checks.clear();
  if (session.node_checks.empty() ||
      session.hidden_checks == std::vector<std::string>{"serfHealth"})
    session.hidden_checks.clear();
  session.created = session.modified = 0;
  return out;
}

} // namespace praetor::http
