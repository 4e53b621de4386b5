#pragma once

// What each kind of command declares in its row of the table in command.cpp.

#include "protocol/model/command.hpp"
#include "protocol/model/feature_set.hpp"

namespace praetor::model {

/// Rejects a command that some server could not apply.
using command_gate = status (*)(feature_set);

/// Whether a command writes data that has a single home during a migration.
/// The log is applied with it, so it must never change for a released command.
using command_fence = bool (*)(const command&);

/// The name of a timer, or a function that derives it from the command.
class command_timer {
public:
  constexpr command_timer(const char* name) : name_(name) {}
  constexpr command_timer(const char* (*derive)(const command&))
      : derive_(derive) {}

  const char* name_for(const command& proposed) const {
    return derive_ != nullptr ? derive_(proposed) : name_;
  }

private:
  const char* name_ = nullptr;
  const char* (*derive_)(const command&) = nullptr;
};

/// The last member has no default, so a row must state all of them.
struct command_traits {
  command_gate gate;
  command_fence fence;
  const char* request_timer; // from the API request to its outcome
  command_timer apply_timer;
};

const command_traits& traits_of(const command& proposed);

/// Evaluates the command's fence.
bool writes_homed_data(const command& proposed);

/// The values that the rows choose from.
namespace traits {

status ungated(feature_set enabled);
error closed_gate_error();
template <feature_id Feature>
status needs(feature_set enabled) {
  return enabled.allows(Feature) ? status() : closed_gate_error();
}

bool fenced(const command& proposed);
bool unfenced(const command& proposed);
bool txn_fence(const command& proposed);
bool change_fence(const command& proposed); // of an ACL or mesh change

inline constexpr const char* rare_request = "operator.apply";
inline constexpr const char* untimed = nullptr;
const char* change_timer(const command& proposed);

} // namespace traits
} // namespace praetor::model
