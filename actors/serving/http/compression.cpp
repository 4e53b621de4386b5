#include "actors/serving/http/compression.hpp"

#include "actors/runtime/caf/ask.hpp"
#include "http/gzip.hpp"
#include "protocol/base/ascii.hpp"

#include <caf/actor_system.hpp>
#include <caf/typed_event_based_actor.hpp>

#include <array>
#include <cstdint>

namespace praetor::actors {
namespace {

constexpr const char* accepted_codings = "Accept-Encoding";

// Compresses one answer, once for all who ask.
using compressor_actor =
    caf::typed_actor<caf::replies_to<at::read>::with<http::rendered_ptr>>;

compressor_actor::behavior_type compressor(compressor_actor::pointer,
                                           const http::rendered_ptr& plain) {
  auto made = std::make_shared<http::rendered>(*plain);
  made->body = nullptr;
  return {[=](at::read) -> http::rendered_ptr {
    if (!made->body) {
      made->headers.push_back({"Content-Encoding", "gzip"});
      made->body =
          std::make_shared<const std::string>(http::gzip(*plain->body));
    }
    return made;
  }};
}

// One of the answers that this thread has had compressed of late.
struct recent {
  std::weak_ptr<const std::string> plain;
  compressor_actor by;     // until the answer is there
  http::rendered_ptr made; // null until then
};

// Finds the place by the address of the plain body. Many clients get the same
// few answers, so another answer may take the place.
recent& place_of(const http::rendered& plain) {
  static thread_local std::array<recent, 16> places;
  auto address = reinterpret_cast<std::uintptr_t>(plain.body.get());
  return places[address / alignof(std::max_align_t) % places.size()];
}

} // namespace

bool takes_long_to_compress(const http::request& asked,
                            const http::rendered& answer) {
  if (!answer.body || answer.body->size() <= quick_gzip_bytes_max ||
      answer.body->size() > http::gzip_bytes_max ||
      answer.content_type == "application/x-gzip")
    return false;
  auto* accepts = asked.find_header(accepted_codings);
  return accepts && http::accepts_gzip(*accepts);
}

void drop_accepted_codings(http::request& asked) {
  std::erase_if(asked.headers, [](const http::header& one) {
    return equals_ignoring_case(one.name, accepted_codings);
  });
}

http::rendered_ptr find_compressed(const http::rendered& plain) {
  auto& place = place_of(plain);
  return place.plain.lock() == plain.body ? place.made : nullptr;
}

void compress(caf::scheduled_actor* self, const http::rendered_ptr& plain,
              std::function<void(const http::rendered_ptr&)> done) {
  auto& place = place_of(*plain);
  if (place.plain.lock() != plain->body || !place.by)
    place = {plain->body, self->system().spawn(compressor, plain), nullptr};
  request(self, place.by, at::read::value)
      .then(
          [=](const http::rendered_ptr& made) {
            auto& here = place_of(*plain);
            if (here.plain.lock() == plain->body)
              here = {plain->body, compressor_actor(), made};
            done(made);
          },
          [=](caf::error&) { done(plain); }); // the agent is ending
}

} // namespace praetor::actors
