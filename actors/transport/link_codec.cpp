#include "actors/transport/link_codec.hpp"

#include "actors/runtime/caf/raft_codec.hpp"
#include "protocol/base/bytes.hpp"

#include <caf/actor_system.hpp>
#include <caf/binary_deserializer.hpp>
#include <caf/binary_serializer.hpp>
#include <caf/error.hpp>
#include <caf/sec.hpp>

#include <exception>

namespace praetor::actors::io {
namespace {

constexpr std::size_t failure_fixed_bytes = 1 + 8;

bool write(caf::actor_system& system, std::vector<char>& out,
           const caf::type_erased_tuple& what) {
  if (write_frequent(out, what))
    return true;
  auto before = out.size();
  caf::binary_serializer sink{system, out};
  sink.seek(before);
  // CAF writes nothing for a type that it does not know, and reports no error.
  auto failed = caf::message::save(sink, what);
  return !failed && out.size() > before;
}

bool write_failure(caf::actor_system& system, std::vector<char>& out,
                   const caf::error& why) {
  std::string head;
  byte_writer fields(head);
  // An error without a code has no parts, and CAF would read them all the same.
  fields.u8(why ? why.code() : 0);
  fields.u64(why ? static_cast<std::uint64_t>(why.category()) : 0);
  out.insert(out.end(), head.begin(), head.end());
  auto before = out.size();
  if (why && write(system, out, why.context()))
    return true;
  // The code matters more than a context that cannot be serialized.
  out.resize(before);
  return write(system, out, caf::message{});
}

result<caf::message> read_by_caf(caf::actor_system& system,
                                 std::string_view payload) {
  if (auto ok = check_types(payload); !ok)
    return ok.failure();
  caf::message found;
  caf::binary_deserializer source{system, payload.data(), payload.size()};
  try {
    if (auto failed = source(found))
      return fail(errc::bad_input,
                  "a message of " + std::to_string(payload.size()) +
                      " bytes could not be decoded: " + caf::to_string(failed));
  } catch (const std::exception& problem) {
    return fail(errc::bad_input,
                "a message of " + std::to_string(payload.size()) +
                    " bytes could not be decoded: " + problem.what());
  }
  return found;
}

result<caf::message> read(caf::actor_system& system, std::string_view payload) {
  if (auto known = read_frequent(payload))
    return known->move_content_to_message();
  return read_by_caf(system, payload);
}

result<caf::mailbox_element_ptr> as_element(result<caf::message> what) {
  if (!what)
    return what.failure();
  return caf::make_mailbox_element(nullptr, caf::make_message_id(), {},
                                   *std::move(what));
}

} // namespace

status append_frame(caf::actor_system& system, std::vector<char>& out,
                    frame_header header, const caf::type_erased_tuple& what) {
  auto at = out.size();
  out.resize(at + frame_header_bytes);
  bool done;
  if (header.kind == frame_kind::answer && what.match_elements<caf::error>()) {
    header.kind = frame_kind::failure;
    done = write_failure(system, out, what.get_as<caf::error>(0));
  } else {
    done = write(system, out, what);
  }
  auto size = out.size() - at;
  if (!done || size > frame_bytes_max) {
    out.resize(at);
    if (done)
      return fail(errc::too_large, "a message of " + std::to_string(size) +
                                       " bytes exceeds the limit of " +
                                       std::to_string(frame_bytes_max));
    return fail(errc::unsupported,
                "failed to encode a message of an unregistered type: " +
                    what.stringify());
  }
  put_header(out, at, header);
  return {};
}

void append_answer(caf::actor_system& system, std::vector<char>& out,
                   std::uint64_t id, const caf::type_erased_tuple& what) {
  const frame_header header{frame_kind::answer, id, 0};
  auto ok = append_frame(system, out, header, what);
  if (ok)
    return;
  auto why =
      caf::make_error(caf::sec::request_receiver_down,
                      "failed to send the response: " + ok.failure().text);
  ok = append_frame(system, out, header, caf::make_message(std::move(why)));
  PRAETOR_ASSERT(ok);
}

result<caf::message> read_payload(caf::actor_system& system, frame_kind kind,
                                  std::string_view payload) {
  if (kind != frame_kind::failure)
    return read(system, payload);
  if (payload.size() < failure_fixed_bytes)
    return fail(errc::bad_input, "an error response of " +
                                     std::to_string(payload.size()) +
                                     " bytes is shorter than the minimum of " +
                                     std::to_string(failure_fixed_bytes));
  byte_reader in(payload);
  auto code = in.u8();
  auto category = static_cast<caf::atom_value>(in.u64());
  auto context = read(system, payload.substr(failure_fixed_bytes));
  if (!context)
    return context.failure();
  return caf::make_message(caf::error{code, category, *std::move(context)});
}

result<caf::mailbox_element_ptr> read_element(caf::actor_system& system,
                                              frame_kind kind,
                                              std::string_view payload) {
  if (kind == frame_kind::failure)
    return as_element(read_payload(system, kind, payload));
  if (auto known = read_frequent(payload))
    return known;
  return as_element(read_by_caf(system, payload));
}

} // namespace praetor::actors::io
