#include "actors/backup/transfers.hpp"

#include "actors/base/log_line.hpp"
#include "http/replies.hpp"

namespace praetor::actors {
namespace {

// A client with HTTP/1.0 needs the archive in one response.
constexpr std::size_t whole_archive_bytes_max = std::size_t{256} << 20;

http::rendered_ptr lost_transfer() {
  return http::error_reply(
      500, "failed to continue the snapshot transfer: it has expired, or the "
           "connection to its server was lost; try again");
}

} // namespace

http::rendered_ptr archive_transfers::send(const archive_request& request,
                                           std::int64_t now_ms) {
  auto current = resume(request.step);
  if (request.step.id.empty())
    current.download = std::make_unique<archive_encoder>(
        *request.state, request.in_term, now_ms,
        request.for_consul ? archive_format::consul : archive_format::praetor);
  if (!current.download)
    return lost_transfer();
  auto& encoder = *current.download;
  auto body = encoder.next();
  while (request.step.type == http::transfer_step::kind::last &&
         !encoder.is_complete()) {
    body += encoder.next();
    if (body.size() > whole_archive_bytes_max)
      return http::error_reply(
          500, "failed to save the snapshot: it exceeds the limit of " +
                   std::to_string(whole_archive_bytes_max) +
                   " bytes for HTTP/1.0; use HTTP/1.1");
  }
  current.offset += body.size();
  http::rendered response;
  response.content_type = "application/x-gzip";
  response.index = encoder.facts().index;
  if (!encoder.left_out().empty())
    response.headers.push_back({left_out_header, encoder.left_out()});
  response.body = std::make_shared<const std::string>(std::move(body));
  if (!encoder.is_complete())
    return suspend(request.step.id, std::move(current), std::move(response));
  log::info("agent.snapshot: saved snapshot {} ({} bytes)", encoder.facts().id,
            current.offset);
  return std::make_shared<http::rendered>(std::move(response));
}

std::variant<http::rendered_ptr, opened_archive>
archive_transfers::receive(const http::transfer_step& step,
                           std::string_view chunk) {
  auto current = resume(step);
  if (step.id.empty())
    current.upload = std::make_unique<archive_decoder>();
  if (!current.upload)
    return lost_transfer();
  if (auto ok = current.upload->feed(chunk); !ok)
    return http::error_reply(500, ok.failure().text);
  current.offset += chunk.size();
  if (step.type == http::transfer_step::kind::more)
    return suspend(step.id, std::move(current), {});
  auto archive = current.upload->finish();
  if (!archive)
    return http::error_reply(500, archive.failure().text);
  return *std::move(archive);
}

void archive_transfers::sweep() {
  for (auto& [id, waiting] : suspended_)
    waiting.idle += transfer_sweep_interval;
  std::erase_if(suspended_, [](const auto& entry) {
    return entry.second.idle > transfer_idle_max;
  });
}

archive_transfers::transfer
archive_transfers::resume(const http::transfer_step& step) {
  auto entry = suspended_.extract(step.id);
  if (!entry || entry.mapped().offset != step.offset)
    return {};
  return std::move(entry.mapped());
}

http::rendered_ptr archive_transfers::suspend(std::string id, transfer current,
                                              http::rendered response) {
  if (suspended_.size() >= transfers_max) {
    // Clients that have stopped reading must not prevent a backup.
    auto stalest = std::ranges::max_element(
        suspended_, {}, [](const auto& entry) { return entry.second.idle; });
    if (stalest->second.idle <= transfer_sweep_interval)
      return http::error_reply(
          429, "too many snapshot transfers: this server's limit is " +
                   std::to_string(transfers_max));
    suspended_.erase(stalest);
  }
  if (id.empty())
    id = make_id_();
  current.idle = {};
  suspended_[id] = std::move(current);
  response.headers.push_back({http::transfer_header, std::move(id)});
  return std::make_shared<http::rendered>(std::move(response));
}

} // namespace praetor::actors
