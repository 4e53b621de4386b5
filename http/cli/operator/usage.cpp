// operator usage instances: counts services, their instances and nodes.

#include "http/cli/commands.hpp"
#include "http/cli/text.hpp"

#include <boost/json.hpp>

#include <ostream>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

using usage_by_datacenter = std::map<std::string, json::value>;

constexpr std::size_t usage_column_gap = 6; // as Consul

result<usage_by_datacenter> fetch_usage(const client::client& api,
                                        bool all_datacenters) {
  result<json::value> datacenters =
      json::value(json::array(1, json::value(api.how().datacenter)));
  if (all_datacenters)
    datacenters = fetch(api, api.read("/v1/catalog/datacenters"));
  if (!datacenters)
    return datacenters.failure();
  usage_by_datacenter usage;
  for (const auto& datacenter : items_of(*datacenters)) {
    auto settings = api.how();
    if (datacenter.is_string())
      settings.datacenter = datacenter.get_string();
    client::client remote(settings);
    auto response = fetch(remote, remote.read("/v1/operator/usage"));
    if (!response)
      return response.failure();
    for (const auto& entry : fields_of(member_of(*response, "Usage")))
      usage.emplace(entry.key(), entry.value());
  }
  return usage;
}

std::string usage_total(const usage_by_datacenter& usage, const char* field) {
  std::uint64_t total = 0;
  for (const auto& [datacenter, counts] : usage)
    total += number_of(counts, field);
  return std::to_string(total);
}

/// The first column of `rows` is the datacenter. It and the totals are printed
/// only with `by_datacenter`.
std::string usage_table(std::vector<row> rows, const row& totals,
                        bool by_datacenter) {
  if (by_datacenter)
    rows.insert(rows.end(), {row(), totals});
  else
    for (auto& cells : rows)
      cells.erase(cells.begin());
  return tabbed(rows, usage_column_gap);
}

void print_billable_usage(std::ostream& out, const usage_by_datacenter& usage,
                          bool by_datacenter) {
  auto total = usage_total(usage, "BillableServiceInstances");
  out << "Billable Service Instances Total: " << total << '\n';
  std::vector<row> services{{"Datacenter", "Services", "Service instances"}};
  std::vector<row> nodes{row{"Datacenter", "Count"}};
  for (const auto& [datacenter, counts] : usage) {
    auto billable = number_of(counts, "BillableServiceInstances");
    out << printable(datacenter) << " Billable Service Instances: " << billable
        << '\n';
    services.push_back({datacenter,
                        std::to_string(number_of(counts, "Services")),
                        std::to_string(billable)});
    nodes.push_back({datacenter, std::to_string(number_of(counts, "Nodes"))});
  }
  out << "\nBillable Services\n"
      << usage_table(services, {"Total", usage_total(usage, "Services"), total},
                     by_datacenter)
      << "\n\nNodes\n"
      << usage_table(nodes, {"Total", usage_total(usage, "Nodes")}, true)
      << "\n\n";
}

void print_mesh_usage(std::ostream& out, const usage_by_datacenter& usage,
                      bool by_datacenter) {
  std::vector<row> rows{{"Datacenter", "Type", "Service instances"}};
  std::uint64_t total = 0;
  for (const auto& [datacenter, counts] : usage) {
    const auto& kinds = member_of(counts, "ConnectServiceInstances");
    for (const auto& kind : fields_of(kinds)) {
      auto count = number_of(kinds, kind.key());
      total += count;
      rows.push_back(
          {datacenter, std::string(kind.key()), std::to_string(count)});
    }
  }
  out << "Connect Services\n"
      << usage_table(rows, {"Total", "", std::to_string(total)}, by_datacenter);
}

} // namespace

int operator_usage_instances(call& c) {
  bool only_billable = false;
  bool only_mesh = false;
  bool all_datacenters = false;
  c.flags.boolean("billable", only_billable,
                  "Count only nodes and ordinary services, which exclude "
                  "proxies, gateways and the consul service.");
  c.flags.boolean("connect", only_mesh,
                  "Count only proxies, gateways and native mesh services.");
  c.flags.boolean("all-datacenters", all_datacenters,
                  "Count in all known datacenters.");
  auto api = c.begin([&] {
    return only_billable && only_mesh
               ? "Cannot specify both -billable and -connect flags"
               : c.excess(0);
  });
  if (!api)
    return api.exit_code();
  auto usage = fetch_usage(*api, all_datacenters);
  if (!usage)
    return c.refuse("Error fetching usage information", usage);
  c.report(json::object(usage->begin(), usage->end()));
  if (c.wants_json())
    return 0;
  if (!only_mesh)
    print_billable_usage(c.to.out, *usage, all_datacenters);
  if (!only_billable)
    print_mesh_usage(c.to.out, *usage, all_datacenters);
  return 0;
}

} // namespace praetor::http::cli
