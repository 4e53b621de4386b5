#include "storage/state/history/change_records.hpp"

#include "protocol/model/acl/acl_archive.hpp"
#include "protocol/model/change_types.hpp"
#include "protocol/model/mesh/mesh_change.hpp"
#include "protocol/model/query_fields.hpp"
#include "protocol/model/record_fields.hpp"
#include "storage/state/quota/record_bytes.hpp"

#include <algorithm>

namespace praetor::storage {
namespace {

// A shared record has a counter beside it, and texts have memory of their own.
constexpr std::uint64_t allocation_bytes = 40;

// The least that the texts of a record take, each in a block of its own.
constexpr std::uint64_t usual_text_bytes = 256;

// Keys have a lower limit because they are written at the highest rates.
constexpr std::uint64_t small_entry_bytes_max = 1280;

template <class Record>
void write_fields(model::archive::writer& out, const Record& record) {
  fields(out, record);
}
void write_fields(model::archive::writer& out,
                  const model::config_entry& entry) {
  out.text(model::encode_entry(entry));
}
void write_fields(model::archive::writer& out,
                  const model::intention& intention) {
  out.text(model::encode_intention(intention));
}

template <class Record>
void read_fields(model::archive::reader& in, Record& record) {
  fields(in, record);
}
template <class Record>
void assign_decoded(model::archive::reader& in, Record& record,
                    result<Record> decoded) {
  if (decoded)
    record = *std::move(decoded);
  else
    in.bad = true;
}
void read_fields(model::archive::reader& in, model::config_entry& entry) {
  assign_decoded(in, entry, model::decode_entry(in.in.view()));
}
void read_fields(model::archive::reader& in, model::intention& intention) {
  assign_decoded(in, intention, model::decode_intention(in.in.view()));
}

template <class Record>
std::uint64_t encoded_bytes(const Record& record) {
  return model::archive::written([&](auto& out) { write_fields(out, record); })
      .size();
}

template <class T>
std::uint64_t bytes_behind(const rare<T>& field) {
  return field ? sizeof(T) + allocation_bytes : 0;
}

// The memory that a record points to.
std::uint64_t bytes_behind(const model::kv_entry& x) {
  return x.key.size() + x.value.size() + bytes_behind(x.session);
}
std::uint64_t bytes_behind(const model::check& x) {
  return encoded_bytes(x) + bytes_behind(x.definition);
}
std::uint64_t bytes_behind(const model::service& x) {
  return std::max(usual_text_bytes, encoded_bytes(x)) + bytes_behind(x.proxy);
}
template <class Record>
std::uint64_t bytes_behind(const Record& x) {
  return std::max(usual_text_bytes, encoded_bytes(x));
}

} // namespace

std::uint64_t version_bytes(model::change_kind kind, const void* record) {
  if (record == nullptr)
    return 0;
  return model::with_type(kind, [&](auto type) {
    using record_type = typename decltype(type)::type;
    return sizeof(record_type) + 2 * allocation_bytes +
           bytes_behind(*static_cast<const record_type*>(record));
  });
}

modify_index modify_index_of(model::change_kind kind, const void* record) {
  return model::with_type(kind, [&](auto type) -> modify_index {
    auto* typed = static_cast<const typename decltype(type)::type*>(record);
    if constexpr (requires { typed->modified; })
      return typed->modified;
    return 0;
  });
}

std::uint64_t change_cost(const model::change& change) {
  auto bytes = version_bytes(change.kind, change.before.get());
  // Long lists of short items take many times their encoding in memory.
  if (change.kind != model::change_kind::key && bytes > small_record_bytes_max)
    model::with_type(change.kind, [&](auto type) {
      using record_type = typename decltype(type)::type;
      if constexpr (model::among<record_type, model::node, model::service,
                                 model::check, model::session,
                                 model::config_entry>)
        bytes = std::max(bytes, record_bytes(*change.old<record_type>()) / 2);
      return true;
    });
  return sizeof(change) + bytes;
}

bool is_large_record(model::change_kind kind, const void* record) {
  return version_bytes(kind, record) > (kind == model::change_kind::key
                                            ? small_entry_bytes_max
                                            : small_record_bytes_max);
}

void encode_record(model::archive::writer& out, model::change_kind kind,
                   const void* record) {
  model::with_type(kind, [&](auto type) {
    using record_type = typename decltype(type)::type;
    write_fields(out, *static_cast<const record_type*>(record));
  });
}

record_ptr decode_record(model::archive::reader& in, model::change_kind kind) {
  return model::with_type(kind, [&](auto type) -> record_ptr {
    auto record = std::make_shared<typename decltype(type)::type>();
    read_fields(in, *record);
    return record;
  });
}

void encode_author(model::archive::writer& out, const model::author& author) {
  if (author.user.empty())
    out.text(author.accessor);
  else
    out.text(stored_accessor(author));
  for (const auto* text : {&author.node, &author.address})
    out.text(*text);
}

model::author_ptr decode_author(model::archive::reader& in) {
  auto author = std::make_shared<model::author>();
  for (auto* text : {&author->accessor, &author->node, &author->address})
    in.text(*text);
  auto [accessor, user] = model::split_accessor(author->accessor);
  author->user = user;
  author->accessor.resize(accessor.size());
  return author;
}

void encode_key_metadata(model::archive::writer& out,
                         const model::kv_entry& entry, modify_index index) {
  const auto& [key, value, flags, lock_index, session, created, modified] =
      entry;
  out.number(flags);
  out.number(lock_index);
  out.text(*session);
  out.number(index - modified);
  out.number(modified - created);
}

void decode_key_metadata(model::archive::reader& in, model::kv_entry& entry,
                         modify_index index) {
  in.number(entry.flags);
  in.number(entry.lock_index);
  if (auto session = in.in.view(); !session.empty())
    entry.session = std::string(session);
  entry.modified = index - in.in.varint();
  entry.created = entry.modified - in.in.varint();
}

std::string index_order_key(modify_index index, std::string_view name) {
  std::string key(sizeof(index), '\0');
  put_u64(key.data(), __builtin_bswap64(index));
  key += name;
  return key;
}

} // namespace praetor::storage
