#include "protocol/raft/quorum.hpp"

#include "protocol/base/assert.hpp"

#include <utility>

namespace praetor::raft {

std::size_t majority(std::size_t voters) {
  PRAETOR_ASSERT(voters > 0);
  return voters / 2 + 1;
}

ballot count_votes(const std::vector<node_id>& voters,
                   const std::map<node_id, bool>& votes) {
  std::size_t granted = 0;
  std::size_t refused = 0;
  for (auto& voter : voters)
    if (auto found = votes.find(voter); found != votes.end())
      ++(found->second ? granted : refused);
  auto needed = majority(voters.size());
  if (granted >= needed)
    return ballot::won;
  // The election is lost when the voters that have not refused are too few.
  return voters.size() - refused < needed ? ballot::lost : ballot::open;
}

} // namespace praetor::raft
