#include "actors/serving/cache/query_key.hpp"

#include "protocol/base/bytes.hpp"

namespace praetor::actors {
namespace {

class query_key_writer {
public:
  template <class... Fields>
  static std::string join(const Fields&... fields) {
    query_key_writer writer;
    (writer.add(fields), ...);
    return std::move(writer.key_);
  }

private:
  template <class Scalar>
  void add(const Scalar& value) {
    byte_writer(key_).varint(static_cast<std::uint64_t>(value));
  }
  void add(const std::string& text) {
    add(text.size());
    key_ += text;
  }
  void add(const std::pair<std::string, std::string>& pair) {
    add(pair.first);
    add(pair.second);
  }
  template <class T>
  void add(const std::optional<T>& value) {
    add(value.has_value());
    add(value.value_or(T()));
  }
  template <class T>
  void add(const std::vector<T>& values) {
    add(values.size());
    for (const auto& value : values)
      add(value);
  }

  std::string key_;
};

} // namespace

// The structured bindings make a new field of a query a compile error here.
std::string query_key(const http::read_action& read) {
  const auto& [kind, name, separator, tags, tag_filter, node_meta, passing_only,
               filter, near, segment, acl, linked, options, delta_after] =
      read.query;
  return query_key_writer::join('r', kind, name, separator, tags, tag_filter,
                                node_meta, passing_only, filter, near, segment,
                                acl, linked, options, delta_after, read.pretty,
                                read.raw, read.as_list, read.form);
}

std::string query_key(const http::query_action& execution) {
  const auto& [name, connect, limit, near, agent, client_ip] = execution.run;
  return query_key_writer::join('q', name, connect, limit, near, agent,
                                client_ip, execution.explain, execution.pretty);
}

} // namespace praetor::actors
