#include "actors/runtime/caf/raft_codec.hpp"

#include "actors/messages/interfaces.hpp"
#include "protocol/base/prng.hpp"
#include "tests/support/proposals.hpp"
#include "tests/support/wire_config.hpp"

#include <caf/actor_system.hpp>
#include <caf/binary_serializer.hpp>

#include <doctest/doctest.h>

namespace praetor::actors::io {
namespace raft_codec_test {

struct codec_fixture {
  tests::wire_config config;
  caf::actor_system system{config};
  prng chance{1};

  // Sizes take one, two and three bytes.
  std::string text() {
    std::string made(chance.below(1u << chance.below(16)), '\0');
    for (auto& byte : made)
      byte = static_cast<char>(chance.next());
    return made;
  }
  raft::log_place place() { return {{chance.next()}, {chance.next()}}; }
  raft::echo echo() {
    return {static_cast<std::int64_t>(chance.next()), chance.next()};
  }
  raft::append_entries append(std::size_t entries) {
    raft::append_entries made{text(), text(),          {chance.next()}, place(),
                              {},     {chance.next()}, echo()};
    for (std::size_t i = 0; i < entries; ++i)
      made.entries.push_back(
          {{chance.next()},
           {chance.next()},
           static_cast<raft::entry_kind>(chance.below(raft::entry_kinds)),
           i % 7 == 3 ? nullptr : std::make_shared<std::string>(text())});
    return made;
  }
  raft::append_entries_reply reply() {
    return {
        text(),          text(),          {chance.next()}, chance.below(2) == 0,
        {chance.next()}, {chance.next()}, {chance.next()}, place(),
        echo()};
  }

  std::string by_caf(const caf::message& what) {
    std::vector<char> bytes;
    caf::binary_serializer sink{system, bytes};
    REQUIRE(!caf::message::save(sink, what));
    return {bytes.begin(), bytes.end()};
  }

  // Servers of the first release write and read by CAF.
  template <class Message>
  void check_both_ways(const Message& one) {
    auto message = caf::make_message(one);
    auto wanted = by_caf(message);
    std::vector<char> bytes{'x'};
    REQUIRE(write_frequent(bytes, message));
    CHECK(std::string(bytes.begin(), bytes.end()) == "x" + wanted);
    caf::mailbox_element_ptr read = read_frequent(wanted);
    REQUIRE(read);
    REQUIRE(read->content().match_elements<Message>());
    CHECK((read->content().get_as<Message>(0) == one));
  }
};

TEST_CASE_FIXTURE(codec_fixture, "appends and answers have the bytes of CAF") {
  for (std::size_t entries : {0, 1, 2, 5, 127, 128, 200}) {
    check_both_ways(append(entries));
    check_both_ways(reply());
  }
}

TEST_CASE_FIXTURE(codec_fixture, "votes have the bytes of CAF") {
  for (bool trial : {false, true}) {
    check_both_ways(raft::request_vote{
        text(), text(), {chance.next()}, place(), trial, !trial});
    check_both_ways(raft::request_vote_reply{
        text(), text(), {chance.next()}, trial, !trial});
  }
}

TEST_CASE_FIXTURE(codec_fixture, "a forwarded request, and its response, "
                                 "has the bytes of CAF") {
  model::outcome full{chance.next(), false, fail(errc::conflict, text())};
  full.results = {model::kv_entry{text(), text()}};
  full.failures = {{3, text()}, {4, text()}};
  full.released = {{text(), span{-5}}, {text(), span{1} * (1ll << 40)}};
  full.ended_sessions = {text(), "", text()};
  auto command = tests::received_proposal(text());
  read_index_reply grant{fail(errc::no_leader, text()), {chance.next()}};
  remote_request request{chance.next(),      text(), "GET", text(),
                         {{text(), text()}}, text(), true};
  remote_reply response{grant.failure,
                        404,
                        text(),
                        request.headers,
                        text(),
                        true,
                        {chance.next(), false, 7}};
  remote_question question{text(), dns::transport::tcp, {}, text()};
  question.rules.service_ttl = {{"*", span{5}}, {"web", span{6}}};
  question.rules.a_record_limit = -2;
  for (auto& one :
       {caf::make_message(at::call::value, request),
        caf::make_message(response),
        caf::make_message(at::resolve::value, question),
        caf::make_message(remote_packet{text()}),
        caf::make_message(at::propose::value, command),
        caf::make_message(at::lock::value, proposal()), caf::make_message(full),
        caf::make_message(model::outcome()),
        caf::make_message(at::read::value, read_mode::quorum),
        caf::make_message(grant)}) {
    auto wanted = by_caf(one);
    std::vector<char> bytes;
    REQUIRE(write_frequent(bytes, one));
    CHECK((std::string(bytes.begin(), bytes.end()) == wanted));
    auto read = read_frequent(wanted);
    REQUIRE(read);
    CHECK((by_caf(read->move_content_to_message()) == wanted));
    CHECK(!read_frequent(wanted.substr(0, wanted.size() - 1)));
    CHECK(!read_frequent(wanted + "x"));
  }
}

TEST_CASE_FIXTURE(codec_fixture, "other messages are left to CAF") {
  for (auto& other : {caf::make_message(raft::timeout_now{"a", "b", {1}}),
                      caf::make_message(reply(), 1), caf::make_message(1)}) {
    std::vector<char> bytes;
    CHECK(!write_frequent(bytes, other));
    CHECK(bytes.empty());
    CHECK(!read_frequent(by_caf(other)));
  }
}

TEST_CASE_FIXTURE(codec_fixture, "an append that is not whole is not read") {
  raft::append_entries one{"a", "b"};
  one.entries.resize(2);
  auto bytes = by_caf(caf::make_message(one));
  for (std::size_t size = 0; size < bytes.size(); ++size)
    CHECK(!read_frequent(std::string_view(bytes).substr(0, size)));
  CHECK(!read_frequent(bytes + "x"));
  // It claims more entries than its bytes could hold.
  bytes[bytes.find('\2')] = 9;
  CHECK(!read_frequent(bytes));
}

} // namespace raft_codec_test
} // namespace praetor::actors::io
