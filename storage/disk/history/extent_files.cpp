#include "storage/disk/history/extent_files.hpp"

#include <charconv>

namespace praetor::storage {

struct extent_file {
  std::uint64_t number = 0;
  std::string path;
  std::unique_ptr<file> handle; // null if the file is missing
  damage_reporter report;
  std::atomic<bool> is_damaged = false;
  std::uint64_t written = 0;
  std::uint64_t synced = 0;
};

namespace {

constexpr std::string_view history_suffix = ".history";

struct extent_place {
  std::uint64_t offset = 0;
  std::uint64_t size = 0;
  std::uint32_t crc = 0;
};

class file_extent final : public stored_bytes {
public:
  file_extent(std::shared_ptr<extent_file> source, extent_place place)
      : file_(std::move(source)), place_(place) {}

  result<std::string> read() const override {
    auto bytes = read_and_verify();
    if (!bytes)
      return report(bytes.failure());
    return bytes;
  }

  error report_invalid() const override {
    return report(corrupt("failed to decode the data"));
  }

  std::string reference() const override {
    std::string bytes;
    byte_writer out(bytes);
    for (auto number : {file_->number, place_.offset, place_.size})
      out.varint(number);
    out.u32(place_.crc);
    return bytes;
  }

private:
  error report(error failure) const {
    if (!file_->is_damaged.exchange(true))
      file_->report(failure);
    return failure;
  }

  error corrupt(const char* cause) const {
    return fail(errc::corrupt, file_->path + " at offset " +
                                   std::to_string(place_.offset) + ": " +
                                   cause);
  }

  result<std::string> read_and_verify() const {
    if (!file_->handle)
      return fail(errc::corrupt, file_->path + ": the file is missing");
    auto size = file_->handle->size();
    if (!size)
      return size.failure();
    if (place_.size > *size || place_.offset > *size - place_.size)
      return fail(errc::corrupt, file_->path + ": the file is truncated");
    auto bytes = file_->handle->read_at(place_.offset, place_.size);
    if (bytes && crc32c(*bytes) != place_.crc)
      return corrupt("the checksum does not match");
    return bytes;
  }

  std::shared_ptr<extent_file> file_;
  extent_place place_;
};

} // namespace

std::string extent_files::path_of(std::uint64_t number) const {
  return directory_ + "/" + std::to_string(number) +
         std::string(history_suffix);
}

result<std::vector<std::uint64_t>> extent_files::list_numbers() {
  std::vector<std::uint64_t> numbers;
  auto names = disk_->list(directory_);
  if (!names && names.failure().code == errc::not_found)
    return numbers;
  if (!names)
    return names.failure();
  for (const auto& name : *names) {
    std::uint64_t number = 0;
    std::from_chars(name.data(), name.data() + name.size(), number);
    if (path_of(number) == directory_ + "/" + name)
      numbers.push_back(number);
  }
  return numbers;
}

std::shared_ptr<extent_file> extent_files::add(std::uint64_t number,
                                               std::unique_ptr<file> handle) {
  auto added = std::make_shared<extent_file>();
  added->number = number;
  added->path = path_of(number);
  added->handle = std::move(handle);
  added->report = report_;
  last_number_ = std::max(last_number_, number);
  open_[number] = added;
  return added;
}

result<stored_ptr> extent_files::find(std::string_view reference) {
  byte_reader in(reference);
  auto number = in.varint();
  extent_place place{in.varint(), in.varint(), in.u32()};
  if (in.failed() || !in.at_end())
    return fail(errc::corrupt, "a reference to a history file is invalid");
  if (!open_.contains(number)) {
    auto handle = disk_->open(path_of(number), open_mode::existing);
    if (!handle && handle.failure().code != errc::not_found)
      return handle.failure();
    add(number, handle ? *std::move(handle) : nullptr);
  }
  return stored_ptr(std::make_shared<file_extent>(open_[number], place));
}

result<std::shared_ptr<extent_file>> extent_files::create() {
  if (auto ok = disk_->create_directory(directory_); !ok)
    return ok.failure();
  auto numbers = list_numbers();
  if (!numbers)
    return numbers.failure();
  numbers->push_back(last_number_);
  auto number = std::ranges::max(*numbers) + 1;
  auto handle = disk_->open(path_of(number), open_mode::create_new);
  if (!handle)
    return handle.failure();
  if (auto ok = disk_->sync_directory(directory_); !ok)
    return ok.failure();
  return add(number, *std::move(handle));
}

// A removal need not be durable, because the next start repeats it.
status extent_files::remove_unused() {
  std::erase_if(open_,
                [](const auto& item) { return item.second.use_count() == 1; });
  auto numbers = list_numbers();
  if (!numbers)
    return numbers.failure();
  for (auto number : *numbers)
    if (!open_.contains(number))
      if (auto ok = disk_->remove(path_of(number)); !ok)
        return ok;
  return {};
}

bool extent_files::exists(const extent_file& target) {
  return static_cast<bool>(disk_->open(target.path, open_mode::existing));
}

bool extent_writer::rotate(std::uint64_t size_max) {
  auto target = current_.lock();
  PRAETOR_ASSERT(!target || target->synced == target->written);
  if (target && (target->written > size_max || target->is_damaged ||
                 !files_->exists(*target)))
    current_.reset();
  return current_.expired();
}

// Truncating frees the space on a full disk. Its error would hide the first.
error extent_writer::abandon(extent_file& target, error failure) {
  (void)target.handle->truncate(target.synced);
  current_.reset();
  return failure;
}

result<stored_ptr> extent_writer::append(std::string_view bytes) {
  PRAETOR_ASSERT(!bytes.empty());
  auto target = current_.lock();
  if (!target) {
    auto created = files_->create();
    if (!created)
      return created.failure();
    current_ = target = *std::move(created);
  }
  PRAETOR_ASSERT(target->handle);
  if (auto ok = target->handle->append(bytes); !ok)
    return abandon(*target, ok.failure());
  extent_place place{target->written, bytes.size(), crc32c(bytes)};
  target->written += bytes.size();
  return stored_ptr(std::make_shared<file_extent>(std::move(target), place));
}

status extent_writer::sync() {
  auto target = current_.lock();
  if (!target || target->synced == target->written)
    return {};
  PRAETOR_ASSERT(target->synced < target->written);
  if (auto ok = target->handle->sync(); !ok)
    return abandon(*target, ok.failure());
  target->synced = target->written;
  return {};
}

} // namespace praetor::storage
