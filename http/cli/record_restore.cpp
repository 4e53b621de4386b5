// acl policy restore, acl role restore and config restore.

#include "http/cli/commands.hpp"
#include "http/cli/kv/line_diff.hpp"
#include "http/cli/text.hpp"
#include "http/client/json.hpp"

namespace praetor::http::cli {
namespace {

// Rules follow as plain text, so that they are compared line by line.
std::string comparable_record(boost::json::value record) {
  if (!record.is_object())
    return {};
  auto rules = text_of(record, "Rules");
  for (const auto* field : {"CreateIndex", "ModifyIndex", "Hash"})
    record.get_object().stable_erase(field);
  if (member_of(record, "Rules").is_string())
    record.get_object().stable_erase("Rules");
  if (!rules.empty() && !rules.ends_with('\n'))
    rules += '\n';
  return indented(record, "  ") + "\n" + rules;
}

int print_record_restore(call& c, const std::string& subject, std::uint64_t at,
                         const boost::json::value& response) {
  c.report(response);
  for (const auto& warning : strings_of(member_of(response, "Warnings")))
    c.warn(printable(warning));
  const auto action = text_of(response, "Action");
  if (action == "none")
    return c.say("Nothing differs from index " + std::to_string(at));
  const auto previous = std::to_string(number_of(response, "PreviousIndex"));
  const auto changes =
      subject + "\n" +
      line_diff(comparable_record(member_of(response, "Before")),
                comparable_record(member_of(response, "After")));
  const bool deletes = action == "delete";
  if (truth_of(response, "DryRun"))
    return c.say((deletes ? "Would delete " : "Would restore ") + changes +
                 "Dry run: nothing was changed. To apply these changes, use "
                 "-cas -modify-index=" +
                 previous + " in place of -dry-run");
  return c.say((deletes ? "Deleted " : "Restored ") + changes +
               "Success! To undo this, restore with -at=" + previous);
}

int run_record_restore(call& c, const std::string& kind) {
  const bool is_entry = kind == "config";
  std::string name;
  std::string id;
  std::string entry_kind;
  std::uint64_t at = 0;
  std::uint64_t unchanged_since = 0;
  bool has_condition = false;
  bool is_dry_run = false;
  c.flags.text("name", name, "Name of the record, now or at the index.");
  if (is_entry)
    c.flags.text("kind", entry_kind, "Kind of the config entry. Required.");
  else
    c.flags.text("id", id, "Full ID of the record, in place of -name.");
  c.flags.number("at", at,
                 "Raft index to restore to, as shown by changes. Required.");
  c.flags.boolean("dry-run", is_dry_run,
                  "Print the differences, and change nothing.");
  c.flags.boolean("cas", has_condition,
                  "Fail if the record has changed after -modify-index.");
  c.flags.number("modify-index", unchanged_since,
                 "The index that -dry-run has printed.");
  auto api = c.begin([&]() -> std::string {
    if (name.empty() == id.empty() || (is_entry && entry_kind.empty()))
      return is_entry ? "Must specify -kind and -name"
                      : "Must specify either -name or -id";
    if (at == 0)
      return "Must specify -at, an index from: praetor changes -kind=" + kind;
    if (has_condition != (unchanged_since != 0))
      return "Must specify -cas and -modify-index together";
    return {};
  });
  if (!api)
    return api.exit_code();
  const auto record = is_entry ? entry_kind + "/" + name : name + id;
  auto request = api->write("PUT", "/v1/record-restore/" + kind + "/" + record);
  request.query.emplace_back("at", std::to_string(at));
  request.add_if(has_condition, "cas", std::to_string(unchanged_since));
  request.add_if(is_dry_run, "dry-run");
  auto response = api->call(request);
  const auto subject =
      (is_entry ? "config entry" : kind) + " " + printable(record);
  auto restored = response && response->status == 404
                      ? fail(errc::unsupported,
                             "the agent is Consul, which keeps no history")
                      : client::json_or_explanation(response);
  return restored ? print_record_restore(c, subject, at, *restored)
                  : c.refuse("Failed to restore " + subject, restored);
}

} // namespace

int acl_policy_restore(call& c) {
  return run_record_restore(c, "policy");
}

int acl_role_restore(call& c) {
  return run_record_restore(c, "role");
}

int config_restore(call& c) {
  return run_record_restore(c, "config");
}

} // namespace praetor::http::cli
