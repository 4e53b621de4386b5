#include "http/cli/snapshot/snapshot_input.hpp"

#include "http/cli/text.hpp"
#include "http/cloud/s3_bucket.hpp"
#include "http/file.hpp"
#include "http/records/operator/backup_cipher.hpp"

namespace praetor::http::cli {
namespace {

result<range_source> open_s3_object(const std::string& url) {
  auto location = cloud::parse_s3_url(url);
  if (!location)
    return location.failure();
  auto& key = location->prefix;
  if (key.empty())
    return bad_input("the URL names a bucket, but no object");
  key.pop_back();
  auto name = std::exchange(key, {});
  return range_source(
      std::bind_front(&cloud::s3_bucket::read,
                      std::make_shared<cloud::s3_bucket>(*location), name));
}

// Ignores the offsets, because the parts are read in order.
result<range_source> open_sequential(const std::string& path,
                                     std::optional<std::uint64_t>& file_size) {
  auto opened = file_stream::open(path);
  if (!opened)
    return opened.failure();
  file_size = opened->size();
  auto file = std::make_shared<file_stream>(*std::move(opened));
  return range_source(
      [file](std::uint64_t, std::size_t size) -> result<std::string> {
        std::string bytes(size, '\0');
        auto count = file->read(bytes);
        if (!count)
          return count.failure();
        bytes.resize(*count);
        return bytes;
      });
}

result<std::string> fetch_backup_part(const client::client* api,
                                      const std::string& name,
                                      const std::string& server,
                                      std::uint32_t number) {
  auto request = api->write("GET", "/v1/snapshot/backup/" + name);
  request.query.emplace_back("node", server);
  request.query.emplace_back("part", std::to_string(number));
  auto response = api->call(request);
  if (!response || response->status != 200)
    return response ? client::explained(*response) : response.failure();
  return std::move(response->body);
}

} // namespace

result<snapshot_input> snapshot_input::open(const std::string& location,
                                            const std::string& key_file) {
  auto keys = read_backup_keys(key_file);
  if (!keys)
    return keys.failure();
  snapshot_input input;
  auto source = cloud::is_s3_url(location)
                    ? open_s3_object(location)
                    : open_sequential(location, input.size_);
  auto reader = source ? backup_reader::open(*source, *keys) : source.failure();
  if (!reader)
    return reader.failure();
  if (reader->is_encrypted())
    input.size_.reset();
  input.fetch_part_ = std::bind_front(&backup_reader::part, *reader);
  return input;
}

result<snapshot_input> snapshot_input::open_listed(const client::client& api,
                                                   const std::string& name) {
  auto list = fetch_backup_list(api);
  auto failure =
      fail(errc::not_found,
           "open " + name + ": no such file or directory, and " +
               (list ? "'praetor snapshot list' does not have it"
                     : "failed to list the backups: " + list.failure().text));
  if (!list)
    return failure;
  std::vector<boost::json::value> backups;
  for (const auto* field : {"Backups", "BeforeRestore"})
    for (const auto& backup : items_of(member_of(*list, field)))
      backups.push_back(backup);
  for (const auto& backup : backups) {
    if (text_of(backup, "Name") != name)
      continue;
    for (const auto& server : strings_of(member_of(backup, "Servers"))) {
      snapshot_input input;
      input.fetch_part_ =
          std::bind_front(fetch_backup_part, &api, name, server);
      auto ok = input.load_next_part();
      if (ok)
        return input;
      failure = named("server " + printable(server), ok.failure());
    }
  }
  return failure;
}

status snapshot_input::load_next_part() {
  auto part = fetch_part_(parts_loaded_);
  if (!part)
    return part.failure();
  ++parts_loaded_;
  part_ = *std::move(part);
  position_ = 0;
  return {};
}

result<std::size_t> snapshot_input::read(std::span<char> buffer) {
  if (parts_loaded_ == 0 || position_ == backup_part_bytes)
    if (auto ok = load_next_part(); !ok)
      return ok.failure();
  auto count = part_.copy(buffer.data(), buffer.size(), position_);
  position_ += count;
  return count;
}

void declare_key_file_flag(call& c, std::string& key_file) {
  c.flags.text("encryption-key-file", key_file,
               "File with the key of an encrypted backup, as in the setting "
               "snapshot.encryption_key_file.");
}

result<boost::json::value> fetch_backup_list(const client::client& api) {
  auto response = api.call(api.read("/v1/snapshot/list"));
  if (!response)
    return response.failure();
  if (response->status == 404)
    return fail(errc::unsupported,
                "the agent is Consul, which lacks this command");
  if (response->status != 200)
    return client::explained(*response);
  return parse_json_document(response->body);
}

} // namespace praetor::http::cli
