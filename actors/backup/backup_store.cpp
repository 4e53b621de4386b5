#include "actors/backup/backup_store.hpp"

#include "actors/messages/job_board.hpp"
#include "http/cloud/s3_bucket.hpp"
#include "storage/disk/backups.hpp"
#include "storage/disk/posix_disk.hpp"

namespace praetor::actors {
namespace {

class directory_store final : public backup_store {
public:
  directory_store(std::shared_ptr<storage::disk> disk, std::string path)
      : disk_(std::move(disk)), path_(std::move(path)) {}

  result<std::vector<stored_file>> list() override {
    return storage::list_backup_files(*disk_, path_);
  }

  result<std::string> read(const std::string& name, std::uint64_t offset,
                           std::size_t size) override {
    auto file = disk_->open(path_ + "/" + name, storage::open_mode::existing);
    return file ? (*file)->read_at(offset, size) : file.failure();
  }

  result<std::uint64_t> write(wall_ns created_at, const chunk_source& next,
                              const verifier& verify) override {
    return storage::write_backup(
        *disk_, path_, created_at, next, [&](const storage::file& written) {
          return verify(std::bind_front(&storage::file::read_at, &written));
        });
  }

  status create_empty(const std::string& name) override {
    return storage::write_and_sync(*disk_, path_ + "/" + name, "");
  }

  status remove(const std::string& name) override {
    return disk_->remove(path_ + "/" + name);
  }

private:
  std::shared_ptr<storage::disk> disk_;
  std::string path_;
};

class bucket_store final : public backup_store {
public:
  explicit bucket_store(http::cloud::s3_location location)
      : bucket_(std::move(location)) {
    // They keep a new bucket out of the plan, but must not stop one in use.
    bucket_.skip_unsupported_settings();
  }

  result<std::vector<stored_file>> list() override { return bucket_.list(); }

  result<std::string> read(const std::string& name, std::uint64_t offset,
                           std::size_t size) override {
    return bucket_.read(name, offset, size);
  }

  // S3 cannot rename an object, so it is verified under its final name.
  result<std::uint64_t> write(wall_ns created_at, const chunk_source& next,
                              const verifier& verify) override {
    auto name = backup_name(created_at);
    std::uint64_t bytes = 0;
    auto ok = bucket_.write(name, [&] {
      auto chunk = next();
      bytes += chunk ? chunk->size() : 0;
      return chunk;
    });
    report_encryption();
    if (ok)
      ok = verify(std::bind_front(&bucket_store::read, this, name));
    if (ok)
      return bytes;
    static_cast<void>(bucket_.remove(name));
    return ok.failure();
  }

  status create_empty(const std::string& name) override {
    return bucket_.write(name, [] { return std::string(); });
  }

  status remove(const std::string& name) override {
    return bucket_.remove(name);
  }

private:
  void report_encryption() const {
    static constexpr job_kind job{
        .name = "backup-encryption",
        .problem = "Backups may not use the bucket's own KMS key",
        .advice = "Allow s3:GetEncryptionConfiguration on the bucket, or add "
                  "sse or sse_kms_key_id to its URL.",
        .level = health::severity::note,
        .grace = {},
        .is_leader_only = true};
    const auto& guess = bucket_.guessed_encryption();
    process_jobs().set_problem(
        job,
        guess.empty() ? "" : "its policy demands a header, which is " + guess);
  }

  http::cloud::s3_bucket bucket_;
};

} // namespace

std::unique_ptr<backup_store> open_backup_store(const std::string& path) {
  if (!http::cloud::is_s3_url(path))
    return open_backup_directory(std::make_shared<storage::posix_disk>(), path);
  auto location = http::cloud::parse_s3_url(path);
  PRAETOR_ASSERT(location);
  return std::make_unique<bucket_store>(*std::move(location));
}

std::unique_ptr<backup_store>
open_backup_directory(std::shared_ptr<storage::disk> disk, std::string path) {
  return std::make_unique<directory_store>(std::move(disk), std::move(path));
}

} // namespace praetor::actors
