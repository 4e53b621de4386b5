#include "http/records/acl/explanation.hpp"

#include "http/json/write.hpp"
#include "http/replies.hpp"
#include "protocol/model/acl/denial.hpp"

namespace praetor::http {
namespace {

// A word for programs and a sentence for people.
std::pair<std::string, std::string>
decision_cause(const explained_access& report) {
  if (!report.token_error.empty())
    return {"invalid-token", report.token_error};
  if (!report.explanation.invalid.empty())
    return {"invalid-policy",
            "A token with an invalid policy is denied everything."};
  if (!report.explanation.deciding.empty())
    return {"rule",
            report.explanation.is_allowed
                ? "A rule grants this access."
                : "The rule that takes precedence does not grant this access."};
  if (report.allows_by_default && !report.explanation.is_allowed)
    return {
        "default-policy",
        "No rule matches, and the default policy never grants access to ACLs."};
  return {"default-policy",
          std::string("No rule matches, so the default policy applies: ") +
              (report.allows_by_default ? "allow." : "deny.")};
}

void write_explained_rules(json_writer& json, const char* list,
                           const char* text_field,
                           const std::vector<model::explained_rule>& rules) {
  json.key_text(list);
  json.begin_array();
  for (const auto& [source, text] : rules) {
    json.begin_object();
    json.key_text(text_field);
    json.string(text);
    json.field("Kind", source.kind);
    json.field("Name", source.name);
    if (!source.id.empty())
      json.field("ID", source.id);
    if (!source.role.empty())
      json.field("Role", source.role);
    json.end_object();
  }
  json.end_array();
}

} // namespace

model::access_question question_of(const acl::authorization& request) {
  model::access_question question{.name = request.segment,
                                  .wanted = model::access::unset};
  if (auto what = model::resource_named(request.resource))
    question.what = *what;
  auto level = model::fold(request.access);
  question.is_tree = level == "write-prefix";
  if (level == "read")
    question.wanted = model::access::read;
  else if (level == "list")
    question.wanted = model::access::list;
  else if (level == "write" || question.is_tree)
    question.wanted = model::access::write;
  return question;
}

rendered_ptr render_explanation(const explained_access& report, bool pretty) {
  const auto& found = report.explanation;
  auto [cause, reason] = decision_cause(report);
  std::string body;
  json_writer json(body, pretty);
  json.begin_object();
  json.field("AccessorID", report.accessor);
  json.field("Datacenter", report.datacenter);
  json.field("Resource", report.question.resource);
  json.field("Segment", report.question.segment);
  json.field("Access", report.question.access);
  json.field("Allow", found.is_allowed);
  json.field("DecidedBy", cause);
  json.field("Reason", reason);
  write_explained_rules(json, "Rules", "Rule", found.deciding);
  write_explained_rules(json, "Overridden", "Rule", found.overridden);
  write_explained_rules(json, "Invalid", "Error", found.invalid);
  json.end_object();
  return json_reply(std::move(body), pretty);
}

} // namespace praetor::http
