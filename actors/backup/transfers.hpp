#pragma once

// The archives that a server is sending or receiving (http/transfer_step.hpp).

#include "actors/backup/state_archive.hpp"
#include "actors/messages/archive_interfaces.hpp"

#include <map>
#include <variant>

namespace praetor::actors {

/// Names the records that an archive's format or praetor cannot represent.
inline constexpr const char* left_out_header = "X-Praetor-Left-Out";

/// Each transfer retains a whole state.
inline constexpr std::size_t transfers_max = 16;
inline constexpr span transfer_sweep_interval = std::chrono::seconds(10);
/// A transfer without a step for this long has lost its agent.
inline constexpr span transfer_idle_max = std::chrono::minutes(3);

class archive_transfers {
public:
  archive_transfers() = default;
  explicit archive_transfers(std::function<std::string()> make_id)
      : make_id_(std::move(make_id)) {}

  http::rendered_ptr send(const archive_request& request, std::int64_t now_ms);
  /// Returns the archive after its last chunk, and otherwise the response.
  std::variant<http::rendered_ptr, opened_archive>
  receive(const http::transfer_step& step, std::string_view chunk);

  void cancel(const std::string& id) { suspended_.erase(id); }
  /// To be called every `transfer_sweep_interval` while there are transfers.
  void sweep();
  bool empty() const { return suspended_.empty(); }

private:
  struct transfer {
    std::unique_ptr<archive_encoder> download;
    std::unique_ptr<archive_decoder> upload;
    std::uint64_t offset = 0;
    span idle{};
  };

  /// Removes the transfer that the step continues. Empty if there is none.
  transfer resume(const http::transfer_step& step);
  /// Stores the transfer, and adds its ID to the response.
  http::rendered_ptr suspend(std::string id, transfer current,
                             http::rendered response);

  std::function<std::string()> make_id_;
  std::map<std::string, transfer> suspended_;
};

} // namespace praetor::actors
