#include "storage/state/discovery/updater.hpp"

#include "protocol/model/discovery/rules.hpp"
#include "storage/state/discovery/floors.hpp"
#include "storage/state/mesh/mesh_table.hpp"

namespace praetor::storage {
namespace {

// The effects of one command.
class discovery_step {
public:
  discovery_step(state& on, modify_index at) : on_(on), at_(at) {}

  floor_table& floors() {
    if (!edited_)
      on_.floors = edited_ = std::make_shared<floor_table>(floors_of(on_));
    return *edited_;
  }

  template <class Tree>
  void compare(const Tree& before, const std::type_identity_t<Tree>& after) {
    before.each_change(after, [&](auto&, auto* old, auto* next) {
      this->on_change(old ? old->get() : nullptr, next ? next->get() : nullptr);
    });
  }

  template <class Record>
  void follow(const record_edits<Record>& edits) {
    for (const auto& edit : edits)
      on_change(edit.before.get(), edit.after.get());
  }

  void finish(model::change_set& changes) {
    if (edited_) {
      edited_->settle(at_);
      edited_->each_change_after(at_ - 1, [&](const auto& instance) {
        touch({instance});
        return true;
      });
      if (edited_->empty())
        on_.floors = nullptr;
    }
    if (!touched_.empty())
      on_.catalog.touch(at_, touched_, changes);
  }

private:
  void on_change(const model::config_entry* old,
                 const model::config_entry* next) {
    PRAETOR_ASSERT(old != nullptr || next != nullptr);
    const auto& entry = next != nullptr ? *next : *old;
    if (floor_percent(old) != floor_percent(next))
      floors().set_percent(on_.catalog, entry.name, floor_percent(next), at_);
    else if (locality_mode(old) == locality_mode(next))
      return;
    if (floor_percent(old) == 0 && floor_percent(next) > 0)
      floors().adopt_failures(on_.catalog, entry.name);
    if (kind_of(entry) == model::entry_kind::proxy_defaults) {
      touch(on_.catalog.service_records().values(""));
    } else {
      touch(on_.catalog.instances(entry.name));
      touch(on_.catalog.connect_instances(entry.name));
    }
  }

  void on_change(const model::service* old, const model::service* next) {
    for (const auto* version : {old, next})
      if (version != nullptr)
        review(*version);
  }

  void on_change(const model::check* old, const model::check* next) {
    for (const auto* check : {old, next}) {
      if (check == nullptr ||
          !reviewed_.emplace(check->node, check->service_id).second)
        continue;
      if (check->service_id.empty())
        for (const auto& instance : on_.catalog.services_of_node(check->node))
          review(*instance);
      else if (auto owner = on_.catalog.service(check->node, check->service_id))
        review(*owner);
    }
  }

  void review(const model::service& instance) {
    if (floors_of(on_).covers(instance))
      floors().review(on_.catalog, instance, at_);
    for (const auto& sidecar : on_.catalog.sidecars_of(instance))
      if (floors_of(on_).covers(*sidecar))
        floors().review(on_.catalog, *sidecar, at_);
  }

  // One instance advances the indexes for all that have the same names.
  void touch(const std::vector<catalog_table::service_ptr>& instances) {
    for (const auto& instance : instances) {
      auto target = is_connect(*instance) ? connect_target(*instance) : "";
      if (touched_names_.emplace(instance->name, target).second)
        touched_.push_back(instance);
    }
  }

  using name_pairs = std::set<std::pair<std::string, std::string>>;

  state& on_;
  modify_index at_;
  std::shared_ptr<floor_table> edited_;
  name_pairs reviewed_; // the owners of checks: node and service ID
  name_pairs touched_names_;
  std::vector<catalog_table::service_ptr> touched_;
};

} // namespace

discovery_updater::discovery_updater(const state& before)
    : mesh_(before.mesh), has_floors_(before.floors != nullptr),
      restored_(before.restored) {}

void discovery_updater::update(state& after, modify_index at,
                               const catalog_edits& edits,
                               model::change_set& changes) const {
  if (after.restored != restored_ || (!has_floors_ && after.mesh == mesh_))
    return;
  static const mesh_table empty;
  discovery_step step(after, at);
  if (has_floors_) {
    step.follow(edits.services);
    step.follow(edits.checks);
  }
  step.compare((mesh_ ? *mesh_ : empty).entry_records(),
               mesh_of(after).entry_records());
  step.finish(changes);
}

void expire_floors(state& on, modify_index at,
                   const model::floor_expire& command,
                   model::change_set& changes) {
  discovery_step step(on, at);
  step.floors().expire(command, at);
  step.finish(changes);
}

void shrink_floor(state& on, modify_index at,
                  const model::floor_shrink& command,
                  model::change_set& changes) {
  discovery_step step(on, at);
  step.floors().shrink(command, at);
  step.finish(changes);
}

} // namespace praetor::storage
