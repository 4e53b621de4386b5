#include "storage/state/quota/record_bytes.hpp"

#include "protocol/model/acl/acl_fields.hpp"
#include "protocol/model/mesh/config_fields.hpp"
#include "protocol/model/mesh/intention.hpp"
#include "protocol/model/query_fields.hpp"
#include "protocol/model/record_fields.hpp"

namespace praetor::storage {
namespace {

// The allocator's header and rounding.
constexpr std::uint64_t heap_block_overhead = 24;

// A visitor for `describe` that adds up the heap blocks of all fields. The
// encoded size would not do: an empty list item is one byte there, and can be
// hundreds in memory.
struct heap_counter {
  std::uint64_t bytes = 0;

  void field(const char*, const auto& value, model::blank) { add(value); }
  void detail(const char*, const auto& value, model::blank) { add(value); }
  void unseen(const char*, const auto& value) { add(value); }
  void members(const std::string& text) { add(text); }
  void add_all(const auto&... values) { (add(values), ...); }

  void add(const std::string& text) {
    constexpr std::size_t inline_size = 15;
    if (text.size() > inline_size)
      bytes += text.size() + heap_block_overhead;
  }
  template <class T>
  void add(const std::vector<T>& list) {
    if (!list.empty())
      bytes += list.size() * sizeof(T) + heap_block_overhead;
    for (const auto& item : list)
      add(item);
  }
  template <class T>
  void add(const std::map<std::string, T>& map) {
    constexpr std::uint64_t node_overhead = 48;
    for (const auto& entry : map) {
      bytes += sizeof(entry) + node_overhead;
      add_all(entry.first, entry.second);
    }
  }
  template <class T>
  void add(const std::optional<T>& value) {
    if (value)
      add(*value);
  }
  void add(const model::template_variables& variables) {
    add_all(variables.name, variables.others);
  }
  void add(const model::config_entry& entry) {
    add_all(entry.name, entry.meta);
    std::visit([this](const auto& body) { this->add(body); }, entry.body);
  }
  void add(const model::intention& record) {
    add_all(record.id, record.description, record.source.name_space,
            record.source.name, record.destination.name_space,
            record.destination.name, record.default_address, record.meta,
            record.created_at, record.updated_at, record.permissions_json,
            record.token_json);
  }
  template <class T>
  void add(const T& value) {
    if constexpr (requires { describe(*this, value); }) {
      describe(*this, value);
    } else if constexpr (!std::is_trivial_v<T> ||
                         !std::is_default_constructible_v<T>) {
      const auto& [wrapped] = value; // such as `secret_text`
      add(wrapped);
    }
  }
};

// These return what a record takes outside its own fields. The factors are the
// numbers of indexes whose keys contain a name.

std::uint64_t indexed_bytes(const model::node& node) {
  return 4 * index_bytes(node.name.size()) + node.id.size() +
         node.address.size();
}

std::uint64_t indexed_bytes(const model::service& instance) {
  auto key = index_bytes(instance.node.size() + instance.id.size());
  auto bytes = 3 * key + 6 * index_bytes(instance.name.size()) +
               instance.address.size() + 3 * instance.kind.size();
  for (const auto& tag : instance.tags)
    bytes += 2 * index_bytes(tag.size());
  if (instance.proxy || instance.connect_native || !instance.kind.empty())
    bytes += sizeof(model::service_proxy) + 3 * key +
             4 * index_bytes(connect_target(instance).size()) +
             instance.proxy->destination_id.size();
  return bytes;
}

std::uint64_t indexed_bytes(const model::check& check) {
  return 4 * index_bytes(check.node.size() + check.id.size()) +
         check.name.size() + check.type.size() + check.service_id.size() +
         check.service_name.size() +
         (model::check_status::is_known(check.status) ? 0
                                                      : check.status.size()) +
         (check.definition ? sizeof(model::check_spec) : 0);
}

// Includes the leader's timer.
std::uint64_t indexed_bytes(const model::session& session) {
  return (session.ttl.empty() ? 2 : 6) * index_bytes(session.id.size()) +
         session.node.size();
}

std::uint64_t indexed_bytes(const model::node_coordinate& coordinate) {
  return index_bytes(coordinate.node.size() + coordinate.segment.size());
}

std::uint64_t indexed_bytes(const model::intention& record) {
  return 2 * index_bytes(record.id.size()) + record.source.name.size() +
         record.source.name_space.size() + 3 * record.destination.name.size();
}

std::uint64_t indexed_bytes(const model::acl_token& token) {
  return 3 * index_bytes(token.secret.size()) + token.user.size();
}

std::uint64_t indexed_bytes(const model::acl_binding_rule& rule) {
  return index_bytes(rule.id.size());
}

std::uint64_t indexed_bytes(const auto& record) {
  return 3 * index_bytes(record.name.size());
}

} // namespace

template <class Record>
std::uint64_t record_bytes(const Record& record) {
  heap_counter heap;
  heap.add(record);
  return sizeof(record) + heap_block_overhead + heap.bytes +
         indexed_bytes(record);
}

template std::uint64_t record_bytes(const model::node&);
template std::uint64_t record_bytes(const model::service&);
template std::uint64_t record_bytes(const model::check&);
template std::uint64_t record_bytes(const model::session&);
template std::uint64_t record_bytes(const model::node_coordinate&);
template std::uint64_t record_bytes(const model::prepared_query&);
template std::uint64_t record_bytes(const model::acl_token&);
template std::uint64_t record_bytes(const model::acl_policy&);
template std::uint64_t record_bytes(const model::acl_role&);
template std::uint64_t record_bytes(const model::acl_binding_rule&);
template std::uint64_t record_bytes(const model::acl_auth_method&);
template std::uint64_t record_bytes(const model::config_entry&);
template std::uint64_t record_bytes(const model::intention&);

} // namespace praetor::storage
