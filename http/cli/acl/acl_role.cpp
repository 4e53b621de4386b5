// acl role create, read, update, delete and list.

#include "http/cli/acl/acl_grants.hpp"
#include "http/cli/commands.hpp"
#include "protocol/health/wording.hpp"

#include <boost/json.hpp>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

constexpr const char* role_id_help = "ID or unique ID prefix of the role.";

} // namespace

int acl_role_create(call& c) {
  acl_command acl(c, acl_roles);
  acl.allow_repetition("name");
  grants given;
  template_grants templates;
  std::string name;
  std::string description;
  given.declare(c.flags, false);
  templates.declare(c);
  c.flags.text("name", name, "Name of the role. Required.");
  c.flags.text("description", description, "Description of the role.");
  if (auto code = c.parse())
    return *code;
  if (name.empty())
    return c.misuse("Missing require '-name' flag");
  if (given.empty() && templates.empty())
    return c.refuse("Cannot create a role without specifying -policy-name, "
                    "-policy-id, -service-identity, -node-identity, "
                    "-templated-policy-file or -templated-policy at "
                    "least once");
  auto* api = c.connect();
  if (api == nullptr)
    return 1;
  json::object role{{"Name", name}, {"Description", description}};
  if (auto ok = add_grants(*api, given, {}, role); !ok)
    return c.refuse(ok.failure().text);
  if (auto ok = templates.apply(role); !ok)
    return c.refuse(ok.failure().text);
  return acl.create(*api, role);
}

int acl_role_read(call& c) {
  acl_command acl(c, acl_roles);
  std::string id;
  std::string name;
  c.flags.text("id", id, role_id_help);
  c.flags.text("name", name, "Name of the role.");
  auto api = c.begin([&] {
    return id.empty() && name.empty()
               ? "Must specify either the -id or -name parameters"
               : "";
  });
  if (!api)
    return api.exit_code();
  bool by_name = id.empty();
  auto which = by_name ? name : chosen_id(c, *api, acl_roles, id);
  return which ? acl.read(*api, *which, by_name) : 1;
}

int acl_role_update(call& c) {
  acl_command acl(c, acl_roles);
  grants given;
  template_grants templates{.is_update = true};
  std::string id;
  std::string name;
  std::string description;
  bool replaces = false;
  given.declare(c.flags, false);
  templates.declare(c);
  c.flags.text("id", id, role_id_help);
  c.flags.text("name", name, "New name of the role.");
  c.flags.text("description", description, "Description of the role.");
  c.flags.boolean("no-merge", replaces,
                  "Reset the fields that are not specified instead of keeping "
                  "their current values.");
  auto api = c.begin(required_flag(
      id, "Cannot update a role without specifying the -id parameter"));
  if (!api)
    return api.exit_code();
  auto whole = chosen_id(c, *api, acl_roles, id);
  if (!whole)
    return 1;
  auto old = acl.current(*api, *whole);
  if (!old)
    return c.refuse(old.failure().text);
  json::object role{{"ID", *whole}};
  if (!replaces)
    role = old->get_object();
  if (replaces || !name.empty())
    role["Name"] = name;
  if (replaces || c.flags.was_given("description"))
    role["Description"] = description;
  bool keeps = !replaces;
  if (auto ok = add_grants(*api, given, {keeps, keeps, keeps, keeps}, role);
      !ok)
    return c.refuse(ok.failure().text);
  if (auto ok = templates.apply(role); !ok)
    return c.refuse(ok.failure().text);
  return acl.update(*api, *whole, role);
}

int acl_role_delete(call& c) {
  std::string id;
  std::string name;
  c.flags.text("id", id, role_id_help);
  c.flags.text("name", name, "Name of the role.");
  return delete_record(c, acl_roles, "Must specify the -id or -name parameters",
                       id, name);
}

int acl_role_list(call& c) {
  return list_records(c, acl_roles);
}

} // namespace praetor::http::cli
