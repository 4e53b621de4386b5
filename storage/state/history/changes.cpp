#include "storage/state/history/changes.hpp"

#include "storage/state/clients/limits.hpp"
#include "storage/state/history/hidden_versions.hpp"
#include "storage/state/history/read_intact.hpp"
#include "storage/state/mesh/mesh_table.hpp"
#include "storage/state/peering/table.hpp"

#include <algorithm>
#include <set>

namespace praetor::storage {
namespace {

using model::change;
using model::change_answer;
using model::change_kind;
using model::query_kind;

model::read_answer answer_of(modify_index index, change_answer found) {
  return {std::max<modify_index>(index, 1),
          std::make_shared<const change_answer>(std::move(found))};
}

// A matching change as the reader sees it, if the filter still selects that.
std::optional<change> selected(const change& one,
                               const model::change_filter& by,
                               const journal_reader& reader) {
  auto visible = one;
  // A hidden version must not be the reason for a match.
  if (reader.who && (!hide_unreadable(*reader.who, visible, reader.rules) ||
                     !matches(by, visible)))
    return std::nullopt;
  return visible;
}

// What there is, as if it had just been made. The order is that of the tables.
class inventory {
public:
  inventory(const state& from, const model::change_filter& by,
            const journal_reader& reader)
      : from_(from), by_(by), reader_(reader) {}

  std::vector<change> take() {
    auto keys =
        evaluate(from_, {.kind = query_kind::kv_list, .name = common_prefix()});
    for (auto& one : std::get<model::kv_list>(keys.records))
      add(change_kind::key, one);
    auto catalog = catalog_of(from_, by_.peer.value_or("")).records();
    add_all(change_kind::node, catalog.nodes);
    add_all(change_kind::service, catalog.services);
    add_all(change_kind::check, catalog.checks);
    add_all(change_kind::session, catalog.sessions);
    add_all(change_kind::query, from_.queries.records());
    add_all(change_kind::config_entry, mesh_of(from_).entry_records());
    add_all(change_kind::intention, mesh_of(from_).intention_records());
    add_all(change_kind::token, from_.acl.tokens());
    add_all(change_kind::policy, from_.acl.policies());
    add_all(change_kind::role, from_.acl.roles());
    add_all(change_kind::binding_rule, from_.acl.binding_rules());
    add_all(change_kind::auth_method, from_.acl.auth_methods());
    add_all(change_kind::rate_limit, client_limits_of(from_).records);
    return std::move(found_);
  }

private:
  std::string common_prefix() const {
    return by_.prefixes.size() == 1 ? by_.prefixes[0] : std::string();
  }
  template <class Tree>
  void add_all(change_kind kind, const Tree& tree) {
    tree.each("", [&](auto&, auto& one) {
      add(kind, one);
      return true;
    });
  }
  template <class Record>
  void add(change_kind kind, const std::shared_ptr<const Record>& one) {
    const change made{.index = one->modified, .after = one, .kind = kind};
    if (!matches(by_, made))
      return;
    if (auto visible = selected(made, by_, reader_))
      found_.push_back(*std::move(visible));
  }

