#include "http/records/remote_exec.hpp"

#include "http/json/read.hpp"
#include "http/records/decode_parts.hpp"

namespace praetor::http {

result<exec_place> read_exec_place(std::string_view payload) {
  exec_place out;
  auto fields = [&](json_field& f) {
    return f.string("Prefix", out.prefix) || f.string("Session", out.session);
  };
  auto ok = parts::read_struct(payload, "agent.remoteExecEvent",
                               "remoteExecEvent", fields, unknown::ignored);
  if (!ok)
    return ok.failure();
  if (out.prefix.empty() || out.session.empty())
    return fail(errc::bad_input,
                "the remote exec event has no prefix or no session");
  return out;
}

result<exec_job> read_exec_job(std::string_view body) {
  exec_job out;
  std::string script;
  status times;
  auto fields = [&](json_field& f) {
    if (f.is("Wait")) {
      times = read_duration(f.value(), out.wait);
      return true;
    }
    return f.string("Command", out.command) || f.strings("Args", out.args) ||
           f.string("Script", script);
  };
  auto ok = parts::read_struct(body, "agent.remoteExecSpec", "remoteExecSpec",
                               fields, unknown::ignored);
  if (!ok)
    return ok.failure();
  if (!times)
    return times.failure();
  auto decoded = decode_base64(script);
  if (!decoded)
    return decoded.failure();
  out.script = *std::move(decoded);
  if (out.command.empty() && out.args.empty() && out.script.empty())
    return fail(errc::bad_input,
                "the remote exec job has neither a command nor a script");
  return out;
}

} // namespace praetor::http
