#include "actors/serving/backup_requests.hpp"

#include "actors/backup/backup_keeper.hpp"
#include "actors/backup/backup_plan.hpp"
#include "actors/backup/backup_store.hpp"
#include "actors/backup/backup_writer.hpp"
#include "actors/runtime/api_client.hpp"
#include "actors/runtime/blocking_worker.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/serving/cluster_status.hpp"
#include "actors/transport/carrier.hpp"
#include "http/cloud/backup_list.hpp"
#include "http/uri.hpp"

namespace praetor::actors {

struct backup_access {
  backup_settings settings;            // of the worker, like the store
  std::unique_ptr<backup_store> store; // null without a path
  /// The server's own setting. It saves backups there before the cluster has a
  /// location, and while it cannot write to that.
  std::string own_path;
  std::shared_ptr<storage::undo_files> undo_files;
  blocking_worker worker;
  std::atomic<int> pending = 0;
};

namespace {

// Bounds the queue while a bucket or a network file system hangs.
constexpr int pending_backup_requests_max = 16;

http::rendered_ptr backup_part_reply(std::string bytes) {
  auto response = std::make_shared<http::rendered>();
  response->content_type = "application/octet-stream";
  response->body = std::make_shared<const std::string>(std::move(bytes));
  return response;
}

void follow_backup_target(backup_access& access, const backup_target& target) {
  access.settings.encryption_key_file = target.key_file;
  if (std::exchange(access.settings.path, target.path) != target.path)
    access.store =
        target.path.empty() ? nullptr : open_backup_store(target.path);
}

std::unique_ptr<backup_store> open_fallback(const backup_access& access) {
  return is_backup_fallback(access.own_path, access.settings.path)
             ? open_backup_store(access.own_path)
             : nullptr;
}

result<std::string> list_own_backups(backup_access& access) {
  auto files = access.store ? access.store->list() : std::vector<stored_file>();
  http::cloud::backup_listing listing{{access.settings.path, {}}};
  if (files)
    listing.current.files = *files;
  else
    listing.failure = files.failure().text;
  if (auto fallback = open_fallback(access))
    if (auto earlier = fallback->list())
      listing.fallback = {access.own_path, *earlier};
  if (auto replaced = access.undo_files->list())
    listing.before_restore = {access.undo_files->path(), *replaced};
  // An outage of the location must not hide the way back from a restore.
  if (!files && listing.before_restore.files.empty())
    return fail(errc::io, listing.failure);
  return http::cloud::encode_backup_listing(listing);
}

result<std::string> read_own_backup(backup_access& access,
                                    const http::backup_selector& backup) {
  const http::range_source undo_file = std::bind_front(
      &storage::undo_files::read, access.undo_files, backup.name);
  const bool is_undo_file = static_cast<bool>(undo_file(0, 1));
  if (!access.store && !is_undo_file)
    return fail(errc::not_found, "snapshot.path is not set on this server");
  auto keys = http::read_backup_keys(access.settings.encryption_key_file);
  if (!keys)
    return keys.failure();
  if (is_undo_file) {
    auto reader = http::backup_reader::open(undo_file, *keys);
    return reader ? reader->part(backup.part) : reader.failure();
  }
  const auto fallback = open_fallback(access);
  auto* store = fallback && fallback->read(backup.name, 0, 1)
                    ? fallback.get()
                    : access.store.get();
  auto reader = http::backup_reader::open(
      std::bind_front(&backup_store::read, store, backup.name), *keys);
  return reader ? reader->part(backup.part) : reader.failure();
}

// An authorized request.
struct backup_call {
  using server_list = std::vector<http::server_status>;

  open_request to;
  const serving_parts* with;
  http::snapshot_action action;

  bool is_list() const {
    return action.use == http::snapshot_use::list_backups;
  }

  void respond_off_loop(
      const std::function<result<std::string>(backup_access&)>& job) const {
    auto access = with->stored_backups;
    if (access->pending >= pending_backup_requests_max) {
      to.answer(http::error_reply(
          429, "too many requests are waiting for snapshot.path"));
      return;
    }
    ++access->pending;
    using outcome = result<http::rendered_ptr>;
    const bool is_json = is_list();
    const bool pretty = action.pretty;
    const auto target = with->backups->load()->target;
    const std::function<outcome()> render = [=]() -> outcome {
      if (target)
        follow_backup_target(*access, *target);
      auto body = job(*access);
      --access->pending;
      if (!body)
        return body.failure();
      return is_json ? http::json_reply(*std::move(body), pretty)
                     : backup_part_reply(*std::move(body));
    };
    auto respond = [to = to](const outcome& response) {
      if (response)
        return to.answer(*response);
      const auto& failure = response.failure();
      to.answer(http::error_reply(failure.code == errc::not_found ? 404 : 500,
                                  failure.text));
    };
    access->worker.run<http::rendered_ptr>(to.actor(), render,
                                           if_awaited<outcome>(to, respond));
  }

