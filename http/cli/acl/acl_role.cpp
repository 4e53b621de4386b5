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
  presentation how;
  grants given;
  template_grants templates;
  std::string name;
  std::string description;
  how.declare(c.flags);
  given.declare(c.flags, false);
  templates.declare(c.flags);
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
  auto made = write_record(*api, acl_roles, acl_roles.path, role);
  if (!made)
    return c.refuse("Failed to create new role: " + made.failure().text);
  return show_record(c, acl_roles, how, *made);
}

int acl_role_read(call& c) {
  presentation how;
  std::string id;
  std::string name;
  how.declare(c.flags);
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
  if (!which)
    return 1;
  auto role = find_record(*api, acl_roles,
                          acl_roles.path + (by_name ? "/name/" : "/") + *which);
  if (!role)
    return c.refuse("Error reading role " + health::quote(*which) + ": " +
                    role.failure().text);
  if (role->is_null())
    return c.refuse(std::string("Role not found with ") +
                    (by_name ? "name " : "ID ") + health::quote(*which));
  return show_record(c, acl_roles, how, *role);
}

int acl_role_update(call& c) {
  presentation how;
  grants given;
  template_grants templates{.is_update = true};
  std::string id;
  std::string name;
  std::string description;
  bool replaces = false;
  how.declare(c.flags);
  given.declare(c.flags, false);
  templates.declare(c.flags);
  c.flags.text("id", id, role_id_help);
  c.flags.text("name", name, "New name of the role.");
  c.flags.text("description", description, "Description of the role.");
  c.flags.boolean("no-merge", replaces,
                  "Reset the fields that are not specified instead of keeping "
                  "their current values.");
  auto api = c.begin([&] {
    return id.empty() ? "Cannot update a role without specifying the -id "
                        "parameter"
                      : "";
  });
  if (!api)
    return api.exit_code();
  auto whole = chosen_id(c, *api, acl_roles, id);
  if (!whole)
    return 1;
  auto path = acl_roles.path + "/" + *whole;
  auto old = find_record(*api, acl_roles, path);
  if (!old)
    return c.refuse("Error when retrieving current role: " +
                    old.failure().text);
  if (old->is_null())
    return c.refuse("Role not found with ID " + health::quote(*whole));
  json::object role{{"ID", *whole}};
  if (!replaces)
    role = old->get_object();
  if (replaces || !name.empty())
    role["Name"] = name;
  if (replaces || !description.empty())
    role["Description"] = description;
  bool keeps = !replaces;
  if (auto ok = add_grants(*api, given, {keeps, keeps, keeps, keeps}, role);
      !ok)
    return c.refuse(ok.failure().text);
  if (auto ok = templates.apply(role); !ok)
    return c.refuse(ok.failure().text);
  auto made = write_record(*api, acl_roles, path, role);
  if (!made)
    return c.refuse("Error updating role " + health::quote(*whole) + ": " +
                    made.failure().text);
  return show_record(c, acl_roles, how, *made);
}

int acl_role_delete(call& c) {
  std::string id;
  std::string name;
  c.flags.text("id", id, role_id_help);
  c.flags.text("name", name, "Name of the role.");
  auto api = c.begin([&] {
    return id.empty() && name.empty()
               ? "Must specify the -id or -name parameters"
               : "";
  });
  if (!api)
    return api.exit_code();
  auto whole = chosen_id(c, *api, acl_roles, id, name);
  if (!whole)
    return 1;
  return delete_record(c, *api, acl_roles, *whole);
}

int acl_role_list(call& c) {
  return list_records(c, acl_roles);
}

} // namespace praetor::http::cli
