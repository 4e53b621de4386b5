#pragma once

// Our records as Consul's maps, by the lists of their fields in
// protocol/model/: the reverse of map_fields.hpp and of the reader in mesh.cpp.

#include "protocol/model/acl/acl_fields.hpp"
#include "protocol/model/mesh/config_fields.hpp"
#include "protocol/model/query_fields.hpp"
#include "protocol/model/record_fields.hpp"
#include "storage/consul/archive_writer.hpp"
#include "storage/consul/msgpack_writer.hpp"

namespace praetor::storage {

/// Go's binary form of a point in time in UTC, with its year 1 for 0.
std::string go_time_of(wall_ns when);

/// A visitor of protocol/model/fields.hpp.
class map_writer {
  using strings = std::vector<std::string>;

public:
  explicit map_writer(const consul_tools& tools) : tools_(tools) {}

  template <class T>
  void field(std::string_view name, T&& x, model::blank) {
    add(name, x);
  }
  // Clients see whether these checks are an empty list or none.
  void field(std::string_view name, const strings& x, model::blank empty) {
    if (x.empty() && empty == model::blank::shown && name == "NodeChecks")
      add_encoded(name, "\x90");
    else
      add(name, x);
  }
  template <class T>
  void detail(std::string_view name, T&& x, model::blank) {
    add(name, x);
  }
  template <class T>
  void unseen(std::string_view name, T& x) {
    add(name, x);
  }
  /// Consul 1.8 does not have these fields of config entries.
  template <class T>
  void named(std::string_view, const T&) {}
  /// A member that no list of fields has.
  template <class T>
  void add(std::string_view name, const T& x) {
    to().text(name);
    write(x);
    ++count_;
  }
  /// The same with a value that is encoded already.
  void add_encoded(std::string_view name, std::string_view bytes) {
    to().text(name);
    members_ += bytes;
    ++count_;
  }

  bool is_empty() const { return count_ == 0; }
  /// All members so far as one map.
  std::string finish() const {
    std::string out;
    msgpack_writer(out).map(count_);
    return out + members_;
  }

  template <class T>
  static std::string map_of(const T& x, const consul_tools& tools) {
    map_writer inner(tools);
    describe(inner, x);
    return inner.finish();
  }

private:
  msgpack_writer to() { return msgpack_writer(members_); }

  void write(const std::string& x) { to().text(x); }
  void write(const char* x) { to().text(x); }
  void write(bool x) { to().boolean(x); }
  void write(int x) { to().whole(x); }
  void write(std::uint64_t x) { to().natural(x); }
  void write(double x) { to().real(x); }
  void write(span x) { to().whole(x.count()); }
  void write(model::counted_span x) { write(x.time); }
  // Only points in time are of this type. Those that are never are null.
  void write(wall_ns x) {
    if (x == 0)
      to().null();
    else
      to().text(go_time_of(x));
  }
  void write(const model::traffic_share& x) { to().real(x.hundredths / 100.0); }
  void write(const model::free_object& x) { write_json(x.json, false); }
  template <class T>
  void write(const model::binary_text<T>& x) {
    to().text(x.text);
  }
  template <class T>
  void write(const model::secret_text<T>& x) {
    to().text(x.text);
  }
  template <class T>
  void write(const model::object_text<T>& x) {
    write_json(x.text, false);
  }
  template <class T>
  void write(const model::stored_json<T>& x) {
    write_json(x.text, true);
  }
  template <class T>
  void write(const model::policy_links<T>& x) {
    write_links(x.ids);
  }
  template <class T>
  void write(const model::role_links<T>& x) {
    write_links(x.ids);
  }
  template <class T>
  void write(const model::check_links<T>& x) {
    write_links(x.ids);
  }
  template <class T>
  void write(const model::nanosecond_count<T>& x) {
    write(x.time);
  }
  void write(model::session_behavior x) {
    write(x == model::session_behavior::remove ? "delete" : "release");
  }
  template <class T>
  void write(const std::optional<T>& x) {
    if (x)
      write(*x);
    else
      to().null();
  }
  template <class T>
  void write(const std::map<std::string, T>& x) {
    to().map(x.size());
    for (auto& [key, one] : x) {
      write(key);
      write(one);
    }
  }
  // Go tells a list without elements from none, and has none by default.
  template <class T>
  void write(const std::vector<T>& x) {
    if (x.empty())
      return to().null();
    to().list(x.size());
    for (auto& one : x)
      write(one);
  }
  template <std::size_t N>
  void write(const std::array<double, N>& x) {
    to().list(N);
    for (auto one : x)
      write(one);
  }
  template <class T>
  void write(const T& x) {
    members_ += map_of(x, tools_);
  }

  void write_links(const strings& ids) {
    if (ids.empty())
      return to().null();
    to().list(ids.size());
    for (auto& id : ids) {
      to().map(1);
      to().text("ID");
      to().text(id);
    }
  }

  void write_json(const std::string& json, bool is_typed) {
    if (json.empty())
      to().null();
    else
      members_ += tools_.from_json(json, is_typed);
  }

  const consul_tools& tools_;
  std::string members_;
  std::size_t count_ = 0;
};

} // namespace praetor::storage
