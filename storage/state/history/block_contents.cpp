#include "storage/state/history/block_contents.hpp"

#include "storage/state/address_numbers.hpp"
#include "storage/state/store.hpp"

#include <zlib.h>

namespace praetor::storage {
namespace {

// Large records are not among the compressed bytes, so no block comes near it.
constexpr std::uint64_t block_uncompressed_max = std::uint64_t{16} << 20;

enum class block_item : std::uint8_t {
  none,
  repeated, // followed by the number of an earlier item of the block
  encoded,
  large, // the next of the block's large records
};

// Encrypted or compressed values do not shrink, and zlib is slowest on them.
// Half of their bytes are outside ASCII.
bool looks_binary(std::string_view value) {
  constexpr std::size_t sample_bytes = 32;
  auto sample = value.substr(value.size() / 2, sample_bytes);
  auto outside_ascii = std::ranges::count_if(
      sample, [](unsigned char byte) { return byte > INT8_MAX; });
  return static_cast<std::size_t>(outside_ascii) > sample.size() / 4;
}

// A version is usually encoded twice: in the block of the change that wrote it,
// and in that of the change that replaced it. Sharing the record takes less
// memory if its value is incompressible and larger than the record's overhead.
bool is_shared_record(const sized_change& item, const void* record) {
  const auto kind = item.change.kind;
  constexpr std::size_t record_overhead_bytes = 320;
  if (kind == model::change_kind::key) {
    const auto& value = static_cast<const model::kv_entry*>(record)->value;
    if (value.size() > record_overhead_bytes && looks_binary(value))
      return true;
  } else if (item.weight <= small_record_bytes_max) {
    return false; // saves encoding the record to learn its size
  }
  return is_large_record(kind, record);
}

} // namespace

class block_contents::encoder {
public:
  encoder(block_contents& block, model::archive::writer& out)
      : block_(block), out_(out) {}

  void add(const sized_change& item) {
    const auto& change = item.change;
    PRAETOR_ASSERT(change.index >= index_);
    auto time = static_cast<std::uint64_t>(change.at);
    out_.wide(static_cast<std::int64_t>(time - std::exchange(time_, time)));
    out_.number(change.index - std::exchange(index_, change.index));
    out_.small(change.kind, model::change_kind_last);
    out_.number(item.cost);
    out_.number(item.weight);
    if (!add_reference(change.by.get())) {
      add_tag(block_item::encoded);
      encode_author(out_, *change.by);
    }
    if (change.kind == model::change_kind::restore)
      return;
    if (change.before && is_shared_record(item, change.before.get()))
      block_.large_bytes_ += item.cost;
    add_record(item, change.before);
    add_record(item, change.after);
  }

private:
  void add_tag(block_item tag) { out_.small(tag, block_item::large); }

  // False if the item is new, so that the caller has to add it.
  bool add_reference(const void* item) {
    if (item == nullptr) {
      add_tag(block_item::none);
      return true;
    }
    auto number = numbers_.find_or_add(item);
    if (number) {
      add_tag(block_item::repeated);
      out_.number(*number);
    }
    return number.has_value();
  }

  void add_record(const sized_change& item, const record_ptr& record) {
    const auto kind = item.change.kind;
    if (add_reference(record.get()))
      return;
    if (is_shared_record(item, record.get())) {
      add_tag(block_item::large);
      block_.large_records_.push_back({kind, record});
      return;
    }
    add_tag(block_item::encoded);
    if (kind == model::change_kind::key)
      add_entry(*static_cast<const model::kv_entry*>(record.get()));
    else
      encode_record(out_, kind, record.get());
  }

  void add_entry(const model::kv_entry& entry) {
    out_.text(entry.key);
    bool is_binary = looks_binary(entry.value);
    out_.flag(is_binary);
    if (is_binary)
      byte_writer(block_.binary_values_).bytes(entry.value);
    else
      out_.text(entry.value);
    encode_key_metadata(out_, entry, index_);
  }

  block_contents& block_;
  model::archive::writer& out_;
  // Each change has an author and two records.
  address_numbers numbers_{3 * block_changes_max};
  modify_index index_ = 0;
  std::uint64_t time_ = 0; // unsigned, so that any difference is defined
};

class block_contents::decoder {
public:
  decoder(const block_contents& block, std::string_view bytes)
      : in_{byte_reader(bytes)}, binary_values_(block.binary_values_),
        large_records_(block.large_records_) {}

  bool failed() const { return in_.failed() || binary_values_.failed(); }
  bool at_end() const { return in_.in.at_end(); }

