#include "storage/state/journal_codec.hpp"

#include "protocol/model/acl/acl_archive.hpp"
#include "protocol/model/change_types.hpp"
#include "protocol/model/mesh/mesh_change.hpp"
#include "protocol/model/query_fields.hpp"
#include "protocol/model/record_fields.hpp"
#include "storage/state/mesh_table.hpp"

#include <algorithm>

namespace praetor::storage {
namespace {

namespace archive = model::archive;
using model::change_kind;

enum class record_part : std::uint8_t { begin, older, change };

// Where a record of a change is found.
enum class place : std::uint8_t {
  nowhere, // there was none
  state,   // under the names that follow
  earlier, // the number of the one that came before
  here,
};

template <class T>
concept has_own_codec = std::is_same_v<T, model::config_entry> ||
    std::is_same_v<T, model::intention>;

std::string own_bytes(const model::config_entry& x) {
  return model::encode_entry(x);
}
std::string own_bytes(const model::intention& x) {
  return model::encode_intention(x);
}

template <class Record>
void write_fields(archive::writer& out, const Record& x) {
  if constexpr (has_own_codec<Record>)
    out.text(own_bytes(x));
  else
    fields(out, x);
}

std::shared_ptr<const void> read_fields(archive::reader& in, change_kind kind) {
  return model::with_type(kind, [&](auto type) -> std::shared_ptr<const void> {
    using record = typename decltype(type)::type;
    if constexpr (has_own_codec<record>) {
      std::string bytes;
      in.text(bytes);
      auto read = [&] {
        if constexpr (std::is_same_v<record, model::intention>)
          return model::decode_intention(bytes);
        else
          return model::decode_entry(bytes);
      }();
      in.bad = in.bad || !read;
      return read ? std::make_shared<const record>(*std::move(read)) : nullptr;
    } else {
      auto made = std::make_shared<record>();
      fields(in, *made);
      return made;
    }
  });
}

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
    return in.shards[shard_of(names.first, in.shards.size())].get(names.first);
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
  case change_kind::key:
  case change_kind::leader:
  case change_kind::server:
  case change_kind::restore:
    break;
  }
  return nullptr;
}

error corrupt_journal(const std::string& why) {
  return fail(errc::corrupt, "state: invalid change history: " + why);
}

} // namespace

journal_encoder::journal_encoder(const journal& what) {
  what.each_older_from("", [&](auto&, auto& versions) {
    for (auto& one : *versions)
      older_.push_back(&one);
    return true;
  });
  std::ranges::stable_sort(older_, {}, &model::change::index);
  records_ = address_numbers(2 * (older_.size() + what.size()));
}

void journal_encoder::write_record(archive::writer& out, change_kind kind,
                                   const std::shared_ptr<const void>& record,
                                   const state& from) {
  auto say = [&](place where) { out.out.u8(static_cast<std::uint8_t>(where)); };
  if (!record)
    return say(place::nowhere);
  if (auto known = records_.find_or_add(record.get())) {
    say(place::earlier);
    return out.number(*known);
  }
  auto names = model::with_type(kind, [&](auto type) {
    using type_of_record = typename decltype(type)::type;
    return names_of(*static_cast<const type_of_record*>(record.get()));
  });
  if (find(from, kind, names) == record) {
    say(place::state);
    out.out.bytes(names.first);
    return out.out.bytes(names.second);
  }
  say(place::here);
  model::with_type(kind, [&](auto type) {
    using type_of_record = typename decltype(type)::type;
    write_fields(out, *static_cast<const type_of_record*>(record.get()));
  });
}

void journal_encoder::write(archive::writer& out, const model::change& one,
                            const state& from, bool is_older) {
  out.out.u8(static_cast<std::uint8_t>(is_older ? record_part::older
                                                : record_part::change));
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
      for (auto* text : {&one.by->accessor, &one.by->node, &one.by->address})
        out.text(*text);
  }
  if (one.kind != change_kind::restore) {
    write_record(out, one.kind, one.before, from);
    write_record(out, one.kind, one.after, from);
  }
}

