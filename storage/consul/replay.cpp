#include "storage/consul/replay.hpp"

#include "protocol/base/assert.hpp"
#include "storage/consul/fields.hpp"
#include "storage/consul/log_command.hpp"
#include "storage/consul/scope.hpp"
#include "storage/state/mesh/mesh_table.hpp"

namespace praetor::storage {
namespace {

// Of a kind that an older release may ignore.
constexpr unsigned may_be_ignored = 0x80;

} // namespace

consul_replay::consul_replay(consul_state begin)
    : made_(std::move(begin)), access_(made_.made.acl),
      authority_(mesh_of(made_.made).authority()) {
  PRAETOR_ASSERT(made_.made.ahead == 0);
}

void consul_replay::leave_out(unsigned kind) {
  ++made_.left_out[name_of_consul_kind(kind)];
}

status consul_replay::apply(log_index at, std::string_view command) {
  auto named = [&](const std::string& why) {
    return fail(errc::corrupt,
                "entry " + std::to_string(at.value) + ": " + why);
  };
  auto& state = made_.made;
  if (at.value <= state.applied)
    return named("out of order: the state already includes index " +
                 std::to_string(state.applied));
  if (command.empty())
    return named("the command is empty");
  auto number = static_cast<unsigned char>(command[0]) & ~may_be_ignored;
  auto kind = static_cast<consul_kind>(number);
  command.remove_prefix(1);
  // Many of the later kinds are Protobuf messages.
  if (kind >= consul_kind::federation_state || is_consul_bookkeeping(kind)) {
    if (!is_consul_bookkeeping(kind))
      leave_out(number);
    state.applied = at.value;
    return {};
  }
  auto request = read_msgpack(command);
  if (!request)
    return named(request.failure().text);
  if (const auto* scope = foreign_scope(kind, *request)) {
    ++made_.left_out[scope];
    state.applied = at.value;
    return {};
  }
  if (kind == consul_kind::intention && is_there(*request, "Mutation"))
    return fail(errc::unsupported,
                "entry " + std::to_string(at.value) +
                    " changes intentions in a format newer than Consul 1.8; "
                    "start Consul again, and migrate its state with \"consul "
                    "snapshot save\" and \"praetor snapshot restore\"");
  PRAETOR_ASSERT(at.value > state.applied);
  auto ours = consul_command(kind, *request, made_);
  if (has_skipped_value(*request))
    made_.findings.add("log entry " + std::to_string(at.value),
                       "skipped a value that is nested too deeply");
  if (kind == consul_kind::authority_root) {
    authority_.apply(at.value, *request);
  } else if (ours) {
    model::change_set changes;
    // What is refused here was refused there.
    (void)storage::apply(state, at.value, *ours, changes);
  } else if (!access_.apply(at.value, kind, *request)) {
    leave_out(number);
  }
  state.applied = at.value;
  return {};
}

result<consul_state> consul_replay::finish(log_index last) && {
  auto& state = made_.made;
  PRAETOR_ASSERT(state.ahead == 0);
  state.applied = std::max(state.applied, last.value);
  auto access = std::move(access_).finish(made_.left_out);
  if (!access)
    return access.failure();
  state.acl = *std::move(access);
  auto authority = std::move(authority_).finish();
  if (state.mesh || authority) {
    auto mesh = std::make_shared<mesh_table>(mesh_of(state));
    if (auto ok = mesh->replace(authority, state.applied); !ok)
      return ok.failure();
    state.mesh = std::move(mesh);
  }
  PRAETOR_ASSERT(state.applied >= last.value);
  return std::move(made_);
}

} // namespace praetor::storage
