// Times the cores alone, without sockets, actors or disks:
//
//   ninja -C build tests/cores && build/tests/cores [PART OF A NAME]

#include "actors/serving/cache/encode_read.hpp"
#include "http/connection.hpp"
#include "http/routes/router.hpp"
#include "protocol/base/bytes.hpp"
#include "protocol/gossip/codec.hpp"
#include "protocol/model/stamp.hpp"
#include "storage/state/store.hpp"
#include "tests/unit/dns/fake_catalogue.hpp"

#include <algorithm>
#include <cstdio>

using namespace praetor;
using namespace std::string_literals;

namespace {

constexpr std::size_t keys = 100'000;

std::string_view wanted;

/// Prints the fastest of twenty rounds: other load only ever adds time. The
/// work returns whether it had the result that it is meant to measure.
template <class Work>
void measure(std::string_view name, Work work) {
  if (name.find(wanted) == name.npos)
    return;
  constexpr std::size_t calls = 5'000;
  auto best = span::max();
  for (std::size_t round = 0; round < 20; ++round) {
    auto began = std::chrono::steady_clock::now();
    for (std::size_t call = 0; call < calls; ++call)
      PRAETOR_ASSERT(work(round * calls + call));
    best = std::min<span>(best, std::chrono::steady_clock::now() - began);
  }
  std::printf("%-44s %6zu ns\n", std::string(name).c_str(),
              static_cast<std::size_t>(best.count()) / calls);
}

/// Consecutive numbers name keys that lie far apart.
std::string key_of(std::size_t number) {
  return "app/" + std::to_string(number * 7919 % keys);
}

model::kv_operation put_of(std::size_t number) {
  model::kv_operation one;
  one.key = key_of(number);
  one.value = std::to_string(number);
  one.value.resize(64, 'v');
  return one;
}

void measure_http(const storage::state& state) {
  http::limits bounds;
  http::connection client(bounds);
  auto parse = [&] {
    client.receive("GET /v1/kv/app/7 HTTP/1.1\r\nHost: localhost\r\n\r\n");
    auto asked = client.next();
    client.respond({});
    client.take_output();
    return asked;
  };
  measure("http: read a request, write a head",
          [&](auto) { return parse().has_value(); });
  auto asked = *parse();
  http::node_context node;
  measure("http: find its route",
          [&](auto) { return http::dispatch(asked, node).matched; });
  auto read = std::get<http::read_action>(http::dispatch(asked, node).what);
  measure("http: a key as JSON", [&](auto) {
    return actors::encode_read(read, state, {})->status == 200;
  });
}

void measure_state(storage::state& state, modify_index at) {
  model::read_query query;
  measure("state: read one of 100,000 keys", [&](auto number) {
    query.name = key_of(number);
    return !std::get<model::kv_list>(storage::evaluate(state, query).records)
                .empty();
  });
  auto write = [&](std::size_t number) {
    model::change_set changes;
    ++at;
    auto put = put_of(number);
    put.flags = at;
    return storage::apply(state, at, put, changes).accepted;
  };
  measure("state: write one", write);
  measure("state: write one, while a copy is read", [&](auto number) {
    auto copy = state;
    return write(number);
  });
}

void measure_formats() {
  model::command put = put_of(1);
  measure("log: encode and decode a write", [&](auto) {
    return model::decode_logged(model::encode(model::stamp{1}, put))
        .has_value();
  });
  std::string page(4096, 'x');
  measure("log: checksum of 4 KiB", [&](auto) { return crc32c(page) != 0; });
  measure("gossip: encode and decode a ping", [](auto) {
    return gossip::decode_packet(gossip::new_packet() +
                                 gossip::encode(gossip::ping{7, "node-7"}))
        .has_value();
  });
}

void measure_dns() {
  dns::fake_catalogue catalogue;
  for (std::string last : {"1", "2", "3"}) {
    catalogue.add_node("n" + last, "10.0.0." + last);
    catalogue.add("n" + last, "web", 80);
  }
  dns::settings rules;
  prng chance(1);
  // A header with one question, and its name (RFC 1035, section 4.1).
  auto head = "\0\7\0\0\0\1\0\0\0\0\0\0\3web\7service\6consul\0"s;
  for (auto [name, type] : {std::pair{"dns: A of 3, not from the cache", 1},
                            {"dns: SRV of 3, not from the cache", 33}}) {
    auto query = head + '\0' + static_cast<char>(type) + "\0\1"s;
    measure(name, [&](auto) {
      return dns::answer(query, dns::transport::udp, rules, catalogue, chance)
                 .bytes.size() > query.size();
    });
  }
}

} // namespace

int main(int count, char** words) {
  wanted = count > 1 ? words[1] : "";
  storage::state state;
  for (std::size_t number = 0; number < keys; ++number) {
    model::change_set changes;
    storage::apply(state, number + 1, put_of(number), changes);
  }
  measure_http(state);
  measure_state(state, keys);
  measure_formats();
  measure_dns();
}
