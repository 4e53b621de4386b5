// Any bytes as what a peer sends over `link`: a hello and the frames after
// it, whole and in pieces, and each payload through CAF's deserializer. What
// could be read must be readable again once written.

#include "actors/messages/type_table.hpp"
#include "actors/runtime/caf/raft_codec.hpp"
#include "actors/transport/body_parts.hpp"
#include "actors/transport/link_codec.hpp"
#include "protocol/base/assert.hpp"
#include "tests/support/wire_config.hpp"

#include <caf/actor_system.hpp>
#include <caf/binary_deserializer.hpp>

#include <cstddef>
#include <cstdint>
#include <string>

using namespace praetor;

namespace {

caf::actor_system& system_of() {
  // Never destroyed: CAF's own statics go first when a program exits.
  static auto* config = new tests::wire_config;
  static auto* system = new caf::actor_system{*config};
  return *system;
}

// What is read without CAF's deserializer means the same to it.
void compare_with_caf(std::string_view payload) {
  auto ours = actors::io::read_frequent(payload);
  std::vector<char> again;
  // Nobody writes a size with more bytes than it needs.
  if (!ours || !actors::io::write_frequent(again, ours->content()) ||
      again.size() != payload.size())
    return;
  caf::message theirs;
  caf::binary_deserializer source{system_of(), payload.data(), payload.size()};
  PRAETOR_ASSERT(!source(theirs));
  PRAETOR_ASSERT(caf::to_string(theirs) ==
                 caf::to_string(ours->move_content_to_message()));
}

void try_payload(actors::io::frame_kind kind, std::string_view payload) {
  auto what = actors::io::read_payload(system_of(), kind, payload);
  if (!what)
    return;
  compare_with_caf(payload);
  if (kind == actors::io::frame_kind::failure)
    kind = actors::io::frame_kind::answer;
  std::vector<char> frame;
  if (!actors::io::append_frame(system_of(), frame, {kind, 1, 0}, *what))
    return;
  std::string bytes(frame.begin(), frame.end());
  auto header = actors::io::decode_header(bytes);
  PRAETOR_ASSERT(header);
  auto again = actors::io::read_payload(
      system_of(), header->kind,
      std::string_view(bytes).substr(actors::io::frame_header_bytes));
  PRAETOR_ASSERT(again);
}

void try_part(std::string_view part, std::size_t plain_bytes) {
  std::string body;
  if (actors::io::append_part(body, part, plain_bytes))
    PRAETOR_ASSERT(body.size() == plain_bytes);
}

std::vector<std::string> frames_of(std::string_view bytes, std::size_t piece) {
  actors::io::frame_reader reader;
  std::vector<std::string> found;
  auto keep = [&](std::string_view frame) {
    found.emplace_back(frame);
    return true;
  };
  for (std::size_t at = 0; at < bytes.size(); at += piece)
    if (!reader.feed(bytes.substr(at, piece), keep))
      break;
  return found;
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  std::string_view bytes(reinterpret_cast<const char*>(data), size);
  if (auto hello = actors::io::decode_hello(bytes); hello && *hello) {
    auto again = actors::io::decode_hello(actors::io::encode((*hello)->hello));
    PRAETOR_ASSERT(again && *again && (*again)->hello == (*hello)->hello);
    bytes.remove_prefix((*hello)->size);
  }
  auto frames = frames_of(bytes, SIZE_MAX / 2);
  PRAETOR_ASSERT(frames_of(bytes, 7) == frames);
  for (auto& frame : frames) {
    auto header = actors::io::decode_header(frame);
    auto payload =
        std::string_view(frame).substr(actors::io::frame_header_bytes);
    if (header && header->kind == actors::io::frame_kind::part)
      try_part(payload, header->target);
    else if (header)
      try_payload(header->kind, payload);
  }
  return 0;
}
