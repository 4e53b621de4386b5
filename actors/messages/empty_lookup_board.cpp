#include "actors/messages/empty_lookup_board.hpp"

#include "actors/messages/shared_state.hpp"

namespace praetor::actors {

std::shared_ptr<empty_lookup_board> make_empty_lookup_board() {
  return std::make_shared<empty_lookup_board>();
}

} // namespace praetor::actors
