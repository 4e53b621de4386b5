#include "http/cli/snapshot/snapshot_file.hpp"

#include "http/cli/interrupt_guard.hpp"
#include "http/cli/snapshot/progress_line.hpp"
#include "http/records/operator/snapshot_archive.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>

namespace praetor::http::cli {
namespace {

result<client::response> download_snapshot(const client::client& api,
                                           client::request& request,
                                           const std::string& path,
                                           std::ostream& errors) {
  constexpr const char* write_error = "Error writing unverified snapshot file";
  auto file = file_stream::create_secret(path);
  if (!file)
    return named(write_error, file.failure());
  progress_line progress(errors, "Saving snapshot");
  status written;
  request.sink = [&](std::string_view bytes) {
    progress.advance(bytes.size());
    written = file->write(bytes);
    return written.has_value();
  };
  auto response = api.call_ok(request);
  request.sink = nullptr;
  if (response)
    written = file->sync();
  if (!written)
    return named(write_error, written.failure());
  return response ? response
                  : named("Error saving snapshot", response.failure());
}

status verify_download(const std::string& path, std::ostream& errors) {
  auto file = snapshot_input::open(path, "");
  if (!file)
    return named("Error opening snapshot file for verify", file.failure());
  auto facts = read_snapshot(*file, errors);
  if (!facts)
    return named("Error verifying snapshot file", facts.failure());
  return {};
}

} // namespace

std::optional<int> parse_file_name(call& c) {
  if (auto code = c.parse())
    return code;
  if (c.arguments().empty())
    return c.refuse("Missing FILE argument");
  if (c.arguments().size() > 1)
    return c.refuse(c.excess(1));
  return std::nullopt;
}

result<archive_facts> read_snapshot(snapshot_input& file, std::ostream& errors,
                                    const state_visitor& visit) {
  progress_line progress(errors, "Verifying snapshot", file.size());
  archive_reader reader(visit);
  std::string buffer(std::size_t{256} << 10, '\0');
  for (;;) {
    auto size = file.read(buffer);
    if (!size)
      return size.failure();
    if (*size == 0)
      return reader.finish();
    if (auto ok = reader.feed({buffer.data(), *size}); !ok)
      return ok.failure();
    progress.advance(*size);
  }
}

result<client::response> save_snapshot(const client::client& api,
                                       client::request request,
                                       const std::string& name,
                                       const std::string& unverified,
                                       std::ostream& errors) {
  const interrupt_guard guard({.file_to_remove = unverified});
  auto response = download_snapshot(api, request, unverified, errors);
  auto ok = response ? verify_download(unverified, errors) : response.failure();
  if (ok && std::rename(unverified.c_str(), name.c_str()) != 0)
    ok = fail(errc::io, "Error renaming \"" + unverified + "\" to \"" + name +
                            "\": " + std::strerror(errno));
  if (ok)
    return response;
  static_cast<void>(std::remove(unverified.c_str()));
  return ok.failure();
}

result<client::response> upload_snapshot(const client::client& api,
                                         client::request request,
                                         snapshot_input& file,
                                         std::ostream& errors) {
  request.source_bytes = file.size();
  progress_line progress(errors, "Uploading snapshot", request.source_bytes);
  status read;
  std::uint64_t sent = 0;
  std::optional<interrupt_guard> guard;
  request.source = [&](std::span<char> buffer) -> std::optional<std::size_t> {
    auto size = file.read(buffer);
    if (!size) {
      read = size.failure();
      return std::nullopt;
    }
    sent += *size;
    progress.advance(*size);
    if (*size == 0 || sent == request.source_bytes) {
      progress.show("Uploaded; waiting for the servers");
      if (request.path != "/v1/snapshot/plan")
        guard.emplace(interrupt_guard::actions{
            .notice = "\nThe snapshot is already uploaded, so the servers may "
                      "still restore it. Their logs show the result.\n"});
    }
    return *size;
  };
  auto response = api.call(request);
  if (!read)
    return read.failure();
  if (!response || response->status == 200)
    return response;
  // Scripts for Consul may match the error of a full restore.
  return request.path == "/v1/snapshot" ? client::unexpected(*response)
                                        : client::explained(*response);
}

} // namespace praetor::http::cli