  sized_change next() {
    sized_change item;
    auto& change = item.change;
    time_ += static_cast<std::uint64_t>(in_.in.svarint());
    require(!__builtin_add_overflow(index_, in_.in.varint(), &index_));
    change.at = static_cast<wall_ns>(time_);
    change.index = index_;
    in_.small(change.kind, model::change_kind_last);
    in_.number(item.cost);
    in_.number(item.weight);
    change.by = std::static_pointer_cast<const model::author>(
        read_item(author_kind, [&] { return decode_author(in_); }));
    if (change.kind == model::change_kind::restore)
      return item;
    for (auto* record : {&change.before, &change.after})
      *record =
          read_item(change.kind, [&] { return read_record(change.kind); });
    require(change.before || change.after);
    return item;
  }

private:
  // A restore has no records, so its kind can mark the authors among the items.
  static constexpr auto author_kind = model::change_kind::restore;

  bool require(bool condition) {
    in_.bad = in_.bad || !condition;
    return condition;
  }

  record_ptr pick(std::span<const typed_record> records, std::uint64_t number,
                  model::change_kind kind) {
    return require(number < records.size() && records[number].kind == kind)
               ? records[number].record
               : nullptr;
  }

  template <class Decode>
  record_ptr read_item(model::change_kind kind, Decode decode) {
    auto tag = block_item::none;
    in_.small(tag, block_item::large);
    if (failed() || tag == block_item::none)
      return nullptr;
    if (tag == block_item::repeated)
      return pick(items_, in_.in.varint(), kind);
    items_.push_back({kind, tag == block_item::encoded
                                ? record_ptr(decode())
                                : pick(large_records_, next_large_++, kind)});
    return items_.back().record;
  }

  record_ptr read_record(model::change_kind kind) {
    if (kind != model::change_kind::key)
      return decode_record(in_, kind);
    auto entry = std::make_shared<model::kv_entry>();
    in_.text(entry->key);
    entry->value = (in_.in.boolean() ? binary_values_ : in_.in).bytes();
    decode_key_metadata(in_, *entry, index_);
    return entry;
  }

  model::archive::reader in_;
  byte_reader binary_values_;
  std::span<const typed_record> large_records_;
  std::size_t next_large_ = 0;
  std::vector<typed_record> items_;
  modify_index index_ = 0;
  std::uint64_t time_ = 0;
};

block_contents::block_contents(const append_log<sized_change>& changes,
                               std::size_t count) {
  auto bytes = model::archive::written([&](model::archive::writer& out) {
    encoder block_encoder(*this, out);
    for (std::size_t i = 0; i < count; ++i)
      block_encoder.add(changes.at(i));
  });
  uncompressed_size_ = bytes.size();
  compressed_ = compress_state(bytes);
  release_capacity(compressed_);
  release_capacity(binary_values_);
}

block_contents::block_contents(model::archive::reader& in) {
  in.number(uncompressed_size_);
  in.bad = in.bad || uncompressed_size_ > block_uncompressed_max;
  in.text(compressed_);
  in.text(binary_values_);
  in.list(large_records_, [&](auto&, typed_record& large) {
    in.small(large.kind, model::change_kind_last);
    in.bad = in.bad || large.kind == model::change_kind::restore;
    auto bytes_left = in.in.left();
    if (!in.failed())
      large.record = decode_record(in, large.kind);
    large_bytes_ += bytes_left - in.in.left();
  });
}

void block_contents::write(model::archive::writer& out) const {
  out.number(uncompressed_size_);
  out.text(compressed_);
  out.text(binary_values_);
  out.list(large_records_, [&](auto&, const typed_record& large) {
    out.small(large.kind, model::change_kind_last);
    encode_record(out, large.kind, large.record.get());
  });
}

std::vector<sized_change> block_contents::decompress() const {
  std::string bytes(uncompressed_size_, '\0');
  uLongf size = bytes.size();
  auto code = uncompress(reinterpret_cast<Bytef*>(bytes.data()), &size,
                         reinterpret_cast<const Bytef*>(compressed_.data()),
                         compressed_.size());
  if (code != Z_OK || size != bytes.size())
    return {};
  decoder block_decoder(*this, bytes);
  std::vector<sized_change> changes;
  changes.reserve(block_changes_max);
  while (!block_decoder.at_end()) {
    changes.push_back(block_decoder.next());
    if (block_decoder.failed() || changes.size() > block_changes_max)
      return {};
  }
  return changes;
}

std::uint64_t block_contents::memory() const {
  return sizeof(*this) + compressed_.capacity() + binary_values_.capacity() +
         large_records_.capacity() * sizeof(typed_record) + large_bytes_;
}

} // namespace praetor::storage
