#include "actors/gossip/member_recorder.hpp"

#include "actors/base/log_line.hpp"
#include "actors/gossip/member_tags.hpp"
#include "actors/messages/common_jobs.hpp"
#include "storage/disk/framed_file.hpp"

namespace praetor::actors {
namespace {

constexpr std::uint32_t members_magic = 0x4d4c5250; // "PRLM"

void write(member_recorder_ptr self) {
  auto& state = self->state;
  model::known_members now;
  now.left = state.left;
  for (auto& [name, one] : state.known)
    // Gossip accepts the port 0 from other members; the file does not.
    if (one.port != 0 && now.others.size() < model::known_members_max)
      now.others.push_back(one);
  auto ok = state.file->save(now);
  process_jobs().report(data_dir_job, ok, "members");
  if (!ok)
    log::warn("agent: failed to save the member list: {}", ok.failure().text);
}

void write_soon(member_recorder_ptr self) {
  if (std::exchange(self->state.due, true))
    return;
  self->delayed_send(self, member_write_delay, at::flush::value);
}

// Members that failed may be back before this node is, so they are kept;
// members that left are removed.
void on_news(member_recorder_ptr self, const pool_event& news) {
  auto& state = self->state;
  auto* heard = std::get_if<gossip::member_change>(&news.what);
  if (!heard || state.left || heard->who.name == state.self)
    return;
  auto& who = heard->who;
  bool gone = heard->what == gossip::change::left ||
              heard->what == gossip::change::reaped;
  if (gone) {
    if (state.known.erase(who.name) > 0)
      write_soon(self);
    return;
  }
  model::known_member now{who.name, who.at.host, who.at.port, tag(who, "id"),
                          !is_server(who) && !is_unconfirmed_server(who)};
  auto& known = state.known[who.name];
  if (known == now)
    return;
  known = std::move(now);
  if (known.is_client)
    return write_soon(self);
  // After a crash, this address may be the only way back into the cluster.
  state.due = true;
  self->send(self, at::flush::value);
}

} // namespace

member_file::member_file(std::shared_ptr<storage::disk> on,
                         std::string directory, std::string name)
    : disk_(std::move(on)), directory_(std::move(directory)),
      name_(std::move(name)) {
  PRAETOR_ASSERT(disk_);
}

model::known_members member_file::load() {
  auto bytes = disk_->read_all(directory_ + "/" + name_, member_file_bytes_max);
  if (!bytes && bytes.failure().code == errc::not_found)
    return {};
  auto read = [&]() -> result<model::known_members> {
    if (!bytes)
      return bytes.failure();
    auto content = storage::unframe(members_magic, *bytes);
    if (!content)
      return content.failure();
    return model::decode_known_members(*content);
  };
  auto found = read();
  if (found)
    return *std::move(found);
  log::warn("agent: failed to load the saved member list, ignoring it: "
            "file={}/{} error=\"{}\"",
            directory_, name_, found.failure().text);
  return {};
}

status member_file::save(const model::known_members& what) {
  return storage::replace_file(
      *disk_, directory_, name_,
      storage::frame(members_magic, model::encode(what)));
}

member_recorder_actor::behavior_type
member_recorder(member_recorder_ptr self, std::shared_ptr<member_file> file,
                const std::string& name) {
  self->state.file = std::move(file);
  self->state.self = name;
  return {
      [=](at::report, const pool_event& news) { on_news(self, news); },
      [=](at::flush) {
        if (std::exchange(self->state.due, false) && !self->state.left)
          write(self);
      },
      [=](at::leave) {
        self->state.left = true;
        write(self);
        return true;
      },
  };
}

} // namespace praetor::actors
