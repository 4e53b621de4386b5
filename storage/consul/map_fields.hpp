#pragma once

// Consul's records out of maps, by the lists of their fields in
// protocol/model/. What has another type counts as absent.

#include "protocol/model/acl/acl_fields.hpp"
#include "protocol/model/record_fields.hpp"
#include "storage/consul/fields.hpp"
#include "storage/consul/records.hpp"

#include <limits>

namespace praetor::storage {

/// A visitor of protocol/model/fields.hpp.
struct map_fields {
  const value& from;

  template <class T>
  void field(std::string_view name, T&& x, model::blank) {
    read(name, x);
  }
  template <class T>
  void detail(std::string_view name, T&& x, model::blank) {
    read(name, x);
  }
  template <class T>
  void unseen(std::string_view name, T& x) {
    read(name, x);
  }

private:
  using strings = std::vector<std::string>;

  void read(std::string_view name, std::string& x) { x = from.text(name); }
  void read(std::string_view name, bool& x) { x = from.flag(name); }
  void read(std::string_view name, int& x) { x = small_number(from, name); }
  void read(std::string_view name, std::uint64_t& x) { x = from.number(name); }
  void read(std::string_view name, double& x) { x = from.real(name); }
  void read(std::string_view name, span& x) { x = time(from, name); }
  void read(std::string_view name, wall_ns& x) {
    x = consul_wall_time(from, name);
  }
  void read(std::string_view name, strings& x) { x = texts(from, name); }
  void read(std::string_view name, std::optional<strings>& x) {
    if (is_there(from, name))
      x = texts(from, name);
  }
  void read(std::string_view name, std::optional<model::string_map>& x) {
    x = text_map(from, name);
  }
  void read(std::string_view name, std::map<std::string, strings>& x) {
    auto& all = part(from, name);
    for (auto& [key, one] : all.members())
      x[key] = texts(all, key);
  }
  void read(std::string_view name, model::binary_text<std::string>& x) {
    x.text = from.text(name);
  }
  void read(std::string_view name, model::secret_text<std::string>& x) {
    x.text = from.text(name);
  }
  void read(std::string_view name, model::object_text<std::string>& x) {
    if (is_there(from, name))
      x.text = consul_json(part(from, name));
  }
  void read(std::string_view, model::stored_upstreams& x) {
    x.text = consul_upstreams(from);
  }
  void read(std::string_view name, model::stored_json<model::exposure>& x) {
    x.text = consul_exposure(part(from, name));
  }
  void read(std::string_view name, model::policy_links<strings>& x) {
    read_links(name, x.ids);
  }
  void read(std::string_view name, model::role_links<strings>& x) {
    read_links(name, x.ids);
  }
  void read(std::string_view name, model::check_links<strings>& x) {
    read_links(name, x.ids);
  }
  void read(std::string_view name, model::nanosecond_count<span>& x) {
    x.time = time(from, name);
  }
  void read(std::string_view name, model::session_behavior& x) {
    x = from.text(name) == "delete" ? model::session_behavior::remove
                                    : model::session_behavior::release;
  }
  void read(std::string_view name,
            std::optional<model::template_variables>& x) {
    if (is_there(from, name))
      read(name, x.emplace());
  }
  // An absent coordinate has no vector, and is as invalid as that.
  void read(std::string_view name, model::coordinate& x) {
    map_fields inner{part(from, name)};
    describe(inner, x);
  }
  // The numbers of a list of another length are none.
  template <std::size_t N>
  void read(std::string_view name, std::array<double, N>& x) {
    auto& all = from.items(name);
    for (std::size_t i = 0; i < N; ++i)
      x[i] = all.size() == N ? all[i].real()
                             : std::numeric_limits<double>::quiet_NaN();
  }
  template <class T>
  void read(std::string_view name, std::vector<T>& x) {
    for (auto& one : from.items(name)) {
      map_fields inner{one};
      describe(inner, x.emplace_back());
    }
  }
  template <class T>
  void read(std::string_view name, std::optional<std::map<std::string, T>>& x) {
    if (!is_there(from, name))
      return;
    x.emplace();
    for (auto& [key, one] : from.members(name)) {
      map_fields inner{one};
      describe(inner, (*x)[key]);
    }
  }
  template <class T>
  void read(std::string_view name, T& x) {
    if (!is_there(from, name))
      return;
    map_fields inner{part(from, name)};
    describe(inner, x);
  }

  void read_links(std::string_view name, strings& ids) {
    for (auto& one : from.items(name))
      ids.push_back(one.text("ID"));
  }
};

template <class Record>
Record consul_record(const value& from) {
  Record out;
  map_fields fields{from};
  describe(fields, out);
  take_indexes(out, from);
  return out;
}

} // namespace praetor::storage
