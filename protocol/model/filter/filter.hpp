#pragma once

// Filter expressions (`?filter=`): parsed, checked against the fields of one
// kind of record, then evaluated for each record. The language and the texts
// of its errors are Consul's.

#include "protocol/base/result.hpp"
#include "protocol/model/mesh/config_entry.hpp"
#include "protocol/model/mesh/intention.hpp"
#include "protocol/model/records.hpp"
#include "protocol/model/request_limits.hpp"
#include "protocol/model/text_pattern.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace praetor::model {

inline constexpr std::size_t filter_bytes_max = limit_on::filter_bytes.max;
inline constexpr int filter_nesting_max = limit_on::filter_nesting.max;

/// A member of a pool, as clients are shown it.
struct member {
  std::string name;
  std::string address;
  int port = 0;
  string_map tags;
  int status = 1; // Serf's number; 1: alive
};

/// What kind of record an expression is about: its selectors depend on it.
enum class record_kind : std::uint8_t {
  node,             // ID, Node, Meta.KEY, ...
  catalog_service,  // a node and a service in one: Node, ServiceName, ...
  node_service,     // ID, Service, Tags, ...
  check,            // CheckID, Status, ...
  service_entry,    // Node.*, Service.*, Checks.*
  intention,        // SourceName, Meta.KEY, ...
  exported_service, // Service, Consumers.Peers, ...
  member,           // Name, Addr, Tags.KEY, ...
};

enum class filter_operator : std::uint8_t {
  equal,
  not_equal,
  is_in, // also `contains`, with its sides exchanged
  not_in,
  is_empty,
  is_not_empty,
  matches,
  not_matches,
};

/// One comparison as it is written.
struct filter_match {
  std::vector<std::string> selector;
  filter_operator what = filter_operator::equal;
  std::string value; // not of is_empty and is_not_empty
};

/// Which part of a record a field belongs to.
enum class filter_part : std::uint8_t {
  node,
  service,
  check,
  intention,
  exported_service,
  member,
};

/// A comparison after its check against the fields: evaluating it cannot fail.
struct filter_comparison {
  filter_operator what = filter_operator::equal;
  filter_part part = filter_part::node;
  std::size_t field = 0; // within the fields of the part
  std::string key;       // of a map, where the selector goes through one
  std::string text;
  std::int64_t number = 0;  // also 0 and 1 of a boolean
  text_pattern_ptr pattern; // of matches and not_matches
};

/// One step of the evaluation, in postfix order: `compare` pushes a truth
/// value, the others combine the last one or two. So nested brackets take no
/// recursion.
struct filter_step {
  enum class action : std::uint8_t { compare, negate, both, either };
  action what = action::compare;
  std::size_t comparison = 0;
};

/// An expression of one kind of record. Without steps it matches everything.
struct filter {
  record_kind kind = record_kind::node;
  std::vector<filter_step> steps;
  std::vector<filter_comparison> comparisons;
};

/// An empty text is a filter that matches everything.
result<filter> parse_filter(std::string_view text, record_kind kind,
                            pattern_compiler compile);

bool matches(const filter& by, const node& what);
bool matches(const filter& by, const service& what);
bool matches(const filter& by, const check& what);
/// For service_entry and for catalog_service.
bool matches(const filter& by, const service_entry& what);
bool matches(const filter& by, const intention& what);
bool matches(const filter& by, const exported_service& what);
bool matches(const filter& by, const member& what);

} // namespace praetor::model
