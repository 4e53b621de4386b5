#pragma once

// An in-memory disk for tests that keeps exactly the promises of
// storage/disk/disk.hpp. Faults are set by name and depend only on their
// arguments, so one seed gives one run. A path's directory is everything before
// its last slash.

#include "protocol/base/prng.hpp"
#include "storage/disk/disk.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace praetor::storage {

/// The unit that is either written or lost in a power failure.
inline constexpr std::size_t simulated_sector_size = 512;

class simulated_disk final : public disk {
public:
  simulated_disk();
  ~simulated_disk() override;
  simulated_disk(const simulated_disk&) = delete;
  simulated_disk& operator=(const simulated_disk&) = delete;

  // -- faults ----------------------------------------------------------------

  struct crash_options {
    /// In the file written last, this many bytes written after the last sync
    /// survive, in the order of writing, together with earlier cuts and
    /// reservations. If absent, and in all other files, nothing unsynced
    /// survives.
    std::optional<std::size_t> torn_bytes;
    /// The lost bytes read as zeros instead of being absent, as if the file had
    /// grown on disk before its blocks were written.
    bool zero_rest = false;
    /// Names that were created, changed or removed survive even if their
    /// directory was not synced.
    bool keep_names = false;
    /// A seed that decides for each sector of each unsynced write, in every
    /// file, whether it survives: disks write in any order. Cannot be combined
    /// with `torn_bytes`.
    std::optional<std::uint64_t> scatter;
  };
  /// Simulates a power failure. Open files become unusable, and pending faults
  /// are cancelled. Decayed bytes stay decayed.
  void crash(crash_options how);
  void crash() { crash(crash_options{}); }
  /// Cancels all pending faults.
  void mend();

  /// The n-th call from now on fails with errc::io (0 is the next one). A write
  /// that fails this way has written half of its bytes. With `for_good`, every
  /// later call fails, too.
  void fail_call(std::size_t n, bool for_good = false);
  /// Lets every sync fail from now on.
  void fail_syncs(bool on) { syncs_fail_ = on; }
  bool do_syncs_fail() const { return syncs_fail_; }
  /// The n-th read of this file from now on fails with errc::io; with an empty
  /// path, the n-th read of any file. With `for_good`, every later one fails,
  /// too.
  void fail_read(std::string path, std::size_t n = 0, bool for_good = false);
  /// The disk is full after this many more bytes. Removing and cutting files
  /// frees space. Nothing: no limit.
  void set_room(std::optional<std::size_t> bytes) { room_ = bytes; }
  const std::optional<std::size_t>& room() const { return room_; }
  /// How a full copy-on-write file system fails, also within reserved space. A
  /// write gets half of its bytes through. A sync forgets the unsynced changes,
  /// which can still be read but never become durable.
  enum class shortage : unsigned char { none, in_writes, in_syncs };
  /// It begins after `calls` further calls.
  void set_shortage(shortage kind, std::size_t calls = 0) {
    shortage_ = kind;
    shortage_after_ = calls_ + calls;
  }

  struct place {
    std::string path;
    std::size_t offset = 0;
    friend bool operator==(const place&, const place&) = default;
  };
  /// Flips a bit of a durable file. The place must be within the file.
  void flip_bit(const place& at, unsigned bit = 0);
  /// Flips a bit at a place drawn from the seed `drawn`. It is in a file whose
  /// path starts with `path_prefix`, and not after that file's last byte other
  /// than 0. Nothing if there is no such byte.
  std::optional<place> decay(std::uint64_t drawn,
                             const std::string& path_prefix = {});
  /// The n-th write from now on reports success, but its bytes go durably to
  /// another place, cut to the size of that file; without a place they are
  /// lost. Its own place keeps its old bytes, or reads as zeros if the file
  /// grew.
  void misdirect_write(std::size_t n, std::optional<place> to);
  /// The bytes that the last misdirected write has overwritten.
  struct stray {
    place at;
    std::size_t size = 0;
    std::string before; // the whole file as it was
  };
  const std::optional<stray>& last_stray() const { return last_stray_; }

  // -- observations -----------------------------------------------------------

  /// The number of calls so far that could have failed.
  std::size_t calls() const { return calls_; }
  /// The number of successful syncs of files so far.
  std::size_t syncs() const { return syncs_; }
  /// The number of writes that were begun so far.
  std::size_t writes() const { return writes_; }
  /// The bytes of the file written last that the next crash may lose.
  std::size_t unsynced_bytes() const;
  bool has(const std::string& path) const { return names_.contains(path); }
  /// The paths of all files, sorted.
  std::vector<std::string> paths() const;
  std::string contents(const std::string& path) const;
  /// What a power failure would leave of the file.
  std::string durable_contents(const std::string& path) const;
  /// Creates a file that is durable at once.
  void plant(const std::string& path, std::string bytes);

  // -- disk ------------------------------------------------------------------

  result<std::unique_ptr<file>> open(const std::string& path,
                                     open_mode mode) override;
  result<std::string> read_all(const std::string& path,
                               std::size_t size_max) override;
  status rename(const std::string& from, const std::string& to) override;
  status remove(const std::string& path) override;
  result<std::vector<std::string>> list(const std::string& directory) override;
  status create_directory(const std::string& directory) override;
  status sync_directory(const std::string& directory) override;

private:
  /// Bytes written at an offset, or a new file size.
  struct change {
    bool resizes = false;
    std::size_t at = 0; // the offset, or the size
    std::string bytes;
  };
  struct node {
    std::string now;
    std::string durable;
    /// The changes that lead from `durable` to `now`.
    std::vector<change> unsynced;

    void make(change one);
    void sync();
  };
  struct read_fault {
    std::string path;
    std::size_t n = 0;
    bool for_good = false;
  };
  struct misdirection {
    std::size_t write = 0;
    std::optional<place> to;
  };
  class handle;
  using names = std::map<std::string, std::shared_ptr<node>>;

  static void apply(std::string& bytes, const change& one);
  static void tear(node& one, const crash_options& how);
  static void scatter(node& one, prng& chance);
  /// Counts the call; true if it has to fail.
  bool is_broken();
  /// The same for a read of that file.
  bool is_read_broken(const std::string& path);
  /// Whether this write is misdirected; if so, misdirects it.
  bool goes_astray(std::string_view bytes);
  bool is_short(shortage kind) const {
    return shortage_ == kind && calls_ > shortage_after_;
  }
  void give_room(std::size_t bytes);

  names names_;
  names durable_names_;
  std::set<std::string> directories_;
  std::shared_ptr<node> written_last_;
  /// Raised by a crash. Handles of an earlier generation are unusable.
  std::size_t generation_ = 0;
  std::size_t calls_ = 0;
  std::size_t syncs_ = 0;
  std::size_t writes_ = 0;
  std::optional<std::size_t> failing_call_;
  bool fails_for_good_ = false;
  bool syncs_fail_ = false;
  std::vector<read_fault> read_faults_;
  std::vector<misdirection> misdirections_;
  std::optional<stray> last_stray_;
  std::optional<std::size_t> room_;
  shortage shortage_ = shortage::none;
  std::size_t shortage_after_ = 0;
};

} // namespace praetor::storage
