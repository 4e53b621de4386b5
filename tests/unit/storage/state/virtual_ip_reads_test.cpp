#include "protocol/model/peering/peering.hpp"
#include "storage/state/mesh/mesh_table.hpp"
#include "storage/state/virtual_ips/reads.hpp"

#include <doctest/doctest.h>

namespace virtual_ip_reads_test {

using namespace praetor;

TEST_CASE("a local instance never shows the virtual IP of a peer's service") {
  for (const auto& name :
       {std::string("web"), model::imported_name("p", "web")}) {
    storage::mesh_table mesh;
    model::change_set changes;
    mesh.virtual_ips.enable(1, changes);
    mesh.virtual_ips.assign(2, name, changes);
    auto instance = std::make_shared<model::service>();
    instance->name = name;
    instance->connect_native = true;
    model::answer_records records = model::entry_list{{.service = instance}};
    storage::add_virtual_addresses(records, mesh);
    auto shown = std::get<model::entry_list>(records).front().service;
    CHECK(shown->tagged_addresses.has_value() == (name == "web"));
  }
}

} // namespace virtual_ip_reads_test
