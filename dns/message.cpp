#include "dns/message.hpp"

#include "dns/wire.hpp"
#include "protocol/base/append.hpp"
#include "protocol/base/assert.hpp"

#include <algorithm>
#include <map>

namespace praetor::dns {
namespace {

constexpr unsigned flag_response = 0x8000;
constexpr unsigned flag_recursion_desired = 0x0100;
constexpr unsigned flag_recursion_available = 0x0080;
constexpr unsigned flag_checking_disabled = 0x0010;

/// More records than these in a query serve no purpose that we know: an OPT
/// and a TSIG may stand in the last section, an SOA in the two before
/// (RFC 1995, section 3; RFC 1996, section 3.7).
constexpr unsigned query_answers_max = 1;
constexpr unsigned query_authority_max = 1;
constexpr unsigned query_additional_max = 2;

constexpr unsigned option_client_subnet = 8;
constexpr std::size_t option_header_size = 4;
constexpr std::size_t subnet_header_size = 4;
/// Name, type, class, TTL and length of an OPT record.
constexpr std::size_t opt_header_size = 11;

/// Room for the names of a usual reply.
constexpr std::size_t arena_bytes_typical = 503;

/// The lowest sixteen bits in the order of the network, as a piece.
class u16 {
public:
  explicit u16(std::size_t x)
      : bytes_{static_cast<char>(x >> 8), static_cast<char>(x)} {}
  operator std::string_view() const { return {bytes_, 2}; }

private:
  char bytes_[2];
};

void put_u16(std::string& out, unsigned x) {
  out.append(std::string_view(u16(x)));
}

void put_u32(std::string& out, std::uint32_t x) {
  put_u16(out, x >> 16);
  put_u16(out, x & 0xFFFF);
}

std::size_t subnet_bytes(const client_subnet& subnet) {
  return (subnet.source_prefix + 7u) / 8u;
}

bool read_subnet(std::string_view data, client_subnet& subnet) {
  if (data.size() < subnet_header_size)
    return false;
  subnet.family = static_cast<std::uint16_t>(u16_at(data, 0));
  subnet.source_prefix = static_cast<std::uint8_t>(data[2]);
  if (subnet.family > 2 || subnet.source_prefix > (subnet.family == 0   ? 0
                                                   : subnet.family == 1 ? 32
                                                                        : 128))
    return false;
  data.remove_prefix(subnet_header_size);
  auto wanted = std::min(subnet_bytes(subnet), data.size());
  for (std::size_t i = 0; i < wanted; ++i)
    subnet.address[i] = static_cast<std::uint8_t>(data[i]);
  if (unsigned rest = subnet.source_prefix % 8; rest != 0) {
    auto& last = subnet.address[subnet.source_prefix / 8];
    last = static_cast<std::uint8_t>(last & 0xFF00 >> rest);
  }
  return true;
}

bool read_options(std::string_view data, edns& extension) {
  while (!data.empty()) {
    if (data.size() < option_header_size)
      return false;
    auto code = u16_at(data, 0);
    auto size = u16_at(data, 2);
    data.remove_prefix(option_header_size);
    if (size > data.size())
      return false;
    if (code == option_client_subnet) {
      client_subnet subnet;
      if (!read_subnet(data.substr(0, size), subnet))
        return false;
      extension.subnet = subnet;
    }
    data.remove_prefix(size);
  }
  return true;
}

/// The question. Its type and class may be missing at the packet's end.
bool read_question(std::string_view packet, std::size_t& at,
                   query_message& query) {
  if (!read_name(packet, at, query.name))
    return false;
  query.dns_class = 0;
  if (at == packet.size())
    return true;
  if (packet.size() - at < 2)
    return false;
  query.type = static_cast<std::uint16_t>(u16_at(packet, at));
  at += 2;
  if (at == packet.size())
    return true;
  if (packet.size() - at < 2)
    return false;
  query.dns_class = static_cast<std::uint16_t>(u16_at(packet, at));
  at += 2;
  return true;
}

class encoder {
public:
  encoder(const reply& message, bool compress)
      : message_(message), compress_(compress), names_(out_, compress) {
    auto records = message.answers.size() + message.authority.size() +
                   message.additional.size();
    out_.reserve(128 + 48 * records);
    targets_.reserve(message.question_type == type::srv ? message.answers.size()
                                                        : 0);
  }

