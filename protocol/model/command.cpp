// The serialization of commands: one tag byte, then the fields as archive.hpp
// writes them. New fields may only be added at the end of a command, under a
// new tag.

#include "protocol/model/command.hpp"

#include "protocol/model/acl/acl_archive.hpp"
#include "protocol/model/query_fields.hpp"
#include "protocol/model/record_fields.hpp"

#include <algorithm>

namespace praetor::model {
namespace {

using archive::as_fields;
using archive::as_text;
using archive::fields;
using archive::is_a;
using archive::reader;
using archive::writer;

enum class tag : std::uint8_t {
  kv = 1,
  transaction,
  catalog_register,
  catalog_deregister,
  session_create,
  session_destroy,
  reap_tombstones,
  mixed_transaction, // with operations on the catalogue
  autopilot_set,
  query_put = 10,
  query_remove = 11,
  restore_part = 12,
  restore_abort = 13,
  coordinate_update = 14,
  acl_change = 20,
  keys_restore = 30,
  journal_note = 31,
  mesh_command = 40,
  peering_command = 43,
  migration_command = 45,
  // With a time to live; servers of the first release do not know it.
  limited_kv = 50,
  limited_session = 51,
  session_renew = 52,
  end_overdue = 53,
};
constexpr auto tag_last = tag::end_overdue;

/// So that the sum with the longest time to live is still a time.
constexpr wall_ns moment_max = INT64_MAX - time_to_live_max.count();

void moment(writer& w, const wall_ns& x) {
  w.wide(x);
}
void moment(reader& r, wall_ns& x) {
  r.wide(x);
  r.bad = r.bad || x < 0 || x > moment_max;
}

// The time to live of a key or a session, after its other fields.
template <class T>
concept limited = requires(T x) {
  x.ttl;
  x.asked_at;
};
void limit(writer& w, const limited auto& x) {
  w.time(x.ttl);
  moment(w, x.asked_at);
}
void limit(reader& r, limited auto& x) {
  r.time(x.ttl);
  r.bad = r.bad || x.ttl < span{} || x.ttl > time_to_live_max;
  moment(r, x.asked_at);
}
bool has_limit(const limited auto& x) {
  return x.ttl != span{} || x.asked_at != 0;
}

template <class Archive, is_a<node_operation> T>
void fields(Archive& a, T& x) {
  auto& [verb, node] = x;
  a.small(verb, record_verb_last);
  fields(a, node);
}

template <class Archive, is_a<service_operation> T>
void fields(Archive& a, T& x) {
  auto& [verb, service] = x;
  a.small(verb, record_verb_last);
  fields(a, service);
}

template <class Archive, is_a<check_operation> T>
void fields(Archive& a, T& x) {
  auto& [verb, check] = x;
  a.small(verb, record_verb_last);
  fields(a, check);
}

template <class Archive, is_a<impossible_operation> T>
void fields(Archive& a, T& x) {
  auto& [why] = x;
  a.text(why);
}

// An alternative of a variant: its position, then its fields.
template <class... Ts>
void variant_fields(writer& w, const std::variant<Ts...>& x) {
  w.out.u8(static_cast<std::uint8_t>(x.index()));
  std::visit([&](auto& one) { fields(w, one); }, x);
}

template <class... Ts>
void variant_fields(reader& r, std::variant<Ts...>& x) {
  auto kind = r.in.u8();
  std::size_t at = 0;
  bool known =
      ((at++ == kind && (fields(r, x.template emplace<Ts>()), true)) || ...);
  r.bad = r.bad || !known;
}

constexpr auto as_variant = [](auto& a, auto& x) { variant_fields(a, x); };

bool is_mixed(const transaction& x) {
  return !std::all_of(x.operations.begin(), x.operations.end(), [](auto& one) {
    return std::holds_alternative<kv_operation>(one);
  });
}

void fields(writer& w, const transaction& x) {
  if (is_mixed(x))
    return w.list(x.operations, as_variant);
  w.list(x.operations,
         [](auto& a, auto& one) { fields(a, std::get<kv_operation>(one)); });
}

// A transaction of key operations only; `read_mixed` reads the others.
void fields(reader& r, transaction& x) {
  r.list(x.operations, [](auto& a, auto& one) {
    fields(a, one.template emplace<kv_operation>());
  });
}

template <class Archive, is_a<autopilot_set> T>
void fields(Archive& a, T& x) {
  auto& [config, only_if, index] = x;
  fields(a, config);
  a.small(only_if, autopilot_set::condition::absent);
  a.number(index);
}

tag tag_of(const kv_operation& x) {
  return has_limit(x) || x.verb == kv_verb::renew ? tag::limited_kv : tag::kv;
}
tag tag_of(const transaction& x) {
  return is_mixed(x) ? tag::mixed_transaction : tag::transaction;
}
tag tag_of(const catalog_register&) {
  return tag::catalog_register;
}
tag tag_of(const catalog_deregister&) {
  return tag::catalog_deregister;
}
tag tag_of(const session_create& x) {
  return has_limit(x) ? tag::limited_session : tag::session_create;
}
tag tag_of(const session_destroy&) {
  return tag::session_destroy;
}
tag tag_of(const reap_tombstones&) {
  return tag::reap_tombstones;
}
tag tag_of(const autopilot_set&) {
  return tag::autopilot_set;
}

template <class Archive, is_a<catalog_register> T>
void fields(Archive& a, T& x) {
  auto& [node, skip, service, checks] = x;
  fields(a, node);
  a.flag(skip);
  a.maybe(service, as_fields);
  a.list(checks, as_fields);
}

template <class Archive, is_a<catalog_deregister> T>
void fields(Archive& a, T& x) {
  auto& [node, service_id, check_id] = x;
  a.text(node);
  a.text(service_id);
  a.text(check_id);
}

template <class Archive, is_a<session_create> T>
void fields(Archive& a, T& x) {
  auto& [session, ttl, asked_at] = x;
  fields(a, session);
}

template <class Archive, is_a<session_destroy> T>
void fields(Archive& a, T& x) {
  auto& [id] = x;
  a.text(id);
}

template <class Archive, is_a<session_renew> T>
void fields(Archive& a, T& x) {
  auto& [id, asked_at] = x;
  a.text(id);
  moment(a, asked_at);
}

template <class Archive, is_a<end_overdue> T>
void fields(Archive& a, T& x) {
  auto& [upto] = x;
  moment(a, upto);
}

template <class Archive, is_a<reap_tombstones> T>
void fields(Archive& a, T& x) {
  auto& [upto] = x;
  a.number(upto);
}

template <class Archive, is_a<query_put> T>
void fields(Archive& a, T& x) {
  auto& [query, must_exist] = x;
  fields(a, query);
  a.flag(must_exist);
}

template <class Archive, is_a<query_remove> T>
void fields(Archive& a, T& x) {
  auto& [id] = x;
  a.text(id);
}

template <class Archive, is_a<restore_part> T>
void fields(Archive& a, T& x) {
  auto& [id, number, last, bytes] = x;
  a.text(id);
  a.number(number);
  a.flag(last);
  a.text(bytes);
}

template <class Archive, is_a<restore_abort> T>
void fields(Archive& a, T& x) {
  auto& [id] = x;
  a.text(id);
}

template <class Archive, is_a<coordinate_update> T>
void fields(Archive& a, T& x) {
  auto& [updates] = x;
  a.list(updates, as_fields);
}

template <class Archive, is_a<acl_change> T>
void fields(Archive& a, T& x) {
  auto& [what] = x;
  variant_fields(a, what);
}

tag tag_of(const acl_change&) {
  return tag::acl_change;
}
template <class Archive, is_a<mesh_command> T>
void fields(Archive& a, T& x) {
  auto& [change] = x;
  a.text(change);
}

template <class Archive, is_a<keys_restore> T>
void fields(Archive& a, T& x) {
  auto& [name, is_tree, keeps_locked, is_whole, seen, there, gone] = x;
  a.text(name);
  a.flag(is_tree);
  a.flag(keeps_locked);
  a.flag(is_whole);
  a.number(seen);
  a.list(there, [](auto& to, auto& one) {
    auto& [key, value, flags] = one;
    to.text(key);
    to.text(value);
    to.number(flags);
  });
  a.list(gone, as_text);
}

template <class Archive, is_a<migration_command> T>
void fields(Archive& a, T& x) {
  auto& [verb, expected, payload] = x;
  a.small(verb, migration_command::verb_of::copy);
  a.number(expected);
  a.text(payload);
}

template <class Archive, is_a<peering_command> T>
void fields(Archive& a, T& x) {
  auto& [change] = x;
  a.text(change);
}

tag tag_of(const peering_command&) {
  return tag::peering_command;
}
tag tag_of(const migration_command&) {
  return tag::migration_command;
}
tag tag_of(const query_put&) {
  return tag::query_put;
}
tag tag_of(const query_remove&) {
  return tag::query_remove;
}
tag tag_of(const restore_part&) {
  return tag::restore_part;
}
tag tag_of(const restore_abort&) {
  return tag::restore_abort;
}
tag tag_of(const coordinate_update&) {
  return tag::coordinate_update;
}
tag tag_of(const mesh_command&) {
  return tag::mesh_command;
}
tag tag_of(const session_renew&) {
  return tag::session_renew;
}
tag tag_of(const end_overdue&) {
  return tag::end_overdue;
}
tag tag_of(const journal_note&) {
  return tag::journal_note;
}
tag tag_of(const keys_restore&) {
  return tag::keys_restore;
}

template <class T, class Read>
status decode_by(byte_reader in, command& into, Read read) {
  reader r{in};
  read(r, into.emplace<T>());
  if (r.failed())
    return fail(errc::corrupt, "command: a field is truncated or out of range");
  if (!r.in.at_end())
    return fail(errc::corrupt, "command: " + std::to_string(r.in.left()) +
                                   " unexpected trailing bytes");
  return {};
}

template <class T>
status decode_as(byte_reader in, command& into) {
  return decode_by<T>(in, into, [](reader& r, T& x) { fields(r, x); });
}

status decode_limited_key(byte_reader in, command& into) {
  return decode_by<kv_operation>(in, into, [](reader& r, kv_operation& x) {
    archive::fields(r, x, kv_verb::renew);
    limit(r, x);
  });
}

status decode_limited_session(byte_reader in, command& into) {
  return decode_by<session_create>(in, into, [](reader& r, session_create& x) {
    fields(r, x);
    limit(r, x);
  });
}

status decode_mixed(byte_reader in, command& into) {
  return decode_by<transaction>(in, into, [](reader& r, transaction& x) {
    r.list(x.operations, as_variant);
  });
}

} // namespace

PRAETOR_COPIES(operation);
PRAETOR_COPIES(command);

void encode_to(std::string& bytes, const command& what) {
  std::visit(
      [&](auto& x) {
        archive::append(bytes, [&](writer& w) {
          auto kind = tag_of(x);
          w.out.u8(static_cast<std::uint8_t>(kind));
          fields(w, x);
          if constexpr (limited<decltype(x)>)
            if (kind == tag::limited_kv || kind == tag::limited_session)
              limit(w, x);
        });
      },
      what);
}

std::string encode(const command& what) {
  std::string bytes;
  encode_to(bytes, what);
  return bytes;
}

result<command> decode_command(std::string_view bytes) {
  command found;
  if (auto ok = decode_command(bytes, found); !ok)
    return ok.failure();
  return found;
}

status decode_command(std::string_view bytes, command& into) {
  byte_reader in(bytes);
  auto kind = in.u8();
  switch (static_cast<tag>(kind)) {
  case tag::kv:
    return decode_as<kv_operation>(in, into);
  case tag::transaction:
    return decode_as<transaction>(in, into);
  case tag::catalog_register:
    return decode_as<catalog_register>(in, into);
  case tag::catalog_deregister:
    return decode_as<catalog_deregister>(in, into);
  case tag::session_create:
    return decode_as<session_create>(in, into);
  case tag::session_destroy:
    return decode_as<session_destroy>(in, into);
  case tag::reap_tombstones:
    return decode_as<reap_tombstones>(in, into);
  case tag::query_put:
    return decode_as<query_put>(in, into);
  case tag::query_remove:
    return decode_as<query_remove>(in, into);
  case tag::restore_part:
    return decode_as<restore_part>(in, into);
  case tag::restore_abort:
    return decode_as<restore_abort>(in, into);
  case tag::coordinate_update:
    return decode_as<coordinate_update>(in, into);
  case tag::acl_change:
    return decode_as<acl_change>(in, into);
  case tag::mesh_command:
    return decode_as<mesh_command>(in, into);
  case tag::peering_command:
    return decode_as<peering_command>(in, into);
  case tag::migration_command:
    return decode_as<migration_command>(in, into);
  case tag::limited_kv:
    return decode_limited_key(in, into);
  case tag::limited_session:
    return decode_limited_session(in, into);
  case tag::session_renew:
    return decode_as<session_renew>(in, into);
  case tag::end_overdue:
    return decode_as<end_overdue>(in, into);
  case tag::journal_note:
    return decode_as<journal_note>(in, into);
  case tag::keys_restore:
    return decode_as<keys_restore>(in, into);
  case tag::mixed_transaction:
    return decode_mixed(in, into);
  case tag::autopilot_set:
    return decode_as<autopilot_set>(in, into);
  }
  return fail(errc::corrupt, "command: unknown tag " + std::to_string(kind) +
                                 "; the highest known tag is " +
                                 std::to_string(static_cast<int>(tag_last)));
}

std::string encode(const std::vector<transaction_result>& results) {
  if (results.empty())
    return {};
  return archive::written([&](writer& w) { w.list(results, as_variant); });
}

std::optional<std::vector<transaction_result>>
decode_results(std::string_view bytes) {
  std::vector<transaction_result> results;
  if (bytes.empty())
    return results;
  reader r{byte_reader(bytes)};
  r.list(results, as_variant);
  if (r.failed() || !r.in.at_end())
    return std::nullopt;
  return results;
}

} // namespace praetor::model
