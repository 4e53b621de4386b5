#include "http/cli/service_file.hpp"

#include "http/cli/text.hpp"
#include "http/client/settings.hpp"
#include "http/json/hcl.hpp"
#include "http/json/key_hints.hpp"
#include "http/json/members.hpp"
#include "http/message.hpp"
#include "http/records/definitions/definition_translator.hpp"
#include "protocol/base/strings.hpp"

#include <boost/json.hpp>

#include <algorithm>
#include <filesystem>
#include <ostream>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

namespace files = std::filesystem;

/// Formats the errors as Consul's multierror package does.
error definition_errors(const std::vector<std::string>& errors) {
  auto text = std::to_string(errors.size()) +
              (errors.size() == 1 ? " error" : " errors") + " occurred:";
  for (const auto& message : errors)
    text += "\n\t* " + message;
  return bad_input(text + "\n\n");
}

bool has_ending(const std::string& name, std::string_view ending) {
  return lower_case(name).ends_with(ending);
}

/// The object in JSON text; null counts as an empty one.
result<json::object> object_in(std::string_view text) {
  auto parsed = parse_json_document(text);
  if (!parsed)
    return parsed.failure();
  if (parsed->is_null())
    return json::object();
  if (!parsed->is_object())
    return bad_input("the top-level value must be a JSON object");
  return std::move(parsed->get_object());
}

json::object service_keys_of(const json::object& settings) {
  json::object found;
  for (const auto& member : settings)
    if (equals_ignoring_case(member.key(), "service") ||
        equals_ignoring_case(member.key(), "services"))
      found.insert(member);
  return found;
}

bool has_separate_checks(const json::object& settings) {
  return std::ranges::any_of(settings, [](const auto& member) {
    return (equals_ignoring_case(member.key(), "check") ||
            equals_ignoring_case(member.key(), "checks")) &&
           !member.value().is_null() && member.value() != json::array();
  });
}

result<std::vector<json::value>> read_service_file(const std::string& name,
                                                   const service_check& check) {
  auto text = client::read_text(name);
  if (!text)
    return fail(errc::io,
                "config: Open failed on " + name + ". " + text.failure().text);
  auto parsed = has_ending(name, ".hcl") ? parse_hcl(*text) : object_in(*text);
  auto found = parsed ? services_in(*parsed) : parsed.failure();
  if (found && check && has_separate_checks(*parsed))
    found = bad_input("this command registers only the checks inside a service "
                      "block, so move the check there");
  if (found && check)
    if (auto ok = check(service_keys_of(*parsed)); !ok)
      found = ok.failure();
  if (!found)
    return bad_input("failed to parse " + name + ": " + found.failure().text);
  return found;
}

/// The files of a folder by their names, or the path itself.
std::vector<std::string> files_at(const std::string& path) {
  std::error_code ignored;
  if (!files::is_directory(path, ignored))
    return {path};
  std::vector<std::string> out;
  for (const auto& one : files::directory_iterator(path, ignored))
    if (!one.is_directory(ignored))
      out.push_back(one.path().string());
  std::sort(out.begin(), out.end());
  return out;
}

/// A single check counts as the last of the list: so it is numbered, where it
/// has no id.
json::value with_one_list_of_checks(json::value service) {
  auto* members = service.if_object();
  auto* one = members ? members->if_contains("Check") : nullptr;
  if (!one)
    return service;
  auto check = std::move(*one);
  members->erase("Check");
  auto& all = (*members)["Checks"];
  if (!all.is_array())
    all = json::array();
  if (!check.is_null())
    all.get_array().push_back(std::move(check));
  return service;
}

} // namespace

result<std::vector<json::value>> services_in(const json::object& settings) {
  definition_translator translator;
  std::vector<json::value> out;
  bool has_others = false;
  std::string hint;
  for (const auto& member : settings) {
    // Configuration files are read without regard to letter case.
    std::string_view name = member.key();
    if (equals_ignoring_case(name, "service")) {
      out.push_back(with_one_list_of_checks(
          translator.service(member.value(), "service")));
    } else if (equals_ignoring_case(name, "services")) {
      auto all = translator.services(member.value(), "services");
      for (const auto& one : items_of(all))
        out.push_back(with_one_list_of_checks(one));
    } else {
      if (hint.empty())
        hint = invisible_character_hint(name);
      has_others = has_others || !(equals_ignoring_case(name, "check") ||
                                   equals_ignoring_case(name, "checks"));
    }
  }
  if (!translator.errors().empty())
    return definition_errors(translator.errors());
  if (out.empty() && has_others)
    return bad_input("no service is defined: use the key \"service\" for one "
                     "service or \"services\" for a list" +
                     hint);
  std::erase_if(out, [](const json::value& one) { return one.is_null(); });
  return out;
}

result<std::vector<json::value>>
read_service_files(const std::vector<std::string>& paths, std::ostream& notes,
                   const service_check& check) {
  std::vector<json::value> all;
  for (const auto& path : paths)
    for (const auto& file : files_at(path)) {
      if (!has_ending(file, ".json") && !has_ending(file, ".hcl")) {
        std::error_code ignored;
        if (!files::exists(file, ignored))
          return read_service_file(file, check); // says that it is not there
        if (file == path)
          return fail(errc::unsupported,
                      "config: unknown format of " + file +
                          ": the file extension must be .hcl or .json");
        notes << "skipping file " << file
              << ", extension must be .hcl or .json\n";
        continue;
      }
      auto found = read_service_file(file, check);
      if (!found)
        return found;
      all.insert(all.end(), found->begin(), found->end());
    }
  return all;
}

} // namespace praetor::http::cli
