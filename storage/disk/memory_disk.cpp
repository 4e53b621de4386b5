#include "storage/disk/memory_disk.hpp"

#include "protocol/base/assert.hpp"

#include <algorithm>
#include <utility>

namespace praetor::storage {
namespace {

class memory_file final : public file {
public:
  explicit memory_file(std::shared_ptr<std::string> bytes)
      : bytes_(std::move(bytes)) {}

  status append(std::string_view bytes) override {
    bytes_->append(bytes);
    return {};
  }
  status write_at(std::uint64_t offset, std::string_view bytes) override {
    PRAETOR_ASSERT(offset <= bytes_->size());
    auto over = std::min(bytes.size(), bytes_->size() - offset);
    bytes_->replace(offset, over, bytes);
    return {};
  }
  status reserve(std::uint64_t size) override {
    if (size > bytes_->size())
      bytes_->resize(size);
    return {};
  }
  status sync() override { return {}; }
  result<std::uint64_t> size() const override { return bytes_->size(); }
  result<std::string> read_at(std::uint64_t offset,
                              std::size_t size) const override {
    if (offset >= bytes_->size())
      return std::string();
    return bytes_->substr(offset, size);
  }
  status truncate(std::uint64_t size) override {
    PRAETOR_ASSERT(size <= bytes_->size());
    bytes_->resize(size);
    return {};
  }

private:
  std::shared_ptr<std::string> bytes_;
};

error missing(const std::string& path) {
  return fail(errc::not_found, path + ": no such file in memory");
}

} // namespace

result<std::unique_ptr<file>> memory_disk::open(const std::string& path,
                                                open_mode mode) {
  auto found = files_.find(path);
  if (found == files_.end() && mode == open_mode::existing)
    return missing(path);
  if (found != files_.end() && mode == open_mode::create_new)
    return fail(errc::conflict, path + ": the file already exists in memory");
  if (found == files_.end())
    found = files_.emplace(path, std::make_shared<std::string>()).first;
  return std::unique_ptr<file>(std::make_unique<memory_file>(found->second));
}

result<std::string> memory_disk::read_all(const std::string& path,
                                          std::size_t size_max) {
  auto found = files_.find(path);
  if (found == files_.end())
    return missing(path);
  if (found->second->size() > size_max)
    return fail(errc::too_large,
                path + ": " + std::to_string(found->second->size()) +
                    " bytes; the limit is " + std::to_string(size_max));
  return *found->second;
}

status memory_disk::rename(const std::string& from, const std::string& to) {
  auto found = files_.find(from);
  if (found == files_.end())
    return missing(from);
  auto bytes = std::move(found->second);
  files_.erase(found);
  files_[to] = std::move(bytes);
  return {};
}

status memory_disk::remove(const std::string& path) {
  return files_.erase(path) > 0 ? status() : missing(path);
}

result<std::vector<std::string>>
memory_disk::list(const std::string& directory) {
  auto within = directory + "/";
  std::vector<std::string> names;
  for (auto at = files_.lower_bound(within);
       at != files_.end() && at->first.starts_with(within); ++at)
    if (auto name = at->first.substr(within.size());
        name.find('/') == std::string::npos)
      names.push_back(std::move(name));
  return names;
}

} // namespace praetor::storage
