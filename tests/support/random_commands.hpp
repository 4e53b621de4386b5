#pragma once

// Random commands over a few names, so that they often touch the same records.

#include "protocol/base/prng.hpp"
#include "storage/state/mesh/mesh_reads.hpp"
#include "storage/state/virtual_ips/reads.hpp"

namespace praetor::tests::random_state {

using namespace praetor::model;
using storage::state;

inline const std::string sessions[] = {"00000000-0000-0000-0000-00000000000a",
                                       "00000000-0000-0000-0000-00000000000b"};
inline const std::string node_uuid = "AAAAAAAA-0000-0000-0000-000000000001";
inline constexpr const char* node_names[] = {"n1", "N1", "n2", "n3"};
inline constexpr const char* service_names[] = {"web", "WEB", "db"};
inline constexpr const char* statuses[] = {"passing", "warning", "critical"};
inline constexpr const char* keys[] = {"a", "a/b", "a/b/c", "b"};

template <std::size_t n>
const char* one_of(prng& random, const char* const (&list)[n]) {
  return list[random.below(n)];
}

inline model::service random_service(prng& random) {
  model::service made;
  made.id = random.below(2) == 0 ? "s1" : "s2";
  made.name = one_of(random, service_names);
  if (random.below(2) == 0)
    made.tags = {"T1"};
  if (random.below(3) == 0)
    made.tags.insert(made.tags.begin(), "t2");
  made.port = static_cast<int>(random.below(2));
  if (random.below(3) == 0) {
    made.kind = "connect-proxy";
    made.proxy.edit()->destination_name = one_of(random, service_names);
  }
  if (random.below(4) == 0)
    made.kind = "terminating-gateway";
  made.connect_native = random.below(4) == 0;
  return made;
}

inline check random_check(prng& random) {
  check made;
  made.id = random.below(2) == 0 ? "serfHealth" : "c1";
  made.status = one_of(random, statuses);
  if (random.below(2) == 0)
    made.service_id = random.below(2) == 0 ? "s1" : "s2";
  return made;
}

inline catalog_register random_registration(prng& random) {
  catalog_register made;
  made.node.name = one_of(random, node_names);
  made.node.address = random.below(2) == 0 ? "10.0.0.1" : "10.0.0.2";
  if (random.below(4) == 0)
    made.node.id = random.below(2) == 0 ? node_uuid : fold(node_uuid);
  if (random.below(2) == 0)
    made.node.meta = string_map{{"k", random.below(2) == 0 ? "v" : "w"}};
  made.skip_node_update = random.below(3) == 0;
  if (random.below(2) == 0)
    made.service = random_service(random);
  for (auto count = random.below(3); count > 0; --count)
    made.checks.push_back(random_check(random));
  return made;
}

inline kv_operation random_operation(prng& random) {
  constexpr kv_verb verbs[] = {kv_verb::set,    kv_verb::lock,
                               kv_verb::unlock, kv_verb::remove,
                               kv_verb::set,    kv_verb::remove_tree};
  kv_operation made;
  made.verb = verbs[random.below(std::size(verbs))];
  made.key = one_of(random, keys);
  made.value = std::to_string(random.below(2));
  made.session = sessions[random.below(2)];
  return made;
}

inline const std::string query_id = "f47dd2aa-038f-ca37-1304-e876980b565b";

inline command random_query(prng& random) {
  if (random.below(3) == 0)
    return query_remove{query_id};
  query_put made;
  made.query.id = query_id;
  made.query.name = "q";
  made.query.wanted.service = random.below(2) == 0 ? "web" : "";
  if (random.below(2) == 0)
    made.query.session = sessions[random.below(2)];
  return made;
}

inline operation random_part(prng& random) {
  constexpr record_verb verbs[] = {record_verb::get, record_verb::set,
                                   record_verb::set, record_verb::remove};
  auto verb = verbs[random.below(std::size(verbs))];
  auto node = random_registration(random).node;
  switch (random.below(6)) {
  case 0:
    return node_operation{verb, node};
  case 1: {
    auto made = random_service(random);
    made.node = node.name;
    return service_operation{verb, made};
  }
  case 2: {
    auto made = random_check(random);
    made.node = node.name;
    return check_operation{verb, made};
  }
  default:
    return random_operation(random);
  }
}

inline constexpr const char* linked_names[] = {"*", "web", "db"};

inline entry_body random_body(prng& random) {
  std::vector<linked_service> out = {
      {one_of(random, linked_names), "", "", "", ""}};
  std::vector<ingress_service> in = {{one_of(random, linked_names), {}}};
  std::vector<ingress_listener> listeners = {
      {80, random.below(2) == 0 ? "http" : "tcp", in}};
  switch (random.below(4)) {
  case 0:
    return terminating_gateway{out};
  case 1:
    return ingress_gateway{{}, listeners};
  case 2:
    return service_splitter{{{{whole_traffic}, "", "", ""}}};
  default:
    return service_defaults{random.below(2) == 0 ? "http" : "", {}, {}, ""};
  }
}

inline mesh_command random_mesh(prng& random) {
  auto name = one_of(random, service_names);
  auto id = sessions[random.below(2)];
  switch (random.below(8)) {
  case 6:
    return {encode_change(virtual_ips_enable{})};
  case 7:
    return {encode_change(manual_virtual_ips_set{name, {"10.0.0.1"}})};
  case 0: {
    intention_put made;
    made.what.id = id;
    made.what.source = parse_end(name);
    made.what.destination = parse_end(one_of(random, linked_names));
    made.what.action = "deny";
    return {encode_change(made)};
  }
  case 1:
    return {encode_change(intention_remove{id})};
  case 2:
    return {encode_change(
        config_remove{static_cast<entry_kind>(random.below(7)), name})};
  default: {
    config_put made;
    made.entry.name = name;
    made.entry.body = random_body(random);
    made.conditional = random.below(4) == 0;
    return {encode_change(made)};
  }
  }
}

inline command random_command(prng& random, const state& now) {
  switch (random.below(11)) {
  case 9:
  case 10:
    return random_mesh(random);
  case 0: {
    session_create made;
    made.session.id = sessions[random.below(2)];
    made.session.node = one_of(random, node_names);
    if (random.below(2) == 0)
      made.session.node_checks = {"c1"};
    if (random.below(2) == 0)
      made.session.behavior = session_behavior::remove;
    if (now.catalog.session(made.session.id))
      return session_destroy{made.session.id};
    return made;
  }
  case 1: {
    catalog_deregister made{one_of(random, node_names), "", ""};
    if (auto part = random.below(4); part < 2)
      made.service_id = part == 0 ? "s1" : "s2";
    else if (part == 2)
      made.check_id = "c1";
    return made;
  }
  case 2:
  case 3:
    return random_operation(random);
  case 4: {
    transaction made;
    for (auto count = random.below(4); count > 0; --count)
      made.operations.push_back(random_part(random));
    return made;
  }
  case 5: {
    autopilot_set made;
    made.config.max_trailing_logs = random.below(2);
    made.only_if = static_cast<autopilot_set::condition>(random.below(3));
    return made;
  }
  case 6:
    return random_query(random);
  default:
    return random_registration(random);
  }
}

} // namespace praetor::tests::random_state
