#include "storage/state/tree_reads.hpp"

#include "protocol/model/acl/permitted.hpp"

namespace praetor::storage {
namespace {

// What a result takes beside its key and value.
constexpr std::size_t tree_result_bytes = 128;
// Counted for a key that is visited and not returned, which bounds the time.
constexpr std::size_t skipped_key_bytes = 16;

// Appended to a prefix so that it matches no key in practice. The operation
// keeps its place, by which errors name it and those after it.
constexpr std::string_view no_key_suffix{"\0unreadable\0", 12};

// The sum for all trees of a transaction; stops counting above the limit.
class tree_meter {
public:
  // With a `reader`, only the entries that it may see count in full.
  tree_meter(const state& from, const model::authorizer* reader)
      : from_(from), reader_(reader) {}

  status check(const model::transaction& transaction) {
    for (auto& operation : transaction.operations)
      if (auto* kv = std::get_if<model::kv_operation>(&operation)) {
        if (kv->verb == model::kv_verb::get_tree)
          add_tree(kv->key);
        else
          earlier_.push_back(kv);
      }
    if (fits())
      return {};
    return fail(errc::too_large,
                "The get-tree operations of the transaction read more than " +
                    std::to_string(tree_read_bytes_max) +
                    " bytes: use longer prefixes, or /v1/kv/?recurse");
  }

private:
  bool fits() const { return bytes_ <= tree_read_bytes_max; }

  void add_tree(const std::string& prefix) {
    if (reader_ && !reader_->allows_reading_below(prefix))
      return;
    // The tree includes what the transaction itself has written so far.
    for (auto* write : earlier_)
      if (write->key.starts_with(prefix))
        bytes_ += write->key.size() + write->value.size();
    for (auto& shard : from_.shards)
      shard.each(prefix, [&](const kv_table::entry_ptr& entry) {
        bytes_ +=
            !reader_ || may_see_result(*reader_, *entry)
                ? tree_result_bytes + entry->key.size() + entry->value.size()
                : skipped_key_bytes;
        return fits();
      });
  }

  const state& from_;
  const model::authorizer* reader_;
  std::vector<const model::kv_operation*> earlier_;
  std::size_t bytes_ = 0;
};

} // namespace

status check_tree_reads(const state& from,
                        const model::transaction& transaction,
                        const model::authorizer* who) {
  return tree_meter(from, who).check(transaction);
}

status bound_tree_reads(const state& from, model::transaction& transaction,
                        const model::authorizer* who) {
  for (auto& operation : transaction.operations)
    if (auto* kv = std::get_if<model::kv_operation>(&operation);
        kv && kv->verb == model::kv_verb::get_tree && who &&
        !who->allows_reading_below(kv->key))
      kv->key += no_key_suffix;
  return tree_meter(from, nullptr).check(transaction);
}

} // namespace praetor::storage
