#include "http/records/catalog/repeated_nodes.hpp"

#include "http/json/write.hpp"
#include "protocol/model/expansion_limits.hpp"

#include <unordered_map>

namespace praetor::http {

status check_repeated_nodes(const model::entry_list& entries,
                            bool with_checks) {
  constexpr std::size_t usual_node_bytes = 8192;
  constexpr std::size_t free_copies = 8;
  if (entries.size() <= free_copies)
    return {};
  struct node_copies {
    std::size_t count = 0;
    std::size_t excess_bytes = 0;
  };
  std::unordered_map<const model::node*, node_copies> nodes(entries.size());
  model::expansion_budget budget(model::limit_on::repeated_bytes);
  for (const auto& entry : entries) {
    auto& copies = nodes[entry.node.get()];
    if (++copies.count == free_copies + 1) {
      std::string text;
      json_writer json(text);
      write(json, *entry.node);
      for (const auto& check : entry.checks)
        if (with_checks && check->service_id.empty())
          write(json, *check);
      copies.excess_bytes =
          text.size() - std::min(text.size(), usual_node_bytes);
    }
    if (!budget.spend(copies.excess_bytes))
      return budget.check("the instances on the node " + entry.node->name);
  }
  return {};
}

} // namespace praetor::http
