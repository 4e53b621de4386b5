// The copies of a token whose secret the agent has not seen since its restart.

#include "tests/unit/actors/lookups/store/store_hosts.hpp"

namespace answer_store_test {

// An application's token has read the service, and then the agent restarts.
struct restarted_host : followed_host {
  const std::string app = token;
  std::string needed_witness = "dns";
  bool ignores_hashes = false;
  std::vector<hashed_token> received;

  void read_and_restart() {
    put(web, body);
    save();
    start();
    answers->set_dns_token("dns");
  }
  remote_reply respond(const remote_request& rpc) override {
    const auto& hashed = rpc.plan.hashed;
    if (!hashed)
      return reply(body, index);
    received.push_back(*hashed);
    if (std::ranges::count(hashed->witnesses, needed_witness) == 0)
      return {.status = hashed_token::refused_status};
    remote_reply made{
        .status = 200,
        .content_type = "application/json",
        .body = body,
        .is_read = true,
        .source = {index},
        .facts = {.state_index = index, .grant = grant, .serial = ++serial}};
    if (!ignores_hashes)
      made.facts.token_topic =
          static_cast<std::uint32_t>(notices::token_topic(app));
    answers->note_reply("", made.facts, now);
    return made;
  }
  // The copy is refused, and misses a change. The next reader has other rules.
  void refuse_and_change() {
    needed_witness = "witness";
    read_and_restart();
    run(5s);
    change(web_topic, "second");
    token = "narrow";
    grant = {3};
  }
  void put_hidden_result() {
    const auto read = begin(web);
    auto hidden = reply("[]", index);
    if (!token.empty())
      hidden.headers.push_back({"X-Consul-Results-Filtered-By-ACLs", "true"});
    answers->complete(read, hidden, now);
  }
  std::string find_in_outage(const std::string& target = web) {
    answers->set_level(agent::service_level::none, now);
    token = app;
    return find(target);
  }
};

TEST_CASE_FIXTURE(restarted_host, "an unused token's copy follows changes") {
  read_and_restart();
  run(5s);
  change(web_topic, "second");
  run(2s);
  CHECK(received.size() == 2);
  CHECK(received.front().digest == notices::token_digest("id", app));
  CHECK(notices::topic{received.front().topic} == notices::token_topic(app));
  CHECK(find_in_outage() == "second");
}

TEST_CASE_FIXTURE(restarted_host, "its grant is not the anonymous token's") {
  token = "";
  grant = {3};
  put("/v1/query/q/execute?stale", "anonymous");
  token = app;
  grant = {7};
  read_and_restart();
  for (int i = 0; i < 2; ++i)
    for (const auto& [read, rpc] : answers->take_work(agents, now += 2s).reads)
      if (rpc.plan.hashed)
        answers->complete(read, respond(rpc), now);
  REQUIRE(received.size() == 1);
  token = "";
  CHECK(find("/v1/query/q/execute?stale") == "anonymous");
}

TEST_CASE_FIXTURE(restarted_host, "its copy follows new permissions") {
  read_and_restart();
  run(5s);
  grant = {8};
  change(notices::token_topic(app), "fewer");
  run(30s);
  CHECK(find_in_outage() == "fewer");
}

TEST_CASE_FIXTURE(restarted_host, "a refusal lasts until there is a witness") {
  needed_witness = "witness";
  read_and_restart();
  run(5s);
  change(web_topic, "second");
  run(5min);
  CHECK(received.size() == 1);
  SUBCASE("the copy answers") {
    CHECK(find_in_outage() == "first");
  }
  SUBCASE("it reads the service") {
    token = needed_witness;
    put(web, body, index);
    run(200ms);
    CHECK(find_in_outage() == "second");
  }
  SUBCASE("it becomes the DNS token") {
    answers->set_dns_token(needed_witness);
    run(2s);
    CHECK(find_in_outage() == "second");
  }
}

TEST_CASE_FIXTURE(restarted_host,
                  "a token that is no witness does not end the copy") {
  refuse_and_change();
  put(web, "fewer", index);
  run(2s);
  SUBCASE("in this run") {}
  SUBCASE("after a restart in the outage") {
    save();
    start();
    answers->set_dns_token("dns");
  }
  CHECK(find_in_outage() == "first");
}

TEST_CASE_FIXTURE(restarted_host, "a witness is tried after an outage") {
  refuse_and_change();
  answers->set_level(agent::service_level::stale_reads, now);
  token = needed_witness;
  put_hidden_result();
  run(2s);
  std::string wanted = "first";
  SUBCASE("the copy answers when the last server fails") {}
  SUBCASE("and after a new DNS token") {
    answers->set_dns_token("other");
  }
  SUBCASE("and after a restart") {
    save();
    start();
  }
  SUBCASE("it is refreshed when a leader returns") {
    answers->set_level(agent::service_level::full, now);
    run(30s);
    wanted = "second";
  }
  CHECK(find_in_outage() == wanted);
}

TEST_CASE_FIXTURE(restarted_host, "a witness from an election is tried later") {
  constexpr auto key = "/v1/kv/a?stale";
  settings.outage.save_key_values = true;
  start();
  needed_witness = "witness";
  put(key, body);
  read_and_restart();
  run(5s);
  change(notices::key_topic("a"), "second");
  answers->set_level(agent::service_level::stale_reads, now);
  token = needed_witness;
  put("/v1/kv/a", body, index); // this copy is never refreshed
  answers->set_level(agent::service_level::full, now);
  run(30s);
  CHECK(find_in_outage(key) == "second");
}

TEST_CASE_FIXTURE(restarted_host, "a hidden result does not end the copy") {
  refuse_and_change();
  put_hidden_result();
  std::string wanted = "first";
  SUBCASE("while its token is tried") {}
  SUBCASE("or the anonymous token") {
    token = "";
    put_hidden_result();
  }
  SUBCASE("or the DNS token after a name error") {
    using namespace std::string_literals;
    auto packet = "\0\1\0\0\0\1\0\0\0\0\0\0\3web\7service\6consul\0\0\1\0\1"s;
    stored_read read{store_request_of(packet, {}).value_or(store_request())};
    REQUIRE(read.request.about.topic == web_topic);
    token = read.request.token = "dns";
    remote_question query;
    answers->begin(read, query, local_use::never, now);
    packet.replace(2, 2, "\x80\3");
    answers->complete(
        read, remote_packet{.bytes = packet, .facts = reply("", index).facts},
        false, now);
  }
  SUBCASE("or a new DNS token") {
    run(2s);
    answers->set_dns_token("other");
  }
  SUBCASE("until a token with its rules sees newer data") {
    token = "successor";
    grant = {7};
    put(web, body, index);
    wanted = "none";
  }
  CHECK(find_in_outage() == wanted);
}

TEST_CASE_FIXTURE(restarted_host, "newer data for its rules ends the copy") {
  needed_witness = "witness";
  read_and_restart();
  run(5s);
  SUBCASE("in this run") {}
  SUBCASE("after another restart") {
    save();
    start();
  }
  change(web_topic, "second");
  token = needed_witness;
  put(web, body, index);
  CHECK(find_in_outage() == "none");
}

TEST_CASE_FIXTURE(restarted_host, "a newer local answer ends the copy") {
  needed_witness = "witness";
  read_and_restart();
  token = "successor";
  put(web, body);
  run(5s);
  for (int i = 0; i < steady_reads_min; ++i)
    local(web);
  change(web_topic, "second");
  run(2s);
  REQUIRE(local(web) == "second");
  CHECK(find_in_outage() == "none");
}

TEST_CASE_FIXTURE(restarted_host, "a newer refused copy ends an older one") {
  const std::string passing = std::string(web) + "&passing";
  needed_witness = "witness";
  put(web, body);
  put(passing, body);
  run(5s);
  change(web_topic, "second");
  for (const auto& [read, rpc] : answers->take_work(agents, now += 20s).reads)
    if (rpc.target.find("passing") != std::string::npos)
      answers->complete(read, respond(rpc), now);
  save();
  start();
  run(5s);
  CHECK(find_in_outage() == "first");
  CHECK(find(passing) == "second");
  CHECK(find(web) == "none");
}

TEST_CASE_FIXTURE(restarted_host, "without notices, the copy still answers") {
  read_and_restart();
  run(5s);
  token = "other";
  grant = {3};
  put(web, body);
  answers->on_report(polls.back(), std::nullopt, false, now);
  answers->take_work(agents, now);
  std::string wanted = "first";
  SUBCASE("while it is in use") {}
  SUBCASE("unless a token with the same rules sees newer data") {
    token = "successor";
    grant = {7};
    wanted = "none";
  }
  SUBCASE("and between its first notices and the refresh") {
    now += notices::follower::unsupported_pause;
    run(100ms);
  }
  put(web, "second", ++index);
  CHECK(find_in_outage() == wanted);
}

TEST_CASE_FIXTURE(restarted_host, "a token with the same rules is offered") {
  needed_witness = "witness";
  read_and_restart();
  grant = {3};
  for (std::size_t i = 0; i < hashed_token::witnesses_max; ++i) {
    token = "narrow" + std::to_string(i);
    put(web, body);
  }
  grant = {7};
  token = needed_witness;
  put(web, body);
  run(5s);
  CHECK(std::ranges::count(received.at(0).witnesses, needed_witness) == 1);
  CHECK(received.at(0).witnesses.size() == hashed_token::witnesses_max);
}

TEST_CASE_FIXTURE(restarted_host, "so does newer data of its own token") {
  const std::string passing = std::string(web) + "&passing";
  needed_witness = "witness";
  put(web, body);
  change(web_topic, "second");
  put(passing, body, index);
  save();
  start();
  run(5s);
  REQUIRE(received.size() == 2);
  SUBCASE("at once") {}
  SUBCASE("after a restore") {
    answers->forget_indexes(index);
    run(5s);
  }
  CHECK(find_in_outage() == "none");
  CHECK(find(passing) == "second");
}

TEST_CASE_FIXTURE(restarted_host, "each witness is tried once") {
  needed_witness = "witness";
  token = needed_witness;
  put(web, body);
  token = app;
  read_and_restart();
  run(5s);
  token = "narrow";
  for (int i = 0; i < 10; ++i) {
    put(web, body, index);
    run(2s);
    change(web_topic, std::to_string(i));
  }
  CHECK(received.size() == 4); // for each of the two copies, twice
}

TEST_CASE_FIXTURE(restarted_host, "a witness can come before the change") {
  needed_witness = "witness";
  SUBCASE("it is new") {}
  SUBCASE("its own saved copy is unchanged") {
    token = needed_witness;
    put(web, body);
    token = app;
  }
  read_and_restart();
  run(5s);
  token = needed_witness;
  put(web, body, index);
  const auto refusals = received.size();
  run(5s);
  CHECK(received.size() == refusals + 1);
  change(web_topic, "second");
  run(30s);
  CHECK(find_in_outage() == "second");
}

TEST_CASE_FIXTURE(followed_host, "status 401 delays a refresh with a secret") {
  put(web, body);
  save();
  start();
  begin(web);
  for (int i = 0; i < 100; ++i)
    for (const auto& item : answers->take_work(agents, now += 100ms).reads) {
      answers->complete(item.first, {.status = 401}, now);
      ++refreshes;
    }
  CHECK(refreshes == 1);
}

TEST_CASE_FIXTURE(restarted_host, "another datacenter needs the secret") {
  const auto* const remote = "/v1/health/service/web?stale&dc=dc2";
  grant = {token_grant::no_acls};
  put(remote, "remote");
  read_and_restart();
  run(1min);
  CHECK(find(remote) == "remote");
}

TEST_CASE_FIXTURE(restarted_host, "a server that ignores the hash is ignored") {
  ignores_hashes = true;
  std::string wanted = "first";
  SUBCASE("with ACLs") {
    read_and_restart();
    grant = {3};
  }
  SUBCASE("unless ACLs are disabled") {
    grant = {token_grant::no_acls};
    read_and_restart();
    wanted = "anonymous";
  }
  body = "anonymous";
  run(5s);
  CHECK(find_in_outage() == wanted);
}

} // namespace answer_store_test