bool journal_encoder::has_next(const state& from) const {
  return from.journal.is_kept() &&
         (!has_begun_ || at_ < older_.size() + from.journal.size());
}

void journal_encoder::write_next(archive::writer& out, const state& from) {
  PRAETOR_ASSERT(has_next(from));
  auto& what = from.journal;
  if (!std::exchange(has_begun_, true)) {
    out.out.u8(static_cast<std::uint8_t>(record_part::begin));
    out.number(what.begins_after());
    return fields(out, what.roster());
  }
  auto at = at_++;
  bool is_older = at < older_.size();
  write(out, is_older ? *older_[at] : what.at(at - older_.size()), from,
        is_older);
}

status journal_decoder::take(state& into, std::string_view body) {
  archive::reader in{byte_reader(body)};
  auto which = static_cast<record_part>(in.in.u8());
  auto& journal = into.journal;
  if ((which == record_part::begin) == journal.is_kept() ||
      which > record_part::change)
    return corrupt_journal("a record is out of order");
  if (which == record_part::begin) {
    auto after = in.in.varint();
    model::roster servers;
    fields(in, servers);
    if (in.failed() || !in.in.at_end() || after > newest_index(into))
      return corrupt_journal("failed to decode the header");
    // Whoever takes the state over has bounds of his own.
    journal.set_bounds({UINT64_MAX, span::max(), UINT64_MAX});
    journal.begin(after);
    journal.set_roster(std::move(servers));
    return {};
  }
  model::change one;
  in.small(one.kind, model::change_kind_last);
  in.number(one.index);
  in.wide(one.at);
  std::uint64_t by = 0;
  in.number(by);
  if (by == authors_.size() + 1) {
    model::author next;
    for (auto* text : {&next.accessor, &next.node, &next.address})
      in.text(*text);
    authors_.push_back(std::make_shared<const model::author>(std::move(next)));
  }
  if (in.failed() || by > authors_.size())
    return corrupt_journal("failed to decode a change");
  one.by = by > 0 ? authors_[by - 1] : nullptr;
  return take_records(into, in, std::move(one), which == record_part::older);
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
    bool fits = number < records_.size() && kinds_[number] == kind;
    in.bad = in.bad || !fits;
    return fits ? records_[number] : nullptr;
  }
  std::shared_ptr<const void> found;
  if (where == place::here) {
    found = read_fields(in, kind);
  } else {
    found = find(from, kind, {in.in.view(), in.in.view()});
  }
  in.bad = in.bad || !found;
  records_.push_back(found);
  kinds_.push_back(kind);
  PRAETOR_ASSERT(records_.size() == kinds_.size());
  return found;
}

status journal_decoder::take_records(state& into, archive::reader& in,
                                     model::change one, bool is_older) {
  auto& journal = into.journal;
  if (one.kind != change_kind::restore) {
    one.before = take_record(into, in, one.kind);
    one.after = take_record(into, in, one.kind);
  }
  bool has_record = one.before || one.after || one.kind == change_kind::restore;
  if (in.failed() || !in.in.at_end() || !has_record)
    return corrupt_journal("failed to decode a change");
  auto last = journal.size() > 0 ? journal.at(journal.size() - 1).index
                                 : journal.begins_after();
  bool fits = is_older ? journal.size() == 0 && one.kind == change_kind::key &&
                             one.index <= journal.begins_after()
                       : one.index >= last && one.index <= newest_index(into);
  if (!fits)
    return corrupt_journal("the change at index " + std::to_string(one.index) +
                           " is out of order after index " +
                           std::to_string(last));
  if (is_older)
    journal.restore_older(std::move(one));
  else
    journal.append(std::move(one));
  return {};
}

} // namespace praetor::storage
