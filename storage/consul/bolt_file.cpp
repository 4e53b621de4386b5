#include "storage/consul/bolt_file.hpp"

#include "protocol/base/bytes.hpp"
#include "protocol/base/strings.hpp"

#include <algorithm>
#include <optional>

namespace praetor::storage {
namespace {

constexpr std::uint32_t bolt_magic = 0xed0cdaed;
constexpr std::uint32_t bolt_version = 2;
constexpr std::size_t page_head_bytes = 16;
constexpr std::size_t meta_bytes = 64;
constexpr std::size_t element_bytes = 16;
constexpr std::size_t bucket_head_bytes = 16;
constexpr std::uint64_t page_bytes_min = 1024;
constexpr std::uint64_t page_bytes_max = 64 << 10;

// Kinds of pages, and of leaf elements.
constexpr unsigned branch_page = 1;
constexpr unsigned leaf_page = 2;
constexpr std::uint32_t bucket_element = 1;

/// A page of a full tree refers to two others at least.
constexpr int depth_max = 64;

error corrupt(std::string why) {
  return fail(errc::corrupt, std::move(why));
}

struct meta {
  std::uint64_t page_bytes = 0;
  std::uint64_t root = 0;
  std::uint64_t commit = 0;
};

std::optional<meta> read_meta(std::string_view bytes) {
  if (bytes.size() < page_head_bytes + meta_bytes)
    return std::nullopt;
  bytes = bytes.substr(page_head_bytes, meta_bytes);
  byte_reader in(bytes);
  meta out;
  bool known = in.u32() == bolt_magic;
  known = in.u32() == bolt_version && known;
  out.page_bytes = in.u32();
  in.u32(); // flags
  out.root = in.u64();
  in.u64(); // sequence of the root bucket
  in.u64(); // list of free pages
  in.u64(); // number of pages
  out.commit = in.u64();
  bool whole = in.u64() == fnv1a(bytes.substr(0, meta_bytes - 8));
  bool fits = out.page_bytes >= page_bytes_min &&
              out.page_bytes <= page_bytes_max &&
              (out.page_bytes & (out.page_bytes - 1)) == 0;
  if (!known || !whole || !fits)
    return std::nullopt;
  return out;
}

} // namespace

struct bolt_file::page {
  std::string bytes;
  unsigned kind = 0;
  unsigned count = 0;
};

struct bolt_file::walk {
  const visitor& visit;
  /// Only of the top level: visits buckets, whose values are their heads.
  bool buckets = false;
  int depth = 0;
  /// A file whose pages refer to one another in circles ends here.
  std::uint64_t pages_left = 0;
};

result<bolt_file> bolt_file::open(byte_source from) {
  std::optional<meta> newest;
  // The second meta page follows the first, which may be the damaged one.
  for (std::uint64_t at = 0; at <= page_bytes_max;
       at = at == 0 ? page_bytes_min : at * 2) {
    auto bytes = from.read(at, page_head_bytes + meta_bytes);
    if (!bytes)
      return bytes.failure();
    auto found = read_meta(*bytes);
    bool is_second = found && at == found->page_bytes;
    if (found && (at == 0 || is_second) &&
        (!newest || found->commit > newest->commit))
      newest = found;
  }
  if (!newest)
    return corrupt("not a valid BoltDB file: neither meta page is intact");
  bolt_file made;
  made.from_ = std::move(from);
  made.page_bytes_ = newest->page_bytes;
  made.root_ = newest->root;
  return made;
}

result<bolt_file::page> bolt_file::read_page(std::uint64_t number) const {
  auto named = [&](const std::string& why) {
    return corrupt("page " + std::to_string(number) + " " + why);
  };
  if (number >= from_.size / page_bytes_)
    return named("is beyond the end of the file");
  auto bytes = from_.read(number * page_bytes_, page_bytes_);
  if (!bytes)
    return bytes.failure();
  if (bytes->size() != page_bytes_)
    return named("is truncated");
  byte_reader in(*bytes);
  page out;
  auto own_number = in.u64();
  auto kind_and_count = in.u32();
  out.kind = kind_and_count & 0xffff;
  out.count = kind_and_count >> 16;
  std::uint64_t more = in.u32();
  if (own_number != number)
    return named("has the wrong page number " + std::to_string(own_number));
  auto size = (more + 1) * page_bytes_;
  if (more > from_.size / page_bytes_ || size > bolt_page_bytes_max)
    return named("claims " + std::to_string(more) + " overflow pages");
  if (more > 0) {
    bytes = from_.read(number * page_bytes_, size);
    if (!bytes)
      return bytes.failure();
    if (bytes->size() != size)
      return named("is truncated");
  }
  out.bytes = *std::move(bytes);
  return out;
}

status bolt_file::walk_page(std::uint64_t number, walk& on) const {
  if (on.depth >= depth_max || on.pages_left == 0)
    return corrupt("page " + std::to_string(number) + " is part of a cycle");
  PRAETOR_ASSERT(on.depth >= 0 && on.pages_left > 0);
  auto one = read_page(number);
  if (!one)
    return one.failure();
  // A page may go on over others, and none belongs to two.
  auto pages = one->bytes.size() / page_bytes_;
  if (pages > on.pages_left)
    return corrupt("page " + std::to_string(number) + " is part of a cycle");
  on.pages_left -= pages;
  ++on.depth;
  auto ok = walk_elements(*one, on);
  --on.depth;
  return ok;
}

// An element says where its key is, counted from the element itself; the value
// follows the key.
status bolt_file::walk_elements(const page& one, walk& on) const {
  if (one.kind != branch_page && one.kind != leaf_page)
    return corrupt("a B-tree page has the unexpected type " +
                   std::to_string(one.kind));
  std::string_view bytes = one.bytes;
  if ((bytes.size() - page_head_bytes) / element_bytes < one.count)
    return corrupt("a page has an invalid element count of " +
                   std::to_string(one.count));
  for (unsigned i = 0; i < one.count; ++i) {
    auto at = page_head_bytes + i * element_bytes;
    PRAETOR_ASSERT(at + element_bytes <= bytes.size());
    byte_reader in(bytes.substr(at, element_bytes));
    if (one.kind == branch_page) {
      in.u64(); // the first key below
      if (auto ok = walk_page(in.u64(), on); !ok)
        return ok;
      continue;
    }
    auto flags = in.u32();
    auto key_at = at + in.u32();
    std::uint64_t key_bytes = in.u32();
    std::uint64_t value_bytes = in.u32();
    PRAETOR_ASSERT(!in.failed());
    if (key_at + key_bytes + value_bytes > bytes.size())
      return corrupt("an element lies outside its page");
    if ((flags == bucket_element) != on.buckets)
      continue;
    if (auto ok = on.visit(bytes.substr(key_at, key_bytes),
                           bytes.substr(key_at + key_bytes, value_bytes));
        !ok)
      return ok;
  }
  return {};
}

status bolt_file::each(std::string_view bucket, const visitor& visit) const {
  std::optional<std::string> head;
  auto find = [&](std::string_view name, std::string_view value) {
    if (name == bucket)
      head = value;
    return status();
  };
  auto pages = from_.size / page_bytes_;
  const visitor finder = find;
  walk on{finder, true, 0, pages};
  if (auto ok = walk_page(root_, on); !ok)
    return ok;
  if (!head)
    return fail(errc::not_found,
                "the bucket \"" + std::string(bucket) + "\" does not exist");
  if (head->size() < bucket_head_bytes)
    return corrupt("a bucket is truncated");
  walk within{visit, false, 0, pages};
  if (auto root = byte_reader(*head).u64(); root != 0)
    return walk_page(root, within);
  // A small bucket has its only page behind its head.
  page inner;
  inner.bytes = head->substr(bucket_head_bytes);
  if (inner.bytes.size() < page_head_bytes)
    return corrupt("a bucket is truncated");
  byte_reader in(inner.bytes);
  in.u64();
  auto kind_and_count = in.u32();
  inner.kind = kind_and_count & 0xffff;
  inner.count = kind_and_count >> 16;
  if (inner.kind != leaf_page)
    return corrupt("an inline bucket has no leaf page");
  return walk_elements(inner, within);
}

} // namespace praetor::storage