  const state& from_;
  const model::change_filter& by_;
  const journal_reader& reader_;
  std::vector<change> found_;
};

// The newest changes that match, oldest first.
void add_last_changes(const journal& from, const model::change_filter& by,
                      modify_index since, const journal_reader& reader,
                      change_answer& out) {
  PRAETOR_ASSERT(by.last > 0);
  std::uint64_t bytes = 0;
  from.each_newest_first(since, by, [&](const change& one) {
    // A client that pages backwards continues before the oldest index it got.
    bool may_end =
        !out.changes.empty() &&
        (by.before == UINT64_MAX || out.changes.back().index != one.index);
    if (may_end && out.changes.size() >= by.last)
      return false;
    auto visible = selected(one, by, reader);
    if (!visible)
      return true;
    out.is_truncated = may_end && bytes >= model::answer_change_bytes_max;
    if (out.is_truncated)
      return false;
    bytes += bytes_of(*visible);
    out.changes.push_back(*std::move(visible));
    return true;
  });
  std::ranges::reverse(out.changes);
}

// The oldest changes that match, as many as one response may have.
void add_next_changes(const journal& from, const model::change_filter& by,
                      modify_index since, const journal_reader& reader,
                      change_answer& out) {
  auto bytes_max = reader.is_stream ? model::round_change_bytes_max
                                    : model::answer_change_bytes_max;
  std::uint64_t bytes = 0;
  from.each_after(since, by, [&](const change& one) {
    bool is_full =
        out.changes.size() >= model::answer_changes_max || bytes >= bytes_max;
    // The changes of one index stay together.
    out.is_truncated = is_full && out.changes.back().index != one.index;
    if (out.is_truncated)
      return false;
    if (auto visible = selected(one, by, reader)) {
      bytes += bytes_of(*visible);
      out.changes.push_back(*std::move(visible));
    }
    return true;
  });
}

// The log has only the accessor ID of an author's token. The description is in
// the state, or else in the change that deleted the token.
void add_token_descriptions(const state& from, change_answer& out) {
  std::set<std::string_view> deleted;
  for (const auto& one : out.changes) {
    if (!one.by || one.by->accessor.empty())
      continue;
    if (auto token = from.acl.token(one.by->accessor))
      out.token_descriptions.try_emplace(token->accessor, token->description);
    else
      deleted.insert(one.by->accessor);
  }
  if (deleted.empty())
    return;
  auto note_deletion = [&](const change& one) {
    const auto* token = one.after ? nullptr : one.old<model::acl_token>();
    if (token && deleted.erase(token->accessor) > 0)
      out.token_descriptions.try_emplace(token->accessor, token->description);
    return !deleted.empty();
  };
  from.journal.recent().each_after(out.changes.front().index - 1,
                                   {.kinds = {change_kind::token}},
                                   note_deletion);
}

model::read_answer changes(const state& from, const model::read_query& query,
                           const journal_reader& reader) {
  auto by = filter_of(query);
  by.reader = reader.who;
  auto since = start_of(from, by);
  auto& journal = from.journal;
  change_answer out;
  out.is_kept = journal.is_kept();
  out.begins_after = journal.begins_after();
  // A server that lags sends nobody back.
  auto newest = std::max(newest_index(from), since);
  if (by.snapshot) {
    out.changes = inventory(from, by, reader).take();
    out.is_snapshot = true;
    return answer_of(newest_index(from), std::move(out));
  }
  out.is_cut = since < journal.begins_after() ||
               (by.is_fresh && since > newest_index(from));
  if (out.is_cut || !out.is_kept)
    return answer_of(newest, std::move(out));
  if (by.last > 0)
    add_last_changes(journal, by, since, reader, out);
  else
    add_next_changes(journal, by, since, reader, out);
  if (reader.who)
    hide_earlier_values(from, *reader.who, out.changes);
  if (!reader.who ||
      reader.who->allows(model::resource::acl, model::access::read))
    add_token_descriptions(from, out);
  auto reached =
      out.is_truncated && by.last == 0 ? out.changes.back().index : newest;
  return answer_of(reached, std::move(out));
}

model::read_answer history(const state& from, const std::string& key,
                           const journal_reader& reader) {
  auto& journal = from.journal;
  change_answer out;
  out.is_kept = journal.is_kept();
  out.begins_after = journal.begins_after();
  std::uint64_t bytes = 0;
  auto add = [&](const change& version) {
    out.is_truncated = bytes >= model::history_bytes_max;
    if (!out.is_truncated)
      out.changes.push_back(version);
    bytes += bytes_of(version);
    return !out.is_truncated;
  };
  journal.each_newest_first(0, {.key = key}, add);
  auto older = journal.older().find(key);
  // Older versions are stored without the record that each has replaced.
  for (std::size_t i = 1; i < older.size(); ++i)
    if (older[i - 1].after)
      older[i].before = older[i - 1].after;
  std::for_each(older.rbegin(), older.rend(), add);
  std::ranges::reverse(out.changes);
  if (reader.who)
    hide_earlier_values(from, *reader.who, out.changes);
  add_token_descriptions(from, out);
  return answer_of(index_of(from, {.kind = query_kind::kv_get, .name = key}),
                   std::move(out));
}

// An entry that was there is as good as one that was remembered.
std::optional<kv_table::entry_ptr>
key_at(const state& from, const std::string& key, modify_index at) {
  auto& journal = from.journal;
  auto found = from.shard_for(key).get(key);
  if (at < journal.begins_after()) {
    if (found && found->modified <= at)
      return found;
    auto older = journal.older().find(key);
    if (older.empty() || older.front().index > at)
      return std::nullopt;
    for (auto& one : older)
      if (one.index <= at)
        found = std::static_pointer_cast<const model::kv_entry>(one.after);
    return found;
  }
  journal.each_after(at, {.key = key}, [&](const change& next) {
    found = std::static_pointer_cast<const model::kv_entry>(next.before);
    return false;
  });
  return found;
}

std::optional<model::kv_list> selected_at(const state& from,
                                          const model::read_query& query,
                                          modify_index at,
                                          const model::authorizer* who) {
  if (query.recurse)
    return keys_at(from, query.name, at, who);
  auto one = key_at(from, query.name, at);
  if (!one)
    return std::nullopt;
  return *one ? model::kv_list{*one} : model::kv_list();
}

// The first of the keys at an index whose value the reader cannot have.
const model::kv_entry* find_hidden(const state& from,
                                   const model::read_query& query,
                                   const model::kv_list& then,
                                   const model::authorizer* who) {
  using model::access;
  auto allows = [&](const model::kv_entry& one, access wanted) {
    return !who || who->allows(model::resource::key, one.key, wanted);
  };
  const auto first = who ? first_visible_index(from, *who) : 0;
  std::optional<model::kv_list> visible;
  auto was_gone = [&](const model::kv_entry& one) {
    if (!visible)
      visible = selected_at(from, query, first, who).value_or(model::kv_list());
    auto found =
        std::ranges::lower_bound(*visible, one.key, {}, &model::kv_entry::key);
    return found == visible->end() || **found != one;
  };
  for (const auto& one : then)
    if (allows(*one, access::read) &&
        (has_hidden_value(*one) ||
         (query.at < first && !allows(*one, access::write) && was_gone(*one))))
      return one.get();
  return nullptr;
}

model::read_answer read_journal(const state& from,
                                const model::read_query& query,
                                const journal_reader& reader) {
  if (query.kind == query_kind::changes)
    return changes(from, query, reader);
  if (query.kind == query_kind::key_history)
    return history(from, query.name, reader);
  PRAETOR_ASSERT(query.kind == query_kind::keys_at);
  auto found = selected_at(from, query, query.at, reader.who);
  auto* hidden = found ? find_hidden(from, query, *found, reader.who) : nullptr;
  if (!found || hidden) {
    change_answer cut;
    cut.is_cut = true;
    cut.is_kept = from.journal.is_kept();
    cut.begins_after = from.journal.begins_after();
    if (hidden)
      cut.hidden_key = hidden->key;
    return answer_of(newest_index(from), std::move(cut));
  }
  return {std::max<modify_index>(newest_index(from), 1), *std::move(found)};
}

} // namespace

std::optional<model::kv_list> keys_at(const state& from,
                                      std::string_view prefix, modify_index at,
                                      const model::authorizer* reader) {
  auto& journal = from.journal;
  auto now = evaluate(
      from, {.kind = query_kind::kv_list, .name = std::string(prefix)});
  auto& all = std::get<model::kv_list>(now.records);
  if (at >= newest_index(from))
    return std::move(all);
  if (!journal.is_kept() || at < journal.begins_after())
    return std::nullopt;
  std::map<std::string, kv_table::entry_ptr, std::less<>> then;
  for (auto& one : all)
    then.emplace(one->key, one);
  // Undoes the changes since, newest first.
  model::change_filter below{.prefixes = {std::string(prefix)},
                             .reader = reader};
  journal.each_newest_first(at, below, [&](const change& one) {
    if (one.kind != change_kind::key)
      return true;
    auto& key = one.any<model::kv_entry>().key;
    if (one.before)
      then[key] = std::static_pointer_cast<const model::kv_entry>(one.before);
    else
      then.erase(key);
    return true;
  });
  model::kv_list out;
  for (auto& [key, one] : then)
    out.push_back(one);
  return out;
}

model::read_answer evaluate_journal(const state& from,
                                    const model::read_query& query,
                                    const journal_reader& reader) {
  return read_intact(from, [&](const state& intact) {
    return read_journal(intact, query, reader);
  });
}

modify_index start_of(const state& from, const model::change_filter& by) {
  // A restore supersedes all earlier changes, and every reader is told of it,
  // so an earlier time leaves no gap.
  const auto first = from.journal.begins_after();
  if (by.since_time != 0)
    return std::max(from.journal.index_before(by.since_time),
                    from.journal.begins_with_restore() ? first : 0);
  if (by.is_new)
    return newest_index(from);
  return by.since.value_or(from.journal.begins_after());
}

modify_index journal_index(const state& from, const model::read_query& query,
                           modify_index known) {
  auto newest = std::max<modify_index>(newest_index(from), 1);
  auto by = filter_of(query);
  auto since = start_of(from, by);
  auto& journal = from.journal;
  if (by.is_fresh && since > newest)
    return UINT64_MAX; // refused at once
  if (by.snapshot || !journal.is_kept() || since < journal.begins_after())
    return newest;
  return newest_match(from, by, since, known);
}

modify_index newest_match(const state& from, const model::change_filter& by,
                          modify_index since, modify_index known) {
  auto& journal = from.journal;
  PRAETOR_ASSERT(journal.is_kept());
  PRAETOR_ASSERT(since >= journal.begins_after());
  known = std::max(known, since);
  if (journal.recent().is_far_behind(known))
    return journal.last_index();
  auto newest = std::max<modify_index>(since, 1);
  journal.each_newest_first(known, by, [&](const change& match) {
    newest = match.index;
    return false;
  });
  return newest;
}

} // namespace praetor::storage
