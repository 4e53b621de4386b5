// The serialization of a change: one byte, its position in the variant, then
// its fields as archive.hpp writes them. These positions are stored on disk, so
// new kinds go to the end.

#include "protocol/model/mesh/mesh_change.hpp"

#include "protocol/model/later_fields.hpp"
#include "protocol/model/mesh/entries/entry_codec.hpp"

namespace praetor::model {
namespace {

using archive::as_text;
using archive::is_a;
using archive::reader;
using archive::writer;

// Replaces the position of a `config_put` that `needs_relaxed_rules`. Stored
// logs have such entries under the usual position too, where they were
// rejected, so a replay has to reject those as well.
constexpr std::uint8_t relaxed_put_tag = 0x40;
static_assert(std::variant_size_v<any_mesh_change> <= relaxed_put_tag);

template <std::size_t tag, class Change>
constexpr bool has_stored_tag =
    std::is_same_v<std::variant_alternative_t<tag, any_mesh_change>, Change>;
static_assert(has_stored_tag<0, config_put>);
static_assert(has_stored_tag<1, config_remove>);
static_assert(has_stored_tag<2, intention_put>);
static_assert(has_stored_tag<3, intention_remove>);
static_assert(has_stored_tag<4, authority_set>);
static_assert(has_stored_tag<5, roots_remove>);
static_assert(has_stored_tag<6, intentions_set>);
static_assert(has_stored_tag<7, config_remove_if>);
static_assert(has_stored_tag<8, virtual_ips_enable>);
static_assert(has_stored_tag<9, manual_virtual_ips_set>);
static_assert(has_stored_tag<10, federation_states_set>);

template <class Archive, is_a<config_entry> T>
void fields(Archive& a, T& x) {
  auto& [name, body, meta, created, modified, linked] = x;
  a.text(name);
  body_fields(a, body);
  in_order(a, meta, created, modified, linked);
}

template <class Archive, is_a<intention_end> T>
void fields(Archive& a, T& x) {
  auto& [name_space, name] = x;
  in_order(a, name_space, name);
}

template <class Archive, is_a<intention> T>
void fields(Archive& a, T& x) {
  auto& [id, description, source, destination, type, action, address, port,
         meta, created_at, updated_at, created, modified, permissions, token] =
      x;
  in_order(a, id, description);
  fields(a, source);
  fields(a, destination);
  in_order(a, type, action, address, port);
  archive::plain<Archive> map{a};
  later::field(map, meta, permissions.text, token.text);
  in_order(a, created_at, updated_at, created, modified);
}

template <class Archive, is_a<mesh_root> T>
void fields(Archive& a, T& x) {
  auto& [id, name, serial, key_id, not_before, not_after, certificate, key,
         intermediates, active, key_type, key_bits, created, modified] = x;
  in_order(a, id, name, serial, key_id, not_before, not_after, certificate, key,
           intermediates, active, key_type, key_bits, created, modified);
}

constexpr auto as_root = [](auto& a, auto& x) { fields(a, x); };

template <class Archive, is_a<mesh_authority> T>
void fields(Archive& a, T& x) {
  auto& [cluster_id, provider, config, no_crossing, created, modified, roots,
         roots_changed] = x;
  in_order(a, cluster_id, provider, config, no_crossing, created, modified);
  a.list(roots, as_root);
  a.number(roots_changed);
}

template <class Archive, is_a<config_put> T>
void fields(Archive& a, T& x) {
  auto& [entry, conditional, index] = x;
  fields(a, entry);
  in_order(a, conditional, index);
}

template <class Archive, is_a<config_remove> T>
void fields(Archive& a, T& x) {
  auto& [kind, name] = x;
  a.small(kind, entry_kind_last);
  a.text(name);
}

template <class Archive, is_a<config_remove_if> T>
void fields(Archive& a, T& x) {
  auto& [kind, name, index] = x;
  a.small(kind, entry_kind_last);
  in_order(a, name, index);
}

template <class Archive, is_a<intention_put> T>
void fields(Archive& a, T& x) {
  auto& [what, must_exist] = x;
  fields(a, what);
  a.flag(must_exist);
}

template <class Archive, is_a<intention_remove> T>
void fields(Archive& a, T& x) {
  auto& [id] = x;
  a.text(id);
}

template <class Archive, is_a<authority_set> T>
void fields(Archive& a, T& x) {
  auto& [cluster_id, provider, config, no_crossing, root, index] = x;
  in_order(a, cluster_id, provider, config, no_crossing);
  a.list(root, as_root);
  a.number(index);
}

template <class Archive, is_a<roots_remove> T>
void fields(Archive& a, T& x) {
  auto& [ids] = x;
  a.list(ids, as_text);
}

template <class Archive, is_a<intentions_set> T>
void fields(Archive& a, T& x) {
  auto each = [](auto& to, auto& one) { fields(to, one); };
  auto& [destination, source, all, conditional, index] = x;
  fields(a, destination);
  a.maybe(source, each);
  a.list(all, each);
  in_order(a, conditional, index);
}

template <class Archive, is_a<virtual_ips_enable> T>
void fields(Archive&, T&) {}

template <class Archive, is_a<manual_virtual_ips_set> T>
void fields(Archive& a, T& x) {
  auto& [service, addresses] = x;
  in_order(a, service, addresses);
}

template <class Archive, is_a<federation_states_set> T>
void fields(Archive& a, T& x) {
  auto& [encoded_states, index] = x;
  in_order(a, encoded_states, index);
}

// Reads the alternative at the position `kind`.
template <class... Ts>
void change_fields(reader& r, std::variant<Ts...>& x, std::uint8_t kind) {
  std::size_t at = 0;
  bool known =
      ((at++ == kind && (fields(r, x.template emplace<Ts>()), true)) || ...);
  r.bad = r.bad || !known;
}

template <class T>
std::string encode_one(const T& what) {
  return archive::written([&](writer& w) { fields(w, what); });
}

template <class T, class Read>
result<T> decode_by(std::string_view bytes, Read read) {
  reader r{byte_reader(bytes)};
  T made;
  read(r, made);
  if (r.failed() || !r.in.at_end())
    return fail(errc::corrupt, "failed to decode a service mesh record");
  return made;
}

template <class T>
result<T> decode_one(std::string_view bytes) {
  return decode_by<T>(bytes, [](reader& r, T& made) { fields(r, made); });
}

bool needs_relaxed_rules(const mesh_change& change) {
  auto* put = std::get_if<config_put>(&change);
  if (!put)
    return false;
  auto entry = put->entry;
  normalize(entry);
  return !check_entry_strictly(entry) && check_entry(entry);
}

} // namespace

PRAETOR_COPIES(mesh_change);

std::string encode_change(const mesh_change& what) {
  return archive::written([&](writer& w) {
    w.out.u8(needs_relaxed_rules(what)
                 ? relaxed_put_tag
                 : static_cast<std::uint8_t>(what.index()));
    std::visit([&](auto& one) { fields(w, one); }, what);
  });
}

result<mesh_change> decode_change(std::string_view bytes) {
  bool is_relaxed = false;
  auto change =
      decode_by<mesh_change>(bytes, [&](reader& r, mesh_change& made) {
        auto tag = r.in.u8();
        is_relaxed = tag == relaxed_put_tag;
        change_fields(r, made, is_relaxed ? 0 : tag);
      });
  if (change && !is_relaxed && needs_relaxed_rules(*change))
    return bad_input("the config entry is not valid in the release of the "
                     "agent that wrote it");
  return change;
}

std::string encode_entry(const config_entry& entry) {
  return encode_one(entry);
}
result<config_entry> decode_entry(std::string_view bytes) {
  return decode_one<config_entry>(bytes);
}
std::string encode_intention(const intention& what) {
  return encode_one(what);
}
result<intention> decode_intention(std::string_view bytes) {
  return decode_one<intention>(bytes);
}
std::string encode_authority(const mesh_authority& what) {
  return encode_one(what);
}
result<mesh_authority> decode_authority(std::string_view bytes) {
  return decode_one<mesh_authority>(bytes);
}

} // namespace praetor::model
