#include "storage/state/mesh/mesh_table.hpp"

#include "protocol/base/uuid.hpp"
#include "protocol/model/mesh/entries/entry_codec.hpp"

#include <algorithm>
#include <map>

namespace praetor::storage {
namespace {

using model::fold;

std::string key_of(model::entry_kind kind, std::string_view name) {
  return std::string(model::name_of(kind)) + "/" + fold(name);
}

// Whether the gateway's links stay the same; they follow from the services that
// it names.
bool has_equal_links(const model::config_entry& a,
                     const model::config_entry& b) {
  PRAETOR_ASSERT(kind_of(a) == kind_of(b));
  auto before = without_named_fields(a.body);
  auto after = without_named_fields(b.body);
  if (auto* ingress = std::get_if<model::ingress_gateway>(&before))
    return ingress->listeners ==
           std::get<model::ingress_gateway>(after).listeners;
  return before == after;
}

bool is_gateway(model::entry_kind kind) {
  return kind == model::entry_kind::ingress_gateway ||
         kind == model::entry_kind::terminating_gateway;
}

error lookup_failure(std::string text) {
  return bad_input("Intention lookup failed: failed intention "
                   "lookup: " +
                   std::move(text));
}

// A part of a key in the index of intentions. A hash has a fixed length, so no
// choice of names makes the tree deep. Readers compare the names themselves.
std::string hashed_name(std::string_view name) {
  auto hash = std::hash<std::string>()(fold(name));
  return std::string(reinterpret_cast<const char*>(&hash), sizeof hash);
}

std::string ends_key(const model::intention& record) {
  return hashed_name(record.destination.name) +
         hashed_name(record.source.name) + fold(record.id);
}

template <class Predicate>
void collect_intentions(const radix_tree<model::intention_ptr>& tree,
                        const std::string& prefix, Predicate is_wanted,
                        model::intention_list& found) {
  tree.each(prefix, [&](auto&, auto& record) {
    if (is_wanted(*record))
      found.push_back(record);
    return true;
  });
}

model::intention_list by_precedence(model::intention_list list) {
  std::sort(list.begin(), list.end(),
            [](auto& a, auto& b) { return comes_before(*a, *b); });
  return list;
}

using end_names = std::pair<std::string_view, std::string_view>;

end_names names_of(const model::intention_end& end) {
  return {end.name_space, end.name};
}

} // namespace

struct mesh_table::step {
  mesh_table& on;
  modify_index at;
  model::change_set& changes;

  void tell_entry(model::entry_kind kind, const std::string& name,
                  bool links) const {
    PRAETOR_ASSERT(at >= on.indexes_.entries && at >= on.indexes_.links);
    on.indexes_.entries = at;
    auto& topics = changes.topics;
    topics.push_back(model::topic::all_config);
    topics.push_back(model::topic::config(model::name_of(kind)));
    topics.push_back(model::topic::config(key_of(kind, name)));
    if (!links)
      return;
    on.indexes_.links = at;
    topics.push_back(model::topic::gateways);
  }

  result<bool> operator()(const model::config_put& command) const {
    auto entry = std::make_shared<model::config_entry>(command.entry);
    normalize(*entry);
    if (auto ok = check_entry(*entry); !ok)
      return ok.failure();
    auto kind = kind_of(*entry);
    auto old = on.find(kind, entry->name);
    if (command.conditional && (old ? old->modified : 0) != command.index)
      return false;
    entry->created = old ? old->created : at;
    entry->modified = at;
    bool links = is_gateway(kind) && !(old && has_equal_links(*old, *entry));
    entry->linked = !is_gateway(kind) ? 0 : links ? at : old->linked;
    PRAETOR_ASSERT(entry->created <= at && entry->linked <= at);
    model::config_entry_ptr next = std::move(entry);
    if (auto ok = check_change(on, kind, next->name, next); !ok)
      return ok.failure();
    on.entries_.put(key_of(kind, next->name), next);
    tell_entry(kind, next->name, links);
    return true;
  }

