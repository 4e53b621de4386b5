#pragma once

// The commands that change configuration entries, intentions and the mesh's CA,
// as one variant, and their serialization. They travel as bytes inside a
// `mesh_command`, so that few sources depend on them.

#include "protocol/base/outlined_variant.hpp"
#include "protocol/model/mesh/config_entry.hpp"
#include "protocol/model/mesh/federation_state.hpp"
#include "protocol/model/mesh/intention.hpp"
#include "protocol/model/mesh/mesh_authority.hpp"
#include "protocol/model/mesh/virtual_ip.hpp"

#include <variant>

namespace praetor::model {

/// Creates a configuration entry, or replaces the one with its key. If
/// `conditional`, that one must have last changed at `index`; 0: there must be
/// none.
struct config_put {
  config_entry entry;
  bool conditional = false;
  modify_index index = 0;
  friend bool operator==(const config_put&, const config_put&) = default;
};

struct config_remove {
  entry_kind kind{};
  std::string name;
  friend bool operator==(const config_remove&, const config_remove&) = default;
};

/// The same, if the entry last changed at `index`.
struct config_remove_if {
  entry_kind kind{};
  std::string name;
  modify_index index = 0;
  friend bool operator==(const config_remove_if&,
                         const config_remove_if&) = default;
};

struct intention_put {
  intention what;
  bool must_exist = false;
  friend bool operator==(const intention_put&, const intention_put&) = default;
};

struct intention_remove {
  std::string id;
  friend bool operator==(const intention_remove&,
                         const intention_remove&) = default;
};

/// Replaces the intentions for a destination; with a source, only the one from
/// there. An intention with the same ends keeps its id. If `conditional`, the
/// newest of them must have last changed at `index`; 0: there must be none.
struct intentions_set {
  intention_end destination;
  std::optional<intention_end> source;
  std::vector<intention> all;
  bool conditional = false;
  modify_index index = 0;
  friend bool operator==(const intentions_set&,
                         const intentions_set&) = default;
};

/// Sets the CA's configuration and, if there is a new root, makes that the
/// active one. Takes effect only if the configuration last changed at `index`;
/// 0: only if there is none.
struct authority_set {
  std::string cluster_id; // for a new CA
  std::string provider;
  std::string config_json;
  bool without_cross_signing = false;
  std::vector<mesh_root> root; // none or one
  modify_index index = 0;
  friend bool operator==(const authority_set&, const authority_set&) = default;
};

/// Removes roots that no valid certificate can depend on any more.
struct roots_remove {
  std::vector<std::string> ids;
  friend bool operator==(const roots_remove&, const roots_remove&) = default;
};

using any_mesh_change =
    std::variant<config_put, config_remove, intention_put, intention_remove,
                 authority_set, roots_remove, intentions_set, config_remove_if,
                 virtual_ips_enable, manual_virtual_ips_set,
                 federation_states_set>;
struct mesh_change : any_mesh_change {
  using any_mesh_change::any_mesh_change;
  PRAETOR_OUTLINED_COPIES(mesh_change);
};

std::string encode_change(const mesh_change& what);
result<mesh_change> decode_change(std::string_view bytes);

/// The serialization of single records, for snapshots.
std::string encode_entry(const config_entry& entry);
result<config_entry> decode_entry(std::string_view bytes);
std::string encode_intention(const intention& what);
result<intention> decode_intention(std::string_view bytes);
std::string encode_authority(const mesh_authority& what);
result<mesh_authority> decode_authority(std::string_view bytes);

} // namespace praetor::model
