#include "protocol/health/systemd.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/health/wording.hpp"

#include <algorithm>

namespace praetor::health {
namespace {

using namespace model::check_status;

std::string service(std::string_view unit) {
  return "Service " + quote(unit);
}

// The value of the line "name=value"; empty if there is none.
std::string_view property(std::string_view lines, std::string_view name) {
  while (!lines.empty()) {
    auto end = std::min(lines.find('\n'), lines.size());
    auto line = lines.substr(0, end);
    lines.remove_prefix(std::min(end + 1, lines.size()));
    if (line.size() > name.size() && line.starts_with(name) &&
        line[name.size()] == '=')
      return line.substr(name.size() + 1);
  }
  return {};
}

// The characters of unit names (systemd.unit(5)): letters, digits, ":-_.\" and
// "@" for instances.
bool is_unit_letter(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
         (c >= '0' && c <= '9') ||
         std::string_view(":-_.\\@").find(c) != std::string_view::npos;
}

} // namespace

status check_unit_name(std::string_view unit) {
  if (unit.size() > unit_name_bytes_max)
    return fail(errc::bad_input, "the systemd unit name has " +
                                     std::to_string(unit.size()) +
                                     " bytes; the limit is " +
                                     std::to_string(unit_name_bytes_max));
  if (unit.empty() || !std::all_of(unit.begin(), unit.end(), is_unit_letter))
    return fail(errc::bad_input,
                quote(unit) + " is not a valid systemd unit name");
  return {};
}

std::vector<std::string> systemd_question(const std::string& unit) {
  PRAETOR_ASSERT(check_unit_name(unit));
  return {"systemctl",  "show",
          "--no-pager", "--property=LoadState,ActiveState,SubState",
          "--",         unit};
}

probe_result systemd_answer(std::string_view unit, std::string_view output) {
  auto loaded = property(output, "LoadState");
  auto active = property(output, "ActiveState");
  auto sub = property(output, "SubState");
  if (active.empty())
    return {critical, systemd_failure(unit, output)};
  if (active == "active")
    return {passing, service(unit) + " is healthy"};
  if (loaded == "not-found")
    return {critical, service(unit) + " is unknown to systemd"};
  bool changes = active == "activating" || active == "deactivating" ||
                 active == "reloading";
  auto text = service(unit) + " is " + std::string(active);
  if (!sub.empty() && sub != active)
    text += " (" + std::string(sub) + ")";
  return {changes ? warning : critical, text};
}

std::string systemd_failure(std::string_view unit, std::string_view output) {
  while (output.ends_with('\n'))
    output.remove_suffix(1);
  return service(unit) + " could not be checked: failed to query systemd: " +
         std::string(output);
}

} // namespace praetor::health
