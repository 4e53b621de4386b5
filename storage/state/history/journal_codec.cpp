#include "storage/state/history/journal_codec.hpp"

#include "protocol/model/change_types.hpp"
#include "storage/state/clients/limits.hpp"
#include "storage/state/history/change_block.hpp"
#include "storage/state/mesh/mesh_table.hpp"

#include <algorithm>

namespace praetor::storage {

enum class journal_part : std::uint8_t {
  begin,
  older,
  change,
  // The following parts occur only in streams that refer to history files.
  stored_versions,
  stored_block,
  superseded_output,
};

namespace {

namespace archive = model::archive;
using model::change_kind;

// Where a record of a change is found.
enum class place : std::uint8_t {
  nowhere, // there was none
  state,   // under the names that follow
  earlier, // the number of the one that came before
  here,
};

// The names under which a state has a record.
struct record_names {
  std::string_view first;
  std::string_view second;
};

record_names names_of(const model::kv_entry& x) {
  return {x.key, ""};
}
record_names names_of(const model::node& x) {
  return {x.name, ""};
}
record_names names_of(const model::config_entry& x) {
  return {name_of(kind_of(x)), x.name};
}
record_names names_of(const model::acl_token& x) {
  return {x.accessor, ""};
}
record_names names_of(const model::acl_auth_method& x) {
  return {x.name, ""};
}
record_names names_of(const model::autopilot_config&) {
  return {};
}
template <class Record>
record_names names_of(const Record& x) {
  if constexpr (requires { x.node; })
    return {x.node, x.id}; // a session is found by its id alone
  else
    return {x.id, ""};
}

std::shared_ptr<const void> find(const state& in, change_kind kind,
                                 const record_names& names) {
  if (kind == change_kind::key)
    return in.shard_for(names.first).get(names.first);
  std::string first(names.first);
  std::string second(names.second);
  auto& mesh = mesh_of(in);
  switch (kind) {
  case change_kind::node:
    return in.catalog.node(first);
  case change_kind::service:
    return in.catalog.service(first, second);
  case change_kind::check:
    return in.catalog.check(first, second);
  case change_kind::session:
    return in.catalog.session(second);
  case change_kind::query:
    return in.queries.get(first);
  case change_kind::config_entry: {
    auto entry = model::entry_kind_named(first);
    return entry ? mesh.find(*entry, second) : nullptr;
  }
  case change_kind::intention:
    return mesh.intention(first);
  case change_kind::token:
    return in.acl.token(first);
  case change_kind::policy:
    return in.acl.policy(first);
  case change_kind::role:
    return in.acl.role(first);
  case change_kind::binding_rule:
    return in.acl.binding_rule(first);
  case change_kind::auth_method:
    return in.acl.auth_method(first);
  case change_kind::autopilot:
    return in.autopilot;
  case change_kind::rate_limit:
    return client_limits_of(in).find(first);
  case change_kind::key:
  case change_kind::leader:
  case change_kind::server:
  case change_kind::restore:
    break;
  }
  return nullptr;
}

bool is_same_record(change_kind kind, const void* left, const void* right) {
  auto encoded = [&](const void* record) {
    return archive::written(
        [&](auto& out) { encode_record(out, kind, record); });
  };
  return left == right ||
         (modify_index_of(kind, left) == modify_index_of(kind, right) &&
          encoded(left) == encoded(right));
}

error corrupt_journal(const std::string& why) {
  return fail(errc::corrupt, "state: invalid change history: " + why);
}

} // namespace

journal_encoder::journal_encoder(const journal& what,
                                 version_references references)
    : references_(std::move(references)),
      older_key_(references_ ? std::nullopt : what.older().first_key_from("")),
      outputs_(what.outputs().find_after(0, {})) {
  std::ranges::reverse(outputs_);
}

void journal_encoder::write_record(archive::writer& out, change_kind kind,
                                   const void* record, const state& from,
                                   bool may_recur) {
  auto say = [&](place where) { out.out.u8(static_cast<std::uint8_t>(where)); };
  if (!record)
    return say(place::nowhere);
  auto names = model::with_type(kind, [&](auto type) {
    using type_of_record = typename decltype(type)::type;
    return names_of(*static_cast<const type_of_record*>(record));
  });
  if (auto current = may_recur ? find(from, kind, names) : nullptr;
      current && is_same_record(kind, current.get(), record)) {
    ++record_count_;
    say(place::state);
    out.out.bytes(names.first);
    return out.out.bytes(names.second);
  }
  encoded_.clear();
  archive::append(encoded_, [&](auto& to) { encode_record(to, kind, record); });
  record_identity identity{modify_index_of(kind, record),
                           std::hash<std::string>()(encoded_), kind};
  if (may_recur) {
    replaceable_.emplace_hint(replaceable_.end(), identity, record_count_);
  } else if (auto known = replaceable_.extract(identity)) {
    say(place::earlier);
    return out.number(known.mapped());
  }
  ++record_count_;
  say(place::here);
  out.out.raw(encoded_);
}

void journal_encoder::write(archive::writer& out, const model::change& one,
                            const state& from, journal_part part) {
  out.out.u8(static_cast<std::uint8_t>(part));
  out.out.u8(static_cast<std::uint8_t>(one.kind));
  out.number(one.index);
  out.wide(one.at);
  // 0: nobody; else the number of the author, who follows when he is new.
  if (!one.by) {
    out.number(0);
  } else {
    auto [known, is_new] = authors_.try_emplace(*one.by, authors_.size() + 1);
    out.number(known->second);
    if (is_new)
      encode_author(out, *one.by);
  }
  if (one.kind != change_kind::restore) {
    write_record(out, one.kind, one.before.get(), from, false);
    // Of a key's older versions, only the last occurs anywhere else.
    write_record(out, one.kind, one.after.get(), from,
                 part != journal_part::older || older_.size() == 1);
  }
}

bool journal_encoder::has_next(const state& from) const {
  return from.journal.is_kept() && !failed_ &&
         (!has_begun_ || older_key_ || position_ < from.journal.size() ||
          !outputs_.empty() || (references_ && !references_->empty()));
}

void journal_encoder::write_older(archive::writer& out, const state& from) {
  auto& versions = from.journal.older();
  if (older_.empty()) {
    older_ = versions.find(*older_key_);
    std::ranges::reverse(older_);
  }
  PRAETOR_ASSERT(!older_.empty());
  write(out, older_.back(), from, journal_part::older);
  older_.pop_back();
  if (older_.empty())
    older_key_ = versions.first_key_from(*older_key_ + '\0');
}

void journal_encoder::write_recent(archive::writer& out, const state& from) {
  auto& log = from.journal.recent();
  bool has_more = position_ < log.size();
  auto* block = has_more && references_ ? log.block_at(position_) : nullptr;
  if (has_more && !block && recent_.empty()) {
    recent_ = log.read_from(position_);
    std::ranges::reverse(recent_);
    // The empty record makes decoders reject the stream.
    failed_ = recent_.empty();
    if (failed_)
      return;
  }
  if (!outputs_.empty() &&
      (!has_more ||
       outputs_.back()->index < (block ? block->header().last_index
                                       : recent_.back().change.index))) {
    // The decoder does not see a superseding change that is in a stored block.
    bool is_marked =
        references_ && from.journal.outputs().is_superseded(*outputs_.back());
    write(out, *outputs_.back(), from,
          is_marked ? journal_part::superseded_output : journal_part::change);
    return outputs_.pop_back();
  }
  if (block) {
    PRAETOR_ASSERT(block->stored());
    out.out.u8(static_cast<std::uint8_t>(journal_part::stored_block));
    out.number(block->header().last_index);
    out.text(block->stored()->reference());
    position_ += block->header().count;
    return;
  }
  PRAETOR_ASSERT(!recent_.empty());
  write(out, recent_.back().change, from, journal_part::change);
  recent_.pop_back();
  ++position_;
}

void journal_encoder::write_next(archive::writer& out, const state& from) {
  PRAETOR_ASSERT(has_next(from));
  auto& what = from.journal;
  if (!std::exchange(has_begun_, true)) {
    out.out.u8(static_cast<std::uint8_t>(journal_part::begin));
    out.number(what.begins_after());
    return fields(out, what.roster());
  }
  if (references_ && !references_->empty()) {
    out.out.u8(static_cast<std::uint8_t>(journal_part::stored_versions));
    out.out.raw(references_->back());
    return references_->pop_back();
  }
  if (older_key_)
    write_older(out, from);
  else
    write_recent(out, from);
}

status journal_decoder::take(state& into, std::string_view body) {
  auto ok = take_part(into, body);
  // The journal drops such blocks, which would invalidate `records_`.
  if (into.journal.recent().unreadable_through() > 0)
    return fail(errc::io, "state: failed to read a history file");
  return ok;
}

status journal_decoder::finish(state& into) const {
  if (lost_through_ > into.journal.last_index())
    return corrupt_journal("the newest changes are missing");
  if (lost_through_ > 0)
    into.journal.drop_lost(lost_through_);
  return {};
}

status journal_decoder::take_block(state& into, archive::reader& in) {
  PRAETOR_ASSERT(source_);
  auto last_index = in.in.varint();
  auto reference = in.in.view();
  if (in.failed() || !in.in.at_end() ||
      last_index < into.journal.last_index() || last_index > newest_index(into))
    return corrupt_journal("a reference to a block is invalid");
  auto block = source_->load_block(reference);
  if (!block && block.failure().code != errc::corrupt)
    return block.failure();
  if (!block) {
    lost_through_ = std::max(lost_through_, last_index);
    return {};
  }
  auto& header = (*block)->header();
  if (header.first_index < last_change_ || header.last_index != last_index)
    return corrupt_journal("a block is out of order");
  last_change_ = last_index;
  into.journal.restore_block(*std::move(block));
  return {};
}

status journal_decoder::take_versions(journal& into,
                                      std::string_view reference) {
  PRAETOR_ASSERT(source_);
  auto versions = source_->load_versions(reference);
  if (!versions)
    return versions.failure().code == errc::corrupt ? status()
                                                    : versions.failure();
  for (auto& version : *versions) {
    if (into.size() > 0 || version.index > into.begins_after())
      return corrupt_journal("a version of a key is out of order");
    into.restore_older(version);
  }
  return {};
}

status journal_decoder::take_part(state& into, std::string_view body) {
  archive::reader in{byte_reader(body)};
  auto which = static_cast<journal_part>(in.in.u8());
  auto& journal = into.journal;
  if ((which == journal_part::begin) == journal.is_kept() ||
      which >
          (source_ ? journal_part::superseded_output : journal_part::change))
    return corrupt_journal("a record is out of order");
  if (which == journal_part::stored_block)
    return take_block(into, in);
  if (which == journal_part::stored_versions)
    return take_versions(journal, body.substr(1));
  if (which == journal_part::begin) {
    auto after = in.in.varint();
    model::roster servers;
    fields(in, servers);
    if (in.failed() || !in.in.at_end() || after > newest_index(into))
      return corrupt_journal("failed to decode the header");
    // Whoever takes the state over has bounds of his own.
    journal.set_bounds({UINT64_MAX, span::max(), UINT64_MAX});
    journal.begin(after);
    last_change_ = after;
    journal.set_roster(std::move(servers));
    return {};
  }
  model::change one;
  in.small(one.kind, model::change_kind_last);
  in.number(one.index);
  in.wide(one.at);
  std::uint64_t by = 0;
  in.number(by);
  if (by == authors_.size() + 1)
    authors_.push_back(decode_author(in));
  if (in.failed() || by > authors_.size())
    return corrupt_journal("failed to decode a change");
  one.by = by > 0 ? authors_[by - 1] : nullptr;
  return take_records(into, in, std::move(one), which);
}

std::shared_ptr<const void> journal_decoder::take_record(const state& from,
                                                         archive::reader& in,
                                                         change_kind kind) {
  auto where = place::nowhere;
  in.small(where, place::here);
  if (in.failed() || where == place::nowhere)
    return nullptr;
  if (where == place::earlier) {
    std::uint64_t number = 0;
    in.number(number);
    bool fits = number < records_.size() && records_[number].kind == kind;
    in.bad = in.bad || !fits;
    if (!fits)
      return nullptr;
    last_number_ = number;
    auto position = records_[number].replaced_at;
    if (!position)
      return records_[number].record;
    auto changes = from.journal.recent().read_from(*position);
    in.bad = in.bad || changes.empty();
    return changes.empty() ? nullptr : changes.front().change.before;
  }
  std::shared_ptr<const void> found;
  if (where == place::here) {
    found = decode_record(in, kind);
  } else {
    record_names names{in.in.view(), in.in.view()};
    found = find(from, kind, names);
    if (!found && kind == change_kind::check)
      found = repairer_->dropped_check(names.first, names.second);
  }
  in.bad = in.bad || !found;
  last_number_ = records_.size();
  records_.push_back({found, {}, kind});
  return found;
}

status journal_decoder::take_records(state& into, archive::reader& in,
                                     model::change one, journal_part part) {
  bool is_older = part == journal_part::older;
  auto& journal = into.journal;
  numbered_record* replaced = nullptr;
  if (one.kind != change_kind::restore) {
    one.before = take_record(into, in, one.kind);
    replaced = one.before ? &records_[last_number_] : nullptr;
    one.after = take_record(into, in, one.kind);
  }
  bool has_record = one.before || one.after || one.kind == change_kind::restore;
  if (in.failed() || !in.in.at_end() || !has_record)
    return corrupt_journal("failed to decode a change");
  auto last = journal.last_index();
  bool fits = is_older ? journal.size() == 0 && one.kind == change_kind::key &&
                             one.index <= journal.begins_after()
                       : one.index >= last && one.index <= newest_index(into);
  if (!fits)
    return corrupt_journal("the change at index " + std::to_string(one.index) +
                           " is out of order after index " +
                           std::to_string(last));
  auto position = static_cast<std::uint32_t>(journal.size());
  if (is_older)
    journal.restore_older(one);
  else
    journal.append(one);
  if (part == journal_part::superseded_output && is_output_only(one))
    journal.restore_superseded(*one.now<model::check>());
  if (journal.size() > position)
    last_change_ = one.index;
  if (replaced && journal.size() > position)
    *replaced = {nullptr, position, replaced->kind};
  return {};
}

} // namespace praetor::storage
