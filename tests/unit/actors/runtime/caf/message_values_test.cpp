#include "actors/messages/interfaces.hpp"

#include <caf/mailbox_element.hpp>
#include <caf/message.hpp>
#include <doctest/doctest.h>

namespace praetor::actors {
namespace message_values_test {

using caf::detail::has_foreign_type;

static_assert(has_foreign_type<int, saved>());
static_assert(has_foreign_type<std::shared_ptr<const storage::state>>());
static_assert(!has_foreign_type<caf::atom_value, std::string, caf::error>());

const saved some{log_index{7}, term{3}};

TEST_CASE("a message with one of our types tells its types and values") {
  auto one = caf::make_message(at::save::value, some, std::string("text"));
  CHECK(one.match_elements<at::save, saved, std::string>());
  CHECK_FALSE(one.match_elements<at::save, term, std::string>());
  CHECK(one.type_token() ==
        caf::make_type_token<caf::atom_value, saved, std::string>());
  CHECK(one.get_as<saved>(1).upto == some.upto);
  CHECK(one.content().stringify(2) == "\"text\"");
  CHECK(one.content().copy(1)->get_as<saved>().in_term == some.in_term);
}

TEST_CASE("a copy of such a message has values of its own") {
  auto one = caf::make_message(some);
  auto two = one;
  two.get_mutable_as<saved>(0).upto = log_index{8};
  CHECK(one.get_as<saved>(0).upto == some.upto);
  one = {};
  CHECK(two.get_as<saved>(0).upto == log_index{8});
}

TEST_CASE("values move from a mailbox into a message") {
  auto waiting = caf::make_mailbox_element(nullptr, caf::make_message_id(), {},
                                           std::string(40, 'x'), some);
  auto moved = waiting->move_content_to_message();
  waiting.reset();
  CHECK(moved.get_as<std::string>(0) == std::string(40, 'x'));
  CHECK(moved.get_as<saved>(1).in_term == some.in_term);
}

} // namespace message_values_test
} // namespace praetor::actors
