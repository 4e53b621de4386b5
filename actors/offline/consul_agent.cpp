// What a Consul agent has kept of the services and checks that it got over its
// API: a JSON object in a file for each, named by a hash of its id.

#include "actors/config/host_node_id.hpp"
#include "actors/offline/consul_folder.hpp"
#include "http/json/members.hpp"
#include "http/records/decode.hpp"
#include "protocol/base/uuid.hpp"
#include "storage/disk/posix_disk.hpp"

#include <boost/json.hpp>

#include <filesystem>

namespace praetor::actors {
namespace {

namespace json = boost::json;

constexpr std::size_t file_bytes_max = std::size_t{32} << 20;

// Empty when it is none.
json::object object_in(const json::object& from, const char* name) {
  auto* found = from.if_contains(name);
  auto* object = found ? found->if_object() : nullptr;
  return object ? *object : json::object();
}

// The record of the catalogue, as the API takes it.
result<model::service_definition> read_service(const json::object& kept) {
  auto service = object_in(kept, "Service");
  if (auto* name = service.if_contains("Service")) {
    json::value copy = *name;
    service.erase("Service");
    service["Name"] = std::move(copy);
  }
  for (auto* name : {"CreateIndex", "ModifyIndex", "EnterpriseMeta"})
    service.erase(name);
  auto made = http::read_agent_service(json::serialize(service));
  if (!made)
    return made.failure();
  made->token = http::text_at(kept, "Token");
  if (made->service.id.empty())
    return fail(errc::corrupt, "the service has no ID");
  return made;
}

result<model::kept_check> read_check(const json::object& kept) {
  auto record = object_in(kept, "Check");
  auto definition = object_in(kept, "ChkType");
  // The record has the one, and the others are for agents that relay checks.
  for (auto* name : {"CheckID", "ProxyHTTP", "ProxyGRPC"})
    definition.erase(name);
  auto made = http::read_agent_check(json::serialize(definition));
  if (!made)
    return made.failure();
  model::kept_check out;
  out.definition = *std::move(made);
  out.definition.id = http::text_at(record, "CheckID");
  out.definition.name = http::text_at(record, "Name");
  out.definition.notes = http::text_at(record, "Notes");
  out.definition.service_id = http::text_at(record, "ServiceID");
  out.definition.token = http::text_at(kept, "Token");
  out.type = http::text_at(record, "Type");
  out.status = http::text_at(record, "Status");
  out.output = http::text_at(record, "Output");
  if (out.definition.id.empty())
    return fail(errc::corrupt, "the check has no CheckID");
  return out;
}

template <class T, class Read>
status read_each(const std::string& folder, Read read, std::vector<T>& into,
                 std::vector<std::string>& damaged) {
  std::error_code ignored;
  if (!std::filesystem::exists(folder, ignored))
    return {};
  storage::posix_disk disk;
  auto names = disk.list(folder);
  if (!names)
    return names.failure();
  for (auto& name : *names) {
    auto path = folder + "/" + name;
    auto text = disk.read_all(path, file_bytes_max);
    if (!text)
      return text.failure();
    json::error_code failed;
    auto value = json::parse(*text, failed);
    auto* object = value.if_object();
    result<T> one =
        failed || !object
            ? result<T>(fail(errc::corrupt, "the file is not a JSON object"))
            : read(*object);
    if (one)
      into.push_back(*std::move(one));
    else
      damaged.push_back(path + ": " + one.failure().text);
  }
  return {};
}

} // namespace

result<consul_agent> read_consul_agent(const std::string& folder) {
  consul_agent out;
  auto id = read_node_id(folder);
  if (!id && id.failure().code != errc::not_found)
    return id.failure();
  if (id)
    out.node_id = *id;
  if (auto ok = read_each(folder + "/services", read_service, out.services,
                          out.damaged);
      !ok)
    return ok.failure();
  if (auto ok =
          read_each(folder + "/checks", read_check, out.checks, out.damaged);
      !ok)
    return ok.failure();
  return out;
}

} // namespace praetor::actors
