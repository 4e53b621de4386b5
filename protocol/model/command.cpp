// The table of commands, and their serialization: one tag byte, then the fields
// as archive.hpp writes them. New fields may only be added at the end of a
// command, under a new tag.

#include "protocol/model/command.hpp"

#include "protocol/model/acl/acl_archive.hpp"
#include "protocol/model/command_traits.hpp"
#include "protocol/model/query_fields.hpp"
#include "protocol/model/record_fields.hpp"

#include <algorithm>
#include <array>
#include <functional>

namespace praetor::model {
namespace {

using archive::as_fields;
using archive::as_text;
using archive::fields;
using archive::is_a;
using archive::reader;
using archive::writer;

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

template <class T, class... Kinds>
concept is_some = among<std::remove_const_t<T>, Kinds...>;

template <is_some<node_operation, service_operation, check_operation> T>
void fields(auto& a, T& x) {
  auto& [verb, record] = x;
  a.small(verb, record_verb_last);
  fields(a, record);
}

template <is_some<impossible_operation, session_destroy, query_remove,
                  restore_abort, mesh_command, peering_command,
                  enrollment_command, backup_policy_set>
              T>
void fields(auto& a, T& x) {
  auto& [only_string] = x;
  a.text(only_string);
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

// A transaction of key operations only.
void fields(writer& w, const transaction& x) {
  w.list(x.operations,
         [](auto& a, auto& one) { fields(a, std::get<kv_operation>(one)); });
}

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

template <class Archive, is_a<catalog_register> T>
void fields(Archive& a, T& x) {
  auto& [node, skip, service, checks] = x;
  in_order(a, node, skip, service, checks);
}

template <class Archive, is_a<catalog_deregister> T>
void fields(Archive& a, T& x) {
  auto& [node, service_id, check_id] = x;
  in_order(a, node, service_id, check_id);
}

template <class Archive, is_a<session_create> T>
void fields(Archive& a, T& x) {
  auto& [session, ttl, asked_at] = x;
  fields(a, session);
}

template <class Archive, is_a<session_renew> T>
void fields(Archive& a, T& x) {
  auto& [id, asked_at] = x;
  a.text(id);
  moment(a, asked_at);
}

template <class Archive, is_a<client_limit_set> T>
void fields(Archive& a, T& x) {
  auto& [id, rate, ttl, asked_at] = x;
  in_order(a, id, rate);
  limit(a, x);
}

template <class Archive, is_a<end_overdue> T>
void fields(Archive& a, T& x) {
  auto& [upto] = x;
  moment(a, upto);
}

template <is_some<reap_tombstones, reap_mesh_indexes, floor_expire> T>
void fields(auto& a, T& x) {
  auto& [upto] = x;
  a.number(upto);
}

void fields(auto& a, is_a<floor_shrink> auto& x) {
  auto& [pool, counted, upto] = x;
  in_order(a, pool, counted, upto);
}

void fields(auto& a, is_a<history_erase> auto& x) {
  auto& [key] = x;
  a.text(key);
}

void fields(auto& a, is_a<generation_begin> auto& x) {
  auto& [cluster, generation, parent, now] = x;
  in_order(a, cluster, generation);
  a.maybe(parent, [](auto& inner, auto& number) { inner.number(number); });
  a.wide(now);
}

template <class Archive, is_a<query_put> T>
void fields(Archive& a, T& x) {
  auto& [query, must_exist] = x;
  in_order(a, query, must_exist);
}

template <class Archive, is_a<restore_part> T>
void fields(Archive& a, T& x) {
  auto& [id, number, last, bytes] = x;
  in_order(a, id, number, last, bytes);
}

template <class Archive, is_a<coordinate_update> T>
void fields(Archive& a, T& x) {
  auto& [updates] = x;
  a.list(updates, as_fields);
}

template <class Archive, is_a<acl_change> T>
void fields(Archive& a, T& x) {
  auto& [what, cas] = x; // see `extended_fields`
  variant_fields(a, what);
}

template <class Archive, is_a<keys_restore> T>
void fields(Archive& a, T& x) {
  auto& [name, is_tree, keeps_locked, is_whole, seen, there, gone] = x;
  in_order(a, name, is_tree, keeps_locked, is_whole, seen);
  a.list(there, [](auto& to, auto& one) {
    auto& [key, value, flags] = one;
    in_order(to, key, value, flags);
  });
  a.list(gone, as_text);
}

template <class Archive, is_a<migration_command> T>
void fields(Archive& a, T& x) {
  auto& [verb, expected, payload] = x;
  a.small(verb, migration_command::verb_of::copy);
  in_order(a, expected, payload);
}

// -- commands with a second format --------------------------------------------

// The first format is used whenever it can hold the command.
bool is_extended(const command& what) {
  if (auto* key = std::get_if<kv_operation>(&what))
    return has_limit(*key) || key->verb == kv_verb::renew;
  if (auto* session = std::get_if<session_create>(&what))
    return has_limit(*session);
  if (const auto* change = std::get_if<acl_change>(&what))
    return change->cas != 0;
  auto* batch = std::get_if<transaction>(&what);
  return batch && !std::ranges::all_of(batch->operations, [](auto& step) {
           return std::holds_alternative<kv_operation>(step);
         });
}

void extended_fields(auto& a, is_a<kv_operation> auto& x) {
  archive::fields(a, x, kv_verb::renew);
  limit(a, x);
}

void extended_fields(auto& a, is_a<session_create> auto& x) {
  fields(a, x);
  limit(a, x);
}

void extended_fields(auto& a, is_a<transaction> auto& x) {
  a.list(x.operations, as_variant);
}

void extended_fields(auto& a, is_a<acl_change> auto& x) {
  fields(a, x);
  in_order(a, x.cas);
}

// -- the table ----------------------------------------------------------------

struct command_row {
  std::uint8_t tag;
  std::size_t position; // in `any_command`
  bool is_extended;
  void (*write)(writer&, const command&);
  void (*read)(reader&, command&);
  command_traits traits;
};

template <class T, std::size_t Position = 0>
constexpr std::size_t command_position() {
  if constexpr (among<T, std::variant_alternative_t<Position, any_command>>)
    return Position;
  else
    return command_position<T, Position + 1>();
}

template <bool IsExtended>
void command_fields(auto& a, auto& x) {
  if constexpr (IsExtended)
    extended_fields(a, x);
  else
    fields(a, x);
}

template <class T, bool IsExtended = false>
constexpr command_row tagged(std::uint8_t tag, command_traits declared) {
  auto write = [](writer& w, const command& what) {
    command_fields<IsExtended>(w, std::get<T>(what));
  };
  auto read = [](reader& r, command& into) {
    command_fields<IsExtended>(r, into.emplace<T>());
  };
  return {tag, command_position<T>(), IsExtended, write, read, declared};
}

constexpr bool extended_form = true;

// Sorted by tag. Tags are stored on disk: never change or reuse one.
constexpr auto command_table = [] {
  using namespace traits;
  using enum feature_id;
  return std::array{
      tagged<kv_operation>(1, {ungated, fenced, "kvs.apply", "fsm.kvs"}),
      tagged<transaction>(2, {ungated, txn_fence, "txn.apply", "fsm.txn"}),
      tagged<catalog_register>(
          3, {ungated, unfenced, "catalog.register", "fsm.register"}),
      tagged<catalog_deregister>(
          4, {ungated, unfenced, "catalog.deregister", "fsm.deregister"}),
      tagged<session_create>(5,
                             {ungated, fenced, "session.apply", "fsm.session"}),
      tagged<session_destroy>(
          6, {ungated, fenced, "session.apply", "fsm.session"}),
      tagged<reap_tombstones>(
          7, {ungated, unfenced, rare_request, "fsm.tombstone"}),
      tagged<transaction, extended_form>(
          8, {ungated, txn_fence, "txn.apply", "fsm.txn"}),
      tagged<autopilot_set>(9,
                            {ungated, unfenced, rare_request, "fsm.autopilot"}),
      tagged<query_put>(
          10, {ungated, fenced, "prepared-query.apply", "fsm.prepared-query"}),
      tagged<query_remove>(
          11, {ungated, fenced, "prepared-query.apply", "fsm.prepared-query"}),
      // A part is opaque, so the archiver checks the features of the archive.
      tagged<restore_part>(12, {ungated, unfenced, rare_request, untimed}),
      tagged<restore_abort>(13, {ungated, unfenced, rare_request, untimed}),
      tagged<coordinate_update>(
          14, {ungated, unfenced, rare_request, "fsm.coordinate.batch-update"}),
      tagged<acl_change>(20,
                         {ungated, change_fence, "acl.apply", change_timer}),
      tagged<keys_restore>(30, {ungated, fenced, rare_request, "fsm.kvs"}),
      tagged<journal_note>(31, {ungated, unfenced, rare_request, untimed}),
      tagged<mesh_command>(40,
                           {ungated, change_fence, rare_request, change_timer}),
      tagged<peering_command>(43, {ungated, unfenced, rare_request, untimed}),
      tagged<migration_command>(45, {ungated, unfenced, rare_request, untimed}),
      tagged<enrollment_command>(47,
                                 {ungated, unfenced, rare_request, untimed}),
      tagged<kv_operation, extended_form>(
          50, {ungated, fenced, "kvs.apply", "fsm.kvs"}),
      tagged<session_create, extended_form>(
          51, {ungated, fenced, "session.apply", "fsm.session"}),
      tagged<session_renew>(52, {ungated, fenced, rare_request, untimed}),
      tagged<end_overdue>(53, {ungated, fenced, rare_request, untimed}),
      tagged<client_limit_set>(54, {ungated, unfenced, rare_request, untimed}),
      tagged<reap_mesh_indexes>(55, {ungated, unfenced, rare_request, untimed}),
      tagged<login_home_set>(56, {ungated, unfenced, rare_request, untimed}),
      tagged<floor_expire>(57, {ungated, unfenced, rare_request, untimed}),
      tagged<floor_shrink>(58, {ungated, unfenced, rare_request, untimed}),
      tagged<backup_policy_set>(61, {ungated, unfenced, rare_request, untimed}),
      tagged<acl_change, extended_form>(
          62, {ungated, change_fence, "acl.apply", change_timer}),
      // Only generation zero waits for the gate; see `note_generation`.
      tagged<generation_begin>(63, {ungated, unfenced, rare_request, untimed}),
      tagged<history_erase>(
          64, {needs<release_0_7>, unfenced, rare_request, untimed}),
  };
}();

constexpr auto find_command_row(std::size_t position, bool extended) {
  return std::ranges::find_if(command_table, [=](const command_row& row) {
    return row.position == position && row.is_extended == extended;
  });
}

constexpr bool has_row_for_every_command() {
  for (std::size_t i = 0; i < std::variant_size_v<any_command>; ++i)
    if (find_command_row(i, false) == command_table.end())
      return false;
  return true;
}
static_assert(has_row_for_every_command());
static_assert(std::ranges::adjacent_find(command_table, std::greater_equal(),
                                         &command_row::tag) ==
                      command_table.end() &&
                  command_table.back().tag < 0x80,
              "tags must increase, and stay below that of a stamp");

const command_row& command_row_of(const command& what) {
  auto row = find_command_row(what.index(), is_extended(what));
  PRAETOR_ASSERT(row != command_table.end());
  return *row;
}

} // namespace

PRAETOR_COPIES(operation);
PRAETOR_COPIES(command);

const command_traits& traits_of(const command& proposed) {
  return command_row_of(proposed).traits;
}

bool writes_homed_data(const command& proposed) {
  return traits_of(proposed).fence(proposed);
}

void encode_to(std::string& bytes, const command& what) {
  const auto& row = command_row_of(what);
  archive::append(bytes, [&](writer& w) {
    w.out.u8(row.tag);
    row.write(w, what);
  });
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
  reader r{byte_reader(bytes)};
  auto tag = r.in.u8();
  auto row = std::ranges::find(command_table, tag, &command_row::tag);
  if (row == command_table.end())
    return r.failed() ? fail(errc::corrupt, "command: it is empty")
                      : fail(errc::unsupported,
                             "command: unknown tag " + std::to_string(tag));
  row->read(r, into);
  if (r.failed())
    return fail(errc::corrupt, "command: a field is truncated or out of range");
  if (!r.in.at_end())
    return fail(errc::corrupt, "command: " + std::to_string(r.in.left()) +
                                   " unexpected trailing bytes");
  return {};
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
