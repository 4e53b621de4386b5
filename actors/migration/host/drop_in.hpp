#pragma once

// The systemd drop-ins that let praetor's unit take the place of Consul's.

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace praetor::actors::host_move {

inline constexpr const char* praetor_unit = "praetor.service";
inline constexpr const char* praetor_drop_ins =
    "/etc/systemd/system/praetor.service.d";
/// While this file exists there, only praetor can start; otherwise only Consul.
inline constexpr const char* selection_file = "replaces-consul";

/// The output of `systemctl show`.
class unit_properties {
public:
  explicit unit_properties(std::string_view text = {});

  /// Empty if it is absent. A repeated property has one line for each value.
  std::string operator[](const std::string& name) const;
  std::string program() const;
  bool has_process() const;

private:
  std::map<std::string, std::string> values_;
};

/// Runs `command` with the user, environment and sandbox of Consul's unit, so
/// that script checks and watch handlers have the same access as before.
std::string praetor_drop_in(const unit_properties& consul,
                            const std::vector<std::string>& command,
                            const std::string& directory);

std::string consul_drop_in();

} // namespace praetor::actors::host_move