  result<bool> operator()(const model::config_remove& command) const {
    if (!on.find(command.kind, command.name))
      return true;
    if (auto ok = check_change(on, command.kind, command.name, nullptr); !ok)
      return ok.failure();
    on.entries_.erase(key_of(command.kind, command.name));
    tell_entry(command.kind, command.name, is_gateway(command.kind));
    return true;
  }

  result<bool> operator()(const model::config_remove_if& command) const {
    auto old = on.find(command.kind, command.name);
    if (!old || old->modified != command.index)
      return false;
    return (*this)(model::config_remove{command.kind, command.name});
  }

  result<bool> operator()(const model::intention_put& command) const {
    auto made = std::make_shared<model::intention>(command.what);
    auto& id = made->id;
    if (command.must_exist)
      if (auto fault = uuid_fault(id); !fault.empty())
        return lookup_failure(fault);
    auto old = on.intention(id);
    if (command.must_exist && !old)
      return fail(errc::not_found,
                  "Cannot modify non-existent intention: '" + id + "'");
    normalize(*made);
    if (auto fault = fault_of(*made); !fault.empty())
      return bad_input(fault);
    if (id.empty())
      return bad_input("Missing Intention ID");
    for (auto& same : on.intentions_for(made->destination, made->source))
      if (same != old)
        return fail(errc::conflict,
                    "duplicate intention found: " + describe(*same));
    made->created = old ? old->created : at;
    made->modified = at;
    if (old) {
      made->created_at = old->created_at;
      on.erase(*old);
      tell_intentions(old->destination);
    }
    on.insert(made);
    tell_intentions(made->destination);
    return true;
  }

  void tell_intentions(const model::intention_end& destination) const {
    PRAETOR_ASSERT(at >= on.indexes_.intentions);
    on.indexes_.intentions = at;
    changes.topics.push_back(model::topic::intentions);
    changes.topics.push_back(
        model::topic::intentions_to(fold(destination.name)));
  }

  result<bool> operator()(const model::intention_remove& command) const {
    if (auto fault = uuid_fault(command.id); !fault.empty())
      return lookup_failure(fault);
    auto old = on.intention(command.id);
    if (!old)
      return fail(errc::not_found,
                  "Cannot delete non-existent intention: '" + command.id + "'");
    on.erase(*old);
    tell_intentions(old->destination);
    return true;
  }

  result<bool> operator()(const model::intentions_set& command) const {
    auto before = on.intentions_for(command.destination, command.source);
    modify_index newest = 0;
    std::map<end_names, const model::intention*> old_by_source;
    for (auto& one : before) {
      newest = std::max(newest, one->modified);
      old_by_source[names_of(one->source)] = one.get();
    }
    if (command.conditional && newest != command.index)
      return false;
    std::vector<std::shared_ptr<model::intention>> next;
    std::set<end_names> sources;
    std::set<std::string> ids;
    for (auto& given : command.all) {
      auto made = std::make_shared<model::intention>(given);
      normalize(*made);
      made->created = made->modified = at;
      if (auto old = old_by_source.find(names_of(made->source));
          old != old_by_source.end()) {
        made->id = old->second->id;
        made->created = old->second->created;
        made->created_at = old->second->created_at;
      } else if (made->id.empty() || on.intention(made->id)) {
        return bad_input("an intention has no unique ID");
      }
      if (auto fault = fault_in_set(command, *made); !fault.empty())
        return bad_input(fault);
      if (!sources.insert(names_of(made->source)).second ||
          !ids.insert(fold(made->id)).second)
        return bad_input("source \"" + made->source.name +
                         "\" is defined more than once");
      next.push_back(std::move(made));
    }
    if (has_permissions(next))
      if (auto ok = check_permitted(on, command.destination.name); !ok)
        return ok.failure();
    // Nothing has changed so far, and nothing can fail from here on.
    PRAETOR_ASSERT(newest <= at && next.size() == command.all.size());
    for (auto& one : before)
      on.erase(*one);
    for (auto& one : next)
      on.insert(one);
    PRAETOR_ASSERT(on.by_ends_.size() == on.intentions_.size());
    if (!before.empty() || !next.empty())
      tell_intentions(command.destination);
    return true;
  }

