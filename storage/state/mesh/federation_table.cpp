#include "storage/state/mesh/federation_table.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/base/bytes.hpp"

namespace praetor::storage {

const model::federation_state_list& federation_table::states() const {
  static const model::federation_state_list none;
  return states_ ? *states_ : none;
}

status federation_table::assign(std::string_view encoded_states,
                                modify_index index) {
  auto decoded = model::decode_federation(encoded_states);
  if (!decoded)
    return decoded.failure();
  for (auto& state : *decoded)
    for (auto* field : {&state.created, &state.modified})
      if (*field == 0)
        *field = index;
  auto bytes = model::encode_federation(*decoded);
  // The indexes add bytes, and a snapshot must stay readable.
  if (bytes.size() > model::federation_bytes_max)
    return model::decode_federation(bytes).failure();
  checksum_ = crc32c(bytes);
  states_ =
      std::make_shared<const model::federation_state_list>(*std::move(decoded));
  changed_ = index;
  return {};
}

result<bool>
federation_table::apply(modify_index index,
                        const model::federation_states_set& command,
                        model::change_set& changes) {
  if (command.index != changed_)
    return false;
  if (auto assigned = assign(command.encoded_states, index); !assigned)
    return assigned.failure();
  changes.topics.emplace_back(model::topic::federation);
  return true;
}

std::string federation_table::encode() const {
  PRAETOR_ASSERT(changed_ > 0);
  std::string bytes;
  byte_writer out(bytes);
  out.varint(changed_);
  out.bytes(model::encode_federation(states()));
  return bytes;
}

status federation_table::restore(std::string_view bytes, modify_index newest) {
  byte_reader in(bytes);
  auto index = in.varint();
  auto encoded_states = in.view();
  if (in.failed() || !in.at_end() || index == 0 || index > newest ||
      changed_ != 0 || !assign(encoded_states, index))
    return fail(errc::corrupt, "state: invalid federation states");
  return {};
}

} // namespace praetor::storage
