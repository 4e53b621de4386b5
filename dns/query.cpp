#include "dns/query.hpp"

#include "dns/message.hpp"
#include "protocol/base/ascii.hpp"

#include <optional>

namespace praetor::dns {
namespace {

/// The labels of one name in lower case.
struct label_list {
  wire_name wire;
  std::array<std::uint8_t, name_labels_max + 1> begin;
  std::size_t count = 0;

  explicit label_list(const wire_name& name) {
    wire.size = name.size;
    for (std::size_t i = 0; i < name.size; ++i)
      wire.bytes[i] = to_lower(name.bytes[i]);
    std::size_t at = 0;
    while (at < wire.size && wire.bytes[at] != 0) {
      begin[count++] = static_cast<std::uint8_t>(at);
      at += 1 + static_cast<unsigned char>(wire.bytes[at]);
    }
    begin[count] = static_cast<std::uint8_t>(at);
  }

  std::string_view label(std::size_t i) const {
    return wire.view().substr(begin[i] + 1u, begin[i + 1] - begin[i] - 1u);
  }

  /// Labels [from, to) as dotted text.
  std::string text(std::size_t from, std::size_t to) const {
    std::string out;
    if (from < to)
      append_text(out,
                  wire.view().substr(begin[from], begin[to] - begin[from]));
    return out;
  }
};

std::string_view without_last_dot(std::string_view text) {
  if (!text.empty() && text.back() == '.')
    text.remove_suffix(1);
  return text;
}

/// How many labels are left of the zone's, or nothing outside the zone.
std::optional<std::size_t> labels_before(const label_list& labels,
                                         std::string_view zone) {
  zone = without_last_dot(zone);
  std::size_t left = labels.count;
  while (!zone.empty()) {
    auto dot = zone.rfind('.');
    auto last = dot == zone.npos ? zone : zone.substr(dot + 1);
    if (left == 0 || !equals_ignoring_case(labels.label(left - 1), last))
      return std::nullopt;
    --left;
    zone = dot == zone.npos ? std::string_view{} : zone.substr(0, dot);
  }
  return left;
}

asked::kind kind_of(std::string_view label) {
  if (label == "service")
    return asked::kind::service;
  if (label == "connect")
    return asked::kind::connect;
  if (label == "ingress")
    return asked::kind::ingress;
  if (label == "virtual")
    return asked::kind::virtual_ip;
  if (label == "node")
    return asked::kind::node;
  if (label == "query")
    return asked::kind::prepared;
  if (label == "addr")
    return asked::kind::address;
  return asked::kind::unknown;
}

/// `count` labels stand before the word that names the kind.
void fill_service(asked& out, const label_list& labels, std::size_t count) {
  bool is_rfc_2782 = count == 2 && labels.label(0).starts_with('_') &&
                     labels.label(1).starts_with('_');
  if (is_rfc_2782) {
    out.name = labels.text(0, 1).substr(1);
    out.tag = labels.text(1, 2).substr(1);
    // Every instance is reached by TCP as far as we know: not a tag.
    if (out.tag == "tcp")
      out.tag.clear();
    return;
  }
  // A tag may have dots; the name of a service has none.
  out.name = labels.text(count - 1, count);
  out.tag = labels.text(0, count - 1);
}

/// Reads labels [from, to): a datacenter alone, or pairs such as "dc2.dc",
/// "east.peer" and "admin.port".
bool read_qualifiers(asked& out, const label_list& labels, std::size_t from,
                     std::size_t to) {
  if (to - from == 1) {
    out.datacenter = labels.text(from, to);
    out.is_ambiguous = true;
    return true;
  }
  for (; from + 1 < to; from += 2) {
    auto keyword = labels.label(from + 1);
    if (keyword == "dc")
      out.datacenter = labels.text(from, from + 1);
    else if (keyword == "peer")
      out.peer = labels.text(from, from + 1);
    else if (keyword == "port")
      out.port_name = labels.text(from, from + 1);
    else
      return false;
  }
  return from == to && (out.peer.empty() || out.datacenter.empty());
}

bool can_be_imported(asked::kind what) {
  return what == asked::kind::service || what == asked::kind::node ||
         what == asked::kind::virtual_ip;
}

/// `at` is the label that names the kind; those from `rest` to `end` follow
/// it, and those before `count` precede it.
asked parse_parts(asked::kind what, const label_list& labels, std::size_t count,
                  std::size_t rest, std::size_t end) {
  asked out;
  out.what = asked::kind::unknown;
  if (what == asked::kind::address) {
    if (count > 1)
      return out;
    out.name = labels.text(0, count);
    out.what = count == 0 ? asked::kind::branch : what;
    return out;
  }
  if (!read_qualifiers(out, labels, rest, end) ||
      (!out.peer.empty() && !can_be_imported(what)))
    return out;
  if (count == 0) {
    out.what = asked::kind::branch;
    // Only virtual IPs are found under the bare name of a peer.
    out.is_ambiguous &= what == asked::kind::virtual_ip;
    return out;
  }
  out.what = what;
  if (what == asked::kind::service)
    fill_service(out, labels, count);
  else if (what == asked::kind::connect || what == asked::kind::ingress ||
           what == asked::kind::virtual_ip)
    out.name = labels.text(count - 1, count);
  else if (what == asked::kind::prepared && count > 1 &&
           labels.label(0).starts_with('_') &&
           labels.label(count - 1).starts_with('_'))
    out.name = labels.text(0, count - 1).substr(1); // _NAME._tcp (RFC 2782)
  else
    out.name = labels.text(0, count); // names of nodes and queries have dots
  return out;
}

/// Parses a name that consists of qualifiers, or of their last labels.
asked parse_qualifiers(const label_list& labels, std::size_t end) {
  auto first = labels.label(0);
  bool begins_with_keyword =
      end % 2 == 1 && (first == "dc" || first == "peer" || first == "port");
  asked out;
  bool is_valid =
      read_qualifiers(out, labels, begins_with_keyword ? 1 : 0, end);
  out.what = is_valid ? asked::kind::branch : asked::kind::unknown;
  return out;
}

/// The zone begins at label `end`.
asked parse_in_zone(const label_list& labels, std::size_t end,
                    std::uint16_t question_type) {
  asked out;
  out.what = asked::kind::apex;
  if (end == 0)
    return out;
  std::size_t srv_labels = 0; // up to the last one with an underscore
  for (std::size_t i = end; i-- > 0;) {
    auto what = kind_of(labels.label(i));
    if (what != asked::kind::unknown)
      return parse_parts(what, labels, i, i + 1, end);
    if (srv_labels == 0 && labels.label(i).starts_with('_'))
      srv_labels = i + 1;
    if (srv_labels > 0 && question_type == type::srv)
      break;
  }
  if (srv_labels == 0)
    return parse_qualifiers(labels, end);
  out = parse_parts(asked::kind::service, labels, srv_labels, srv_labels, end);
  out.lacks_type = question_type != type::srv;
  return out;
}

} // namespace

asked parse_question(const wire_name& name, std::uint16_t question_type,
                     const zones& ours) {
  label_list labels(name);
  asked out;
  auto end = labels_before(labels, ours.domain);
  bool is_in_alt_domain = false;
  if (!ours.alt_domain.empty()) {
    // Where one zone lies inside the other, the smaller one is meant.
    auto other = labels_before(labels, ours.alt_domain);
    is_in_alt_domain = other && (!end || *other < *end);
    if (is_in_alt_domain)
      end = other;
  }
  if (!end) {
    if (labels.count > 0 && labels.label(labels.count - 1) == "arpa") {
      out.what = asked::kind::reverse;
      out.name = labels.text(0, labels.count);
    }
    return out;
  }
  out = parse_in_zone(labels, *end, question_type);
  out.is_in_alt_domain = is_in_alt_domain;
  return out;
}

bool is_ours(std::string_view text, const zones& ours) {
  text = without_last_dot(text);
  auto ends_with = [&](std::string_view zone) {
    zone = without_last_dot(zone);
    return !zone.empty() && text.size() > zone.size() &&
           text[text.size() - zone.size() - 1] == '.' &&
           equals_ignoring_case(text.substr(text.size() - zone.size()), zone);
  };
  return ends_with(ours.domain) || ends_with(ours.alt_domain);
}

} // namespace praetor::dns