  static bool
  has_permissions(const std::vector<std::shared_ptr<model::intention>>& all) {
    return std::any_of(all.begin(), all.end(), [](auto& one) {
      return !one->permissions_json.empty();
    });
  }

  static std::string fault_in_set(const model::intentions_set& command,
                                  const model::intention& made) {
    if (auto fault = fault_of(made); !fault.empty())
      return fault;
    if (made.destination != command.destination ||
        (command.source && made.source != *command.source))
      return "an intention's source or destination does not match the request";
    return {};
  }

  result<bool> operator()(const model::authority_set& command) const {
    auto& old = on.authority_;
    if ((old ? old->modified : 0) != command.index)
      return false;
    auto next = old ? std::make_shared<model::mesh_authority>(*old)
                    : std::make_shared<model::mesh_authority>();
    if (!old)
      next->created = at;
    if (!command.cluster_id.empty())
      next->cluster_id = command.cluster_id;
    next->modified = at;
    next->provider = command.provider;
    next->config_json = command.config_json;
    next->without_cross_signing = command.without_cross_signing;
    for (auto root : command.root) {
      for (auto& one : next->roots) {
        one.active = false;
        one.modified = at;
      }
      std::erase_if(next->roots, [&](auto& one) { return one.id == root.id; });
      root.active = true;
      root.created = root.modified = at;
      next->roots.push_back(std::move(root));
    }
    set_roots(std::move(next), !command.root.empty());
    return true;
  }

  result<bool> operator()(const model::roots_remove& command) const {
    if (!on.authority_)
      return false;
    auto next = std::make_shared<model::mesh_authority>(*on.authority_);
    auto count = std::erase_if(next->roots, [&](auto& one) {
      auto& gone = command.ids;
      return !one.active &&
             std::find(gone.begin(), gone.end(), one.id) != gone.end();
    });
    if (count == 0)
      return false;
    set_roots(std::move(next), true);
    return true;
  }

  result<bool> operator()(const model::virtual_ips_enable&) const {
    on.virtual_ips.enable(at, changes);
    return true;
  }

  result<bool> operator()(const model::manual_virtual_ips_set& command) const {
    return on.virtual_ips.set_manual(at, command, changes);
  }

  result<bool> operator()(const model::federation_states_set& command) const {
    return on.federation.apply(at, command, changes);
  }