  std::string run() {
    header();
    if (message_.has_question)
      append_all(out_, message_.at(message_.question_name),
                 u16(message_.question_type), u16(message_.question_class));
    for (auto* section :
         {&message_.answers, &message_.authority, &message_.additional})
      for (auto& one : *section)
        write(one);
    if (message_.extension)
      extension();
    return std::move(out_);
  }

private:
  void header() {
    unsigned flags = flag_response |
                     (static_cast<unsigned>(message_.code) & 0xF) |
                     static_cast<unsigned>(message_.opcode) << 11;
    flags |= message_.authoritative ? flag_authoritative : 0;
    flags |= message_.truncated ? flag_truncated : 0;
    flags |= message_.recursion_desired ? flag_recursion_desired : 0;
    flags |= message_.recursion_available ? flag_recursion_available : 0;
    flags |= message_.checking_disabled ? flag_checking_disabled : 0;
    append_all(out_, u16(message_.id), u16(flags),
               u16(message_.has_question ? 1 : 0), u16(message_.answers.size()),
               u16(message_.authority.size()),
               u16(message_.additional.size() + (message_.extension ? 1 : 0)));
  }

  /// Where a name stands as a whole, or 0.
  unsigned place_of(span_ref ref) const {
    if (!compress_)
      return 0;
    bool is_question = message_.has_question && ref.size > 1 &&
                       ref.offset == message_.question_name.offset &&
                       ref.size == message_.question_name.size;
    if (is_question)
      return header_size;
    auto found = std::lower_bound(targets_.begin(), targets_.end(), ref.offset,
                                  [](const target& x, std::uint32_t offset) {
                                    return x.ref.offset < offset;
                                  });
    return found != targets_.end() && found->ref.offset == ref.offset
               ? found->place
               : 0;
  }

  // The target of SRV is never shortened (RFC 2782).
  void srv_target(span_ref ref) {
    constexpr std::size_t pointer_reach = 0x3FFF;
    bool is_in_order =
        targets_.empty() || targets_.back().ref.offset < ref.offset;
    if (!is_in_order)
      return name(ref, false);
    if (compress_ && out_.size() <= pointer_reach)
      targets_.push_back({ref, static_cast<unsigned>(out_.size())});
    out_.append(message_.at(ref));
  }

  // The question and the targets enter the search only once a name is searched
  // for, which in most replies none is.
  void name(span_ref ref, bool may_point) {
    if (!noted_ && message_.has_question)
      names_.note(message_.at(message_.question_name), header_size);
    noted_ = true;
    for (; targets_noted_ < targets_.size(); ++targets_noted_) {
      auto& one = targets_[targets_noted_];
      names_.note(message_.at(one.ref), one.place);
    }
    names_.write(message_.at(ref), may_point);
  }

  void write(const record& one) {
    std::string_view fixed(reinterpret_cast<const char*>(one.fixed.data()),
                           one.fixed_size);
    auto first = one.type == type::soa ? std::string_view() : fixed;
    // Nearly every owner is the question's name or the target of an answer,
    // which needs no search.
    auto place = place_of(one.owner);
    if (place == 0)
      name(one.owner, true);
    u16 pointer(0xC000 | place);
    append_all(out_, std::string_view(pointer).substr(place == 0 ? 2 : 0),
               u16(one.type), u16(class_in), u16(one.ttl >> 16), u16(one.ttl),
               u16(0), first);
    auto data_at = out_.size() - first.size();
    if (one.target.size > 0 && one.type == type::srv)
      srv_target(one.target);
    else if (one.target.size > 0)
      name(one.target, true);
    if (one.mailbox.size > 0)
      name(one.mailbox, true);
    if (one.type == type::soa)
      out_.append(fixed);
    if (one.text.size > 0)
      out_.append(message_.at(one.text));
    auto size = out_.size() - data_at;
    PRAETOR_ASSERT(size <= 0xFFFF);
    out_[data_at - 2] = static_cast<char>(size >> 8);
    out_[data_at - 1] = static_cast<char>(size);
  }

