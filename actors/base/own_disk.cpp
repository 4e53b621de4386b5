#include "actors/base/own_disk.hpp"

#include "storage/disk/posix_disk.hpp"

#include <thread>

namespace praetor::actors {
namespace {

error no_space(const std::string& call) {
  return fail(errc::disk_full, call + ": No space left on device");
}

// Nothing of a lab outlasts the machine, so the real disk is not waited for.
status sync_outcome(const lab_machine& machine, const std::string& path) {
  if (machine.do_syncs_fail)
    return fail(errc::io, "fsync " + path + ": Input/output error");
  return {};
}

class faulty_file final : public storage::file {
public:
  faulty_file(std::unique_ptr<file> sound, std::string path, lab_machine& of)
      : sound_(std::move(sound)), path_(std::move(path)), machine_(of) {}

  status append(std::string_view bytes) override {
    return machine_.is_disk_full ? no_space("write " + path_)
                                 : sound_->append(bytes);
  }
  status write_at(std::uint64_t offset, std::string_view bytes) override {
    return has_room(offset + bytes.size()) ? sound_->write_at(offset, bytes)
                                           : no_space("write " + path_);
  }
  status reserve(std::uint64_t size) override {
    return has_room(size) ? sound_->reserve(size)
                          : no_space("reserve " + path_);
  }
  // The wait ends early if the disk is repaired meanwhile.
  status sync() override {
    auto began = machine_.now.load();
    while (machine_.now.load() < began + machine_.sync_time.load())
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
    return sync_outcome(machine_, path_);
  }
  result<std::uint64_t> size() const override { return sound_->size(); }
  result<std::string> read_at(std::uint64_t offset,
                              std::size_t size) const override {
    return sound_->read_at(offset, size);
  }
  status truncate(std::uint64_t size) override {
    return sound_->truncate(size);
  }

private:
  bool has_room(std::uint64_t upto) const {
    if (!machine_.is_disk_full)
      return true;
    auto have = sound_->size();
    return have && upto <= *have;
  }

  std::unique_ptr<file> sound_;
  std::string path_;
  lab_machine& machine_;
};

class faulty_disk final : public storage::posix_disk {
public:
  explicit faulty_disk(lab_machine& of) : machine_(of) {}

  result<std::unique_ptr<storage::file>>
  open(const std::string& path, storage::open_mode mode) override {
    using enum storage::open_mode;
    if (machine_.is_disk_full && mode != existing &&
        !posix_disk::open(path, existing))
      return no_space("open " + path);
    auto opened = posix_disk::open(path, mode);
    if (opened)
      *opened =
          std::make_unique<faulty_file>(std::move(*opened), path, machine_);
    return opened;
  }
  status sync_directory(const std::string& directory) override {
    return sync_outcome(machine_, directory);
  }
  result<storage::disk_space> space(const std::string& directory) override {
    auto room = posix_disk::space(directory);
    if (room && machine_.is_disk_full)
      room->free = 0;
    return room;
  }

private:
  lab_machine& machine_;
};

} // namespace

std::unique_ptr<storage::disk> make_lab_disk(lab_machine& of) {
  return std::make_unique<faulty_disk>(of);
}

std::unique_ptr<storage::disk> make_own_disk() {
  if (own_lab_machine)
    return make_lab_disk(*own_lab_machine);
  return std::make_unique<storage::posix_disk>();
}

} // namespace praetor::actors
