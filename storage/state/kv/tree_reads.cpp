#include "storage/state/kv/tree_reads.hpp"

#include "protocol/model/acl/permitted.hpp"
#include "protocol/model/expansion_limits.hpp"

#include <algorithm>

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

// The sum for the operations that return one record.
class result_meter {
public:
  result_meter(const state& from, const model::authorizer* reader)
      : from_(from), reader_(reader) {}

  status check(const model::transaction& transaction) {
    for (const model::any_operation& operation : transaction.operations)
      if (!budget_.is_exceeded())
        std::visit(*this, operation);
    return budget_.check("The results of the transaction");
  }

  void operator()(const model::kv_operation& step) {
    if (step.verb != model::kv_verb::get &&
        step.verb != model::kv_verb::get_or_empty) {
      written_bytes_ = std::max(written_bytes_, step.value.size() * 4 / 3);
      return;
    }
    auto entry = from_.shard_for(step.key).get(step.key);
    budget_.spend(std::max(
        written_bytes_, is_visible(entry) ? entry->value.size() * 4 / 3 : 0));
  }
  void operator()(const model::node_operation& step) {
    auto& node = step.node;
    add(step.verb, node,
        node.id.empty() ? from_.catalog.node(node.name)
                        : from_.catalog.node_by_id(node.id));
  }
  void operator()(const model::service_operation& step) {
    add(step.verb, step.service,
        from_.catalog.service(step.service.node, step.service.id));
  }
  void operator()(const model::check_operation& step) {
    auto& check = step.check;
    // A written check gets the name and the tags of its service.
    if (auto owner = from_.catalog.service(check.node, check.service_id);
        is_visible(owner))
      written_bytes_ = std::max(written_bytes_, json_bytes(*owner));
    add(step.verb, check, from_.catalog.check(check.node, check.id));
  }
  void operator()(const model::impossible_operation&) {}

private:
  // An estimate that allows for escapes, and for the indentation of list items.
  static std::size_t json_bytes(model::transaction_result record) {
    constexpr std::size_t escape_bytes = 6;
    std::vector<model::transaction_result> records;
    records.push_back(std::move(record));
    std::size_t bytes = 0;
    for (unsigned char c : model::encode(records))
      bytes += c < ' ' || c > '~' || c == '<' || c == '>' || c == '&'
                   ? escape_bytes
                   : 1;
    return bytes;
  }

  template <class Pointer>
  bool is_visible(const Pointer& record) const {
    return record && (!reader_ || may_see_result(*reader_, *record));
  }

  template <class Record>
  void add(model::record_verb verb, const Record& operand,
           const std::shared_ptr<const Record>& stored) {
    if (verb == model::record_verb::get) {
      budget_.spend(std::max(written_bytes_,
                             is_visible(stored) ? json_bytes(*stored) : 0));
    } else if (verb == model::record_verb::set ||
               verb == model::record_verb::cas) {
      written_bytes_ = std::max(written_bytes_, json_bytes(operand));
      if (std::is_same_v<Record, model::check>)
        budget_.spend(written_bytes_);
    }
  }

  const state& from_;
  const model::authorizer* reader_;
  model::expansion_budget budget_{model::limit_on::txn_result_bytes};
  // The largest record so far, which any later operation may return.
  std::size_t written_bytes_ = 0;
};

} // namespace

status check_tree_reads(const state& from,
                        const model::transaction& transaction,
                        const model::authorizer* who) {
  auto ok = tree_meter(from, who).check(transaction);
  return ok ? result_meter(from, who).check(transaction) : ok;
}

status bound_tree_reads(const state& from, model::transaction& transaction,
                        const model::authorizer* who) {
  for (auto& operation : transaction.operations)
    if (auto* kv = std::get_if<model::kv_operation>(&operation);
        kv && kv->verb == model::kv_verb::get_tree && who &&
        !who->allows_reading_below(kv->key))
      kv->key += no_key_suffix;
  return check_tree_reads(from, transaction, nullptr);
}

} // namespace praetor::storage