  void extension() {
    auto& extension = *message_.extension;
    out_.push_back('\0');
    put_u16(out_, type::opt);
    put_u16(out_, extension.udp_size);
    // The upper bits of the code; version 0; no flags.
    put_u32(out_, static_cast<std::uint32_t>(message_.code) >> 4 << 24);
    put_u16(out_,
            static_cast<unsigned>(extension_size(message_) - opt_header_size));
    if (!extension.subnet)
      return;
    auto& subnet = *extension.subnet;
    put_u16(out_, option_client_subnet);
    put_u16(out_,
            static_cast<unsigned>(subnet_header_size + subnet_bytes(subnet)));
    put_u16(out_, subnet.family);
    out_.push_back(static_cast<char>(subnet.source_prefix));
    out_.push_back(static_cast<char>(message_.subnet_scope));
    out_.append(reinterpret_cast<const char*>(subnet.address.data()),
                subnet_bytes(subnet));
  }

  struct target {
    span_ref ref;
    unsigned place;
  };

  const reply& message_;
  bool compress_;
  bool noted_ = false;
  std::size_t targets_noted_ = 0;
  /// Targets of SRV, written in full: where in the arena they are kept, in
  /// ascending order, and where they stand.
  std::vector<target> targets_;
  std::string out_;
  name_writer names_;
};

} // namespace

decoded decode_query(std::string_view packet, query_message& query) {
  if (packet.size() < header_size)
    return decoded::ignored;
  auto flags = u16_at(packet, 2);
  if ((flags & flag_response) != 0)
    return decoded::ignored;
  query.id = static_cast<std::uint16_t>(u16_at(packet, 0));
  query.opcode = static_cast<std::uint8_t>(flags >> 11 & 0xF);
  query.recursion_desired = (flags & flag_recursion_desired) != 0;
  query.checking_disabled = (flags & flag_checking_disabled) != 0;
  if (query.opcode != 0)
    return decoded::not_implemented;
  auto answers = u16_at(packet, 6);
  auto authority = u16_at(packet, 8);
  auto additional = u16_at(packet, 10);
  if (u16_at(packet, 4) != 1 || answers > query_answers_max ||
      authority > query_authority_max || additional > query_additional_max)
    return decoded::format_error;
  std::size_t at = header_size;
  if (at == packet.size())
    return decoded::query; // a question was promised and none came
  if (!read_question(packet, at, query))
    return decoded::format_error;
  query.has_question = true;
  raw_record one;
  for (unsigned n = 0; n < answers + authority + additional; ++n) {
    if (at == packet.size())
      break;
    if (!read_record(packet, at, one))
      return decoded::format_error;
    if (one.type != type::opt)
      continue;
    edns extension;
    extension.udp_size = one.dns_class;
    extension.version = static_cast<std::uint8_t>(one.ttl >> 16);
    if (!read_options(packet.substr(one.data, one.data_size), extension))
      return decoded::format_error;
    if (n >= answers + authority)
      query.extension = extension;
  }
  return decoded::query;
}

reply::reply(const query_message& asked)
    : id(asked.id), opcode(asked.opcode),
      recursion_desired(asked.recursion_desired),
      checking_disabled(asked.checking_disabled),
      has_question(asked.has_question), question_type(asked.type),
      question_class(asked.dns_class) {
  arena.reserve(arena_bytes_typical);
  if (has_question)
    question_name = keep(asked.name.view());
}

span_ref reply::keep(std::string_view bytes) {
  span_ref ref{static_cast<std::uint32_t>(arena.size()),
               static_cast<std::uint32_t>(bytes.size())};
  arena.append(bytes);
  return ref;
}

std::optional<span_ref> reply::keep_name(std::string_view text) {
  auto start = arena.size();
  if (!append_name(arena, text))
    return std::nullopt;
  return span_ref{static_cast<std::uint32_t>(start),
                  static_cast<std::uint32_t>(arena.size() - start)};
}

std::string encode(const reply& message, bool compress) {
  return encoder(message, compress).run();
}

std::size_t extension_size(const reply& message) {
  if (!message.extension)
    return 0;
  if (!message.extension->subnet)
    return opt_header_size;
  return opt_header_size + option_header_size + subnet_header_size +
         subnet_bytes(*message.extension->subnet);
}

} // namespace praetor::dns
