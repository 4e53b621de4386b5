#include "actors/serving/http/compression.hpp"

#include "http/deflater.hpp"
#include "http/gzip.hpp"
#include "http/replies.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/ip_address.hpp"

#include <array>
#include <cstdint>

namespace praetor::actors {
namespace {

constexpr const char* accepted_codings = "Accept-Encoding";

// A longer compressed body is reused only while a client is receiving it.
constexpr std::size_t retained_gzip_bytes_max = 512U << 10;

// Long bodies use the fastest level, because their clients wait for it.
std::optional<std::string>
gzip_unless_canceled(std::string_view plain, const cancel_check& is_canceled) {
  constexpr std::size_t slice_bytes = 1U << 20;
  if (plain.size() <= http::gzip_bytes_max)
    return http::gzip(plain);
  http::deflater stream(http::deflater::format::fast_gzip);
  for (std::size_t offset = 0; offset < plain.size(); offset += slice_bytes) {
    if (is_canceled())
      return std::nullopt;
    stream.write(plain.substr(offset, slice_bytes));
  }
  stream.finish();
  auto packed = stream.take_output();
  std::string(packed).swap(packed); // spare capacity would count as unsent
  return packed;
}

http::rendered_ptr with_gzip_body(const http::rendered& plain,
                                  std::shared_ptr<const std::string> body) {
  auto response = std::make_shared<http::rendered>(plain);
  response->headers.push_back({"Content-Encoding", "gzip"});
  response->body = std::move(body);
  return response;
}

// One of the answers that this thread has had compressed of late.
struct recent {
  std::weak_ptr<const std::string> plain;
  std::weak_ptr<const std::string> packed;
  std::shared_ptr<const std::string> retained; // `packed`, if it is short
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
      answer.content_type == "application/x-gzip")
    return false;
  // The compressed copy would not fit beside it, so the work would be wasted.
  if (answer.body->capacity() > pending_response_bytes_max / 8 * 7)
    return false;
  auto* accepts = asked.find_header(accepted_codings);
  return accepts && http::accepts_gzip(*accepts);
}

bool is_local_watch(const http::request& request, const std::string& address) {
  auto parsed = parse_ip_address(address); // none for a Unix socket
  auto text = parsed ? format_address(parsed->unmapped()) : "";
  return (request.has_query("index") || request.has_query("cached")) &&
         (!parsed || text.starts_with("127.") || text == "::1");
}

void drop_accepted_codings(http::request& asked) {
  std::erase_if(asked.headers, [](const http::header& one) {
    return equals_ignoring_case(one.name, accepted_codings);
  });
}

http::rendered_ptr find_compressed(const http::rendered& plain) {
  auto& place = place_of(plain);
  auto packed = place.packed.lock();
  return packed && place.plain.lock() == plain.body
             ? with_gzip_body(plain, std::move(packed))
             : nullptr;
}

void compress(const open_request& call, response_cache& readers,
              client_id client, const http::rendered_ptr& plain,
              std::function<void(const http::rendered_ptr&)> done) {
  auto body = plain->body;
  // The job holds the body, so no other one can have this address meanwhile.
  auto address = reinterpret_cast<std::uintptr_t>(body.get());
  long_read job{
      .run = [body](const cancel_check& is_canceled) -> http::rendered_ptr {
        auto packed = gzip_unless_canceled(*body, is_canceled);
        return packed ? http::text_reply(*std::move(packed)) : nullptr;
      },
      .size = [bytes = body->size()] { return size_of_body_job(bytes); },
      .key = "gzip " + std::to_string(address),
      .client = client,
      .presence = call.presence()};
  auto on_packed = [plain,
                    done = std::move(done)](const http::rendered_ptr& packed) {
    if (packed->status != 200)
      return done(plain);
    bool is_short = packed->body->size() <= retained_gzip_bytes_max;
    place_of(*plain) = {plain->body, packed->body,
                        is_short ? packed->body : nullptr};
    done(with_gzip_body(*plain, packed->body));
  };
  readers.run_job(call.actor(), std::move(job), on_packed);
}

} // namespace praetor::actors
