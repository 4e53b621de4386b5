#pragma once

#include "storage/disk/disk.hpp"

namespace praetor::actors::sim {

/// Lends the disk to actors that want to own one. It outlives them.
class borrowed_disk final : public storage::disk {
public:
  explicit borrowed_disk(storage::disk& from) : from_(from) {}

  result<std::unique_ptr<storage::file>>
  open(const std::string& path, storage::open_mode mode) override {
    return from_.open(path, mode);
  }
  result<std::string> read_all(const std::string& path,
                               std::size_t size_max) override {
    return from_.read_all(path, size_max);
  }
  status rename(const std::string& from, const std::string& to) override {
    return from_.rename(from, to);
  }
  status remove(const std::string& path) override { return from_.remove(path); }
  result<std::vector<std::string>> list(const std::string& directory) override {
    return from_.list(directory);
  }
  status create_directory(const std::string& directory) override {
    return from_.create_directory(directory);
  }
  status sync_directory(const std::string& directory) override {
    return from_.sync_directory(directory);
  }

private:
  storage::disk& from_;
};

} // namespace praetor::actors::sim
