#include "actors/runtime/caf/raft_codec.hpp"

#include "actors/messages/interfaces.hpp"
#include "protocol/base/bytes.hpp"

#include <algorithm>
#include <utility>

namespace praetor::actors::io {
namespace {

using namespace std::string_view_literals;

// A message of these values. CAF begins it with two zero bytes and the names of
// its types, as a text with its size.
template <class... Ts>
struct form {
  std::string_view head;
};

constexpr std::tuple forms{
    form<raft::append_entries>{"\0\0\x21@<>+praetor::raft::append_entries"sv},
    form<raft::append_entries_reply>{
        "\0\0\x27@<>+praetor::raft::append_entries_reply"sv},
    form<caf::atom_value, proposal>{"\0\0\x1B@<>+@atom+praetor::proposal"sv},
    form<model::outcome>{"\0\0\x1B@<>+praetor::model::outcome"sv},
    form<caf::atom_value, read_mode>{"\0\0\x1D@<>+@atom+praetor::read_proof"sv},
    form<read_index_reply>{"\0\0\x17@<>+praetor::read_grant"sv},
    form<caf::atom_value, remote_request>{
        "\0\0\x21@<>+@atom+praetor::remote_request"sv},
    form<remote_reply>{"\0\0\x19@<>+praetor::remote_reply"sv},
    form<caf::atom_value, remote_question>{
        "\0\0\x22@<>+@atom+praetor::remote_question"sv},
    form<remote_packet>{"\0\0\x1A@<>+praetor::remote_packet"sv},
    form<raft::request_vote>{"\0\0\x1F@<>+praetor::raft::request_vote"sv},
    form<raft::request_vote_reply>{
        "\0\0\x25@<>+praetor::raft::request_vote_reply"sv}};

// Index, term, kind and the size of the bytes.
constexpr std::size_t entry_bytes_min = 8 + 8 + 1 + 1;

using service_ttls = decltype(dns::settings::service_ttl);

template <class T>
concept is_number = std::is_integral_v<T> || std::is_enum_v<T>;

// Numbers are big-endian and of fixed width; sizes are varints.
template <class Sink>
struct field_writer {
  using result_type = void;
  static constexpr bool reads_state = true;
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
    else if constexpr (sizeof x == 4)
      for (int shift = 24; shift >= 0; shift -= 8)
        to.byte(static_cast<std::uint32_t>(x) >> shift);
    else
      to.word(__builtin_bswap64(static_cast<std::uint64_t>(x)));
    static_assert(sizeof x == 1 || sizeof x == 4 || sizeof x == 8);
  }
  void field(std::string& x) {
    size(x.size());
    to.text(x);
  }
  void field(span& x) {
    auto count = x.count();
    field(count);
  }
  template <class T>
  void field(std::vector<T>& all) {
    size(all.size());
    for (auto& one : all)
      field(one);
  }
  void field(service_ttls& ttls) {
    size(ttls.size());
    for (auto& [service, ttl] : ttls) {
      size(service.size());
      to.text(service);
      field(ttl);
    }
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
  static constexpr bool reads_state = false;
  static constexpr bool writes_state = true;

  template <class... Ts>
  bool operator()(Ts&... fields) {
    return (field(fields) && ...);
  }

  template <is_number T>
  bool field(T& x) {
    if constexpr (sizeof x == 1)
      x = static_cast<T>(in.u8());
    else if constexpr (sizeof x == 4)
      x = static_cast<T>(__builtin_bswap32(in.u32()));
    else
      x = static_cast<T>(__builtin_bswap64(in.u64()));
    static_assert(sizeof x == 1 || sizeof x == 4 || sizeof x == 8);
    return !in.failed();
  }
  bool field(std::string& x) {
    x = in.view();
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
  bool field(std::vector<T>& all) {
    for (auto count = in.count(); count > 0 && !in.failed(); --count)
      field(all.emplace_back());
    return !in.failed();
  }
  bool field(service_ttls& ttls) {
    for (auto count = in.count(); count > 0 && !in.failed(); --count) {
      std::string service;
      span ttl{};
      if ((*this)(service, ttl))
        ttls.emplace(std::move(service), ttl);
    }
    return !in.failed();
  }
  bool field(span& x) {
    span::rep count = 0;
    bool ok = field(count);
    x = span{count};
    return ok;
  }
  template <class T>
  bool field(T& x) {
    return inspect(*this, x);
  }

  byte_reader in;
};

template <class... Ts>
[[gnu::flatten]] void write_values(std::string_view head,
                                   std::vector<char>& out, Ts&... values) {
  field_writer<byte_count> counter{{head.size()}};
  counter(values...);
  auto before = out.size();
  out.resize(before + counter.to.size);
  field_writer<byte_place> writer{{out.data() + before}};
  writer.to.text(head);
  writer(values...);
  PRAETOR_ASSERT(writer.to.at == out.data() + out.size());
}

// False if the message has another form.
template <class... Ts>
bool write_as(form<Ts...> as, std::vector<char>& out,
              const caf::type_erased_tuple& what, std::size_t size) {
  return [&]<std::size_t... Is>(std::index_sequence<Is...>) {
    if (size != sizeof...(Ts))
      return false;
    void* found[sizeof...(Ts)];
    if (!((found[Is] = value_at<Ts>(what, Is)) && ...))
      return false;
    write_values(as.head, out, *static_cast<Ts*>(found[Is])...);
    return true;
  }
  (std::index_sequence_for<Ts...>());
}

template <class... Ts>
[[gnu::flatten]] caf::mailbox_element_ptr read_as(form<Ts...> as,
                                                  std::string_view payload) {
  field_reader reader{byte_reader(payload.substr(as.head.size()))};
  auto* made =
      new caf::mailbox_element_vals<Ts...>(nullptr, caf::make_message_id(), {});
  caf::mailbox_element_ptr found(made);
  if (!std::apply(reader, made->data()) || !reader.in.at_end())
    found.reset();
  return found;
}

} // namespace

bool write_frequent(std::vector<char>& out,
                    const caf::type_erased_tuple& what) {
  auto size = what.size();
  return std::apply(
      [&](auto... each) { return (write_as(each, out, what, size) || ...); },
      forms);
}

caf::mailbox_element_ptr read_frequent(std::string_view payload) {
  caf::mailbox_element_ptr found;
  std::apply(
      [&](auto... each) {
        ((payload.starts_with(each.head) && (found = read_as(each, payload))) ||
         ...);
      },
      forms);
  return found;
}

} // namespace praetor::actors::io