  void set_roots(std::shared_ptr<model::mesh_authority> next,
                 bool changed) const {
    PRAETOR_ASSERT(next && next->created <= at);
    if (changed) {
      std::sort(next->roots.begin(), next->roots.end(),
                [](auto& a, auto& b) { return a.id < b.id; });
      next->roots_changed = at;
    }
    on.authority_ = std::move(next);
    changes.topics.push_back(model::topic::authority);
  }
};

model::config_entry_ptr mesh_table::find(model::entry_kind kind,
                                         std::string_view name) const {
  return entries_.get(key_of(kind, name));
}

model::config_entry_list mesh_table::list(model::entry_kind kind) const {
  return entries_.values(key_of(kind, ""));
}

model::config_entry_list mesh_table::entries() const {
  return entries_.values("");
}

model::intention_ptr mesh_table::intention(std::string_view id) const {
  return intentions_.get(fold(id));
}

model::intention_list mesh_table::intentions() const {
  return by_precedence(intentions_.values(""));
}

model::intention_list mesh_table::intentions_for(
    const model::intention_end& destination,
    const std::optional<model::intention_end>& source) const {
  auto has_ends = [&](const model::intention& record) {
    return record.destination == destination &&
           (!source || record.source == *source);
  };
  auto prefix = hashed_name(destination.name);
  if (source)
    prefix += hashed_name(source->name);
  model::intention_list found;
  collect_intentions(by_ends_, prefix, has_ends, found);
  return by_precedence(std::move(found));
}

model::intention_list
mesh_table::intentions_to(const model::intention_end& service) const {
  auto applies = [&](const model::intention& record) {
    return matches(record.destination, service);
  };
  model::intention_list found;
  for (auto& prefix :
       std::set{hashed_name(service.name), hashed_name(model::any_service)})
    collect_intentions(by_ends_, prefix, applies, found);
  return by_precedence(std::move(found));
}

std::set<std::string> mesh_table::services_with_permissions() const {
  std::set<std::string> found;
  intentions_.each("", [&](auto&, auto& one) {
    if (!one->permissions_json.empty())
      found.insert(one->destination.name);
    return true;
  });
  return found;
}

void mesh_table::insert(const model::intention_ptr& record) {
  intentions_.put(fold(record->id), record);
  by_ends_.put(ends_key(*record), record);
}

void mesh_table::erase(const model::config_entry& record) {
  entries_.erase(key_of(kind_of(record), record.name));
}

void mesh_table::erase(const model::intention& record) {
  by_ends_.erase(ends_key(record));
  intentions_.erase(fold(record.id));
}

result<bool> mesh_table::apply(modify_index at,
                               const model::mesh_change& command,
                               model::change_set& changes) {
  return std::visit(step{*this, at, changes}, command);
}

status mesh_table::restore(model::config_entry record) {
  auto kind = kind_of(record);
  auto key = key_of(kind, record.name);
  if (record.created > record.modified || record.modified > indexes_.entries ||
      record.linked > indexes_.links || entries_.find(key))
    return fail(errc::corrupt, "config entry \"" + key +
                                   "\": occurs twice, or has an index after "
                                   "the last change");
  if (auto ok = check_entry(record); !ok)
    return fail(errc::corrupt,
                "config entry \"" + key + "\": " + ok.failure().text);
  entries_.put(key,
               std::make_shared<const model::config_entry>(std::move(record)));
  return {};
}

status mesh_table::restore(model::intention record) {
  auto key = fold(record.id);
  if (key.empty() || record.created > record.modified ||
      record.modified > indexes_.intentions || intentions_.find(key) ||
      !fault_of(record).empty())
    return fail(errc::corrupt, "intention \"" + key +
                                   "\": is not valid, occurs twice, or has an "
                                   "index after the last change");
  insert(std::make_shared<const model::intention>(std::move(record)));
  return {};
}

status mesh_table::restore(model::mesh_authority record, modify_index newest) {
  if (authority_ || record.created > record.modified ||
      std::max(record.modified, record.roots_changed) > newest)
    return fail(errc::corrupt, "the Connect CA configuration occurs twice, or "
                               "has an index after the last change");
  authority_ = std::make_shared<const model::mesh_authority>(std::move(record));
  return {};
}

status mesh_table::replace(const model::mesh_authority_ptr& record,
                           modify_index newest) {
  authority_ = nullptr;
  return record ? restore(*record, newest) : status();
}

void mesh_table::check_invariants() const {
  entries_.each("", [&](auto& key, auto& one) {
    PRAETOR_ASSERT(key == key_of(kind_of(*one), one->name));
    PRAETOR_ASSERT(one->created <= one->modified);
    PRAETOR_ASSERT(one->modified <= indexes_.entries);
    PRAETOR_ASSERT(one->linked <= indexes_.links);
    return true;
  });
  intentions_.each("", [&](auto& key, auto& one) {
    PRAETOR_ASSERT(key == fold(one->id));
    PRAETOR_ASSERT(by_ends_.find(ends_key(*one)));
    PRAETOR_ASSERT(one->created <= one->modified);
    PRAETOR_ASSERT(one->modified <= indexes_.intentions);
    return true;
  });
  PRAETOR_ASSERT(by_ends_.size() == intentions_.size());
  PRAETOR_ASSERT(!authority_ || authority_->created <= authority_->modified);
}

} // namespace praetor::storage