  void call_server(const http::server_status& server, const std::string& target,
                   const api_callback& done) const {
    if (server.address.empty())
      return done({.body = "its address is unknown"});
    call_api(
        to.actor(),
        {.receiver = caf::actor_cast<rpc_server_actor>(with->carrier->reach(
             server.address, rpc_server_name, io::priority::bulk)),
         .unreachable_text = "failed to connect to the server"},
        {.target = target,
         .token = action.options.token,
         .node = with->node_context->node_name},
        done);
  }

  void list_all(const server_list& servers) const {
    auto responses =
        std::make_shared<std::multimap<std::string, http::api_response>>();
    auto merge = [responses,
                  running = backup_label_of(*with->readers->newest().shared())](
                     backup_access&) {
      std::vector<http::cloud::server_backups> listings;
      for (const auto& [name, response] : *responses)
        listings.push_back(
            {name, response.decode(http::cloud::decode_backup_listing)});
      return http::cloud::render_backup_list(listings, running);
    };
    for (const auto& server : servers) {
      auto record = [*this, responses, merge, name = server.name,
                     count = servers.size()](const http::api_response& reply) {
        responses->emplace(name, reply);
        if (responses->size() == count)
          respond_off_loop(merge);
      };
      call_server(server, "/v1/snapshot/list?local-only=true",
                  if_awaited<http::api_response>(to, record));
    }
  }

  void relay_part(const server_list& servers) const {
    const auto& backup = action.backup;
    auto server =
        std::ranges::find(servers, backup.server, &http::server_status::name);
    if (server == servers.end())
      return to.answer(http::error_reply(404, "?node does not name a server"));
    auto respond = [to = to](const http::api_response& reply) {
      to.answer(reply.is_ok()
                    ? backup_part_reply(reply.body)
                    : http::error_reply(reply.status == 0 ? 500 : reply.status,
                                        reply.body));
    };
    call_server(*server,
                "/v1/snapshot/backup/" + backup.name +
                    "?part=" + std::to_string(backup.part),
                if_awaited<http::api_response>(to, respond));
  }

  void run() const {
    if (action.backup.is_local && is_list())
      return respond_off_loop(list_own_backups);
    if (action.backup.is_local)
      return respond_off_loop([backup = action.backup](backup_access& access) {
        return read_own_backup(access, backup);
      });
    auto on_servers = [*this](const cluster_view& raft) {
      if (raft.failure.code != errc::ok)
        return refuse(to, raft.failure);
      auto servers = describe_servers(raft, *with->readers->newest().shared());
      if (servers.empty())
        return refuse(to, fail(errc::unavailable,
                               "this server has not joined a cluster yet"));
      is_list() ? list_all(servers) : relay_part(servers);
    };
    constexpr bool allows_stale = true;
    request(to.actor(), with->cluster, at::members::value, allows_stale)
        .then(if_awaited<cluster_view>(to, on_servers), answer_failure(to));
  }
};

} // namespace

std::shared_ptr<backup_access>
make_backup_access(const agent_config& config,
                   std::shared_ptr<storage::undo_files> undo_files) {
  if (!config.server)
    return nullptr;
  const auto& settings = config.backups;
  auto access = std::make_shared<backup_access>();
  access->settings = settings;
  access->own_path = settings.path;
  access->undo_files = std::move(undo_files);
  if (!settings.path.empty())
    access->store = open_backup_store(settings.path);
  return access;
}

void execute_backup_request(const open_request& to, const serving_parts& with,
                            const http::snapshot_action& action) {
  if (!with.stored_backups)
    return refuse(to, fail(errc::unsupported, "this node has no backups"));
  auto authorize =
      [call = backup_call{to, &with, action}](const model::rights& who) {
        using model::access, model::resource;
        // A backup contains every secret, like a snapshot.
        auto ok = !who ? status()
                  : call.is_list()
                      ? require(*who, resource::operators, access::read)
                      : require(*who, resource::acl, access::write);
        ok ? call.run() : refuse(call.to, ok.failure());
      };
  constexpr bool allows_stale = true;
  with_rights(to, with, action.options.token, authorize, allows_stale);
}

http::rendered_ptr with_servers(const serving_parts& with,
                                const http::rendered& archive) {
  std::string list;
  for (const auto& [id, address] : servers_in_raft(with.readers->source()))
    list += (list.empty() ? "" : ",") + http::encode_query(id) + "=" + address;
  auto response = std::make_shared<http::rendered>(archive);
  response->headers.push_back({"X-Praetor-Servers", std::move(list)});
  return response;
}

} // namespace praetor::actors
