#include "actors/io/raft_codec.hpp"

#include "protocol/base/bytes.hpp"
#include "protocol/raft/messages.hpp"

#include <algorithm>
#include <utility>

namespace praetor::actors::io {
namespace {

using namespace std::string_view_literals;

// CAF begins a message with two zero bytes and the names of its types, as a
// text with its size.
constexpr auto append_head = "\0\0\x21@<>+praetor::raft::append_entries"sv;
constexpr auto reply_head = "\0\0\x27@<>+praetor::raft::append_entries_reply"sv;

// Index, term, kind and the size of the bytes.
constexpr std::size_t entry_bytes_min = 8 + 8 + 1 + 1;

template <class T>
concept is_number = std::is_integral_v<T> || std::is_enum_v<T>;

// Numbers are big-endian and of fixed width; sizes are varints.
template <class Sink>
struct field_writer {
  using result_type = void;
  static constexpr bool writes_state = false;

  template <class... Ts>
  void operator()(Ts&... fields) {
    (field(fields), ...);
  }

  void size(std::size_t x) {
    for (; x >= 0x80; x >>= 7)
      to.byte(x | 0x80);
    to.byte(x);
  }
  template <is_number T>
  void field(T& x) {
    if constexpr (sizeof x == 1)
      to.byte(static_cast<std::uint8_t>(x));
    else
      to.word(__builtin_bswap64(static_cast<std::uint64_t>(x)));
    static_assert(sizeof x == 1 || sizeof x == 8);
  }
  void field(std::string& x) {
    size(x.size());
    to.text(x);
  }
  void field(std::vector<raft::entry>& all) {
    size(all.size());
    for (auto& one : all)
      field(one);
  }
  template <class T>
  void field(T& x) {
    inspect(*this, x);
  }

  Sink to;
};

struct byte_count {
  void byte(std::uint64_t) { ++size; }
  void word(std::uint64_t x) { size += sizeof x; }
  void text(std::string_view x) { size += x.size(); }
  std::size_t size = 0;
};

struct byte_place {
  void byte(std::uint64_t x) { *at++ = static_cast<char>(x); }
  void word(std::uint64_t x) { put_u64(std::exchange(at, at + sizeof x), x); }
  void text(std::string_view x) { at = std::copy(x.begin(), x.end(), at); }
  char* at = nullptr;
};

struct field_reader {
  using result_type = bool;
  static constexpr bool writes_state = true;

  template <class... Ts>
  bool operator()(Ts&... fields) {
    return (field(fields) && ...);
  }

  template <is_number T>
  bool field(T& x) {
    if constexpr (sizeof x == 1)
      x = static_cast<T>(in.u8());
    else
      x = static_cast<T>(__builtin_bswap64(in.u64()));
    static_assert(sizeof x == 1 || sizeof x == 8);
    return !in.failed();
  }
  bool field(std::string& x) {
    x.append(in.view()); // of a new message
    return !in.failed();
  }
  bool field(std::vector<raft::entry>& all) {
    auto count = in.count();
    if (in.failed() || count > in.left() / entry_bytes_min)
      return false;
    all.resize(count);
    return std::ranges::all_of(all, [this](auto& one) { return field(one); });
  }
  template <class T>
  bool field(T& x) {
    return inspect(*this, x);
  }

  byte_reader in;
};

template <class Message>
[[gnu::flatten]] void write_as(std::string_view head, std::vector<char>& out,
                               const void* what) {
  // `inspect` takes a mutable reference, also to read.
  auto& message = *const_cast<Message*>(static_cast<const Message*>(what));
  field_writer<byte_count> counter{{head.size()}};
  counter(message);
  auto before = out.size();
  out.resize(before + counter.to.size);
  field_writer<byte_place> writer{{out.data() + before}};
  writer.to.text(head);
  writer(message);
  PRAETOR_ASSERT(writer.to.at == out.data() + out.size());
}

template <class Message>
[[gnu::flatten]] caf::mailbox_element_ptr read_as(std::string_view fields) {
  field_reader reader{byte_reader(fields)};
  auto* made = new caf::mailbox_element_vals<Message>(
      nullptr, caf::make_message_id(), {});
  caf::mailbox_element_ptr found(made);
  if (!reader(std::get<0>(made->data())) || !reader.in.at_end())
    found.reset();
  return found;
}

} // namespace

bool write_replication(std::vector<char>& out,
                       const caf::type_erased_tuple& what) {
  auto* type = what.size() == 1 ? what.type(0).second : nullptr;
  // Addresses, not names: an equal type that lies elsewhere is left to CAF.
  if (type == &typeid(raft::append_entries))
    write_as<raft::append_entries>(append_head, out, what.get(0));
  else if (type == &typeid(raft::append_entries_reply))
    write_as<raft::append_entries_reply>(reply_head, out, what.get(0));
  else
    return false;
  return true;
}

caf::mailbox_element_ptr read_replication(std::string_view payload) {
  if (payload.starts_with(append_head))
    return read_as<raft::append_entries>(payload.substr(append_head.size()));
  if (payload.starts_with(reply_head))
    return read_as<raft::append_entries_reply>(
        payload.substr(reply_head.size()));
  return nullptr;
}

} // namespace praetor::actors::io
