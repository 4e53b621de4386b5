// Replaces the mesh's root and intermediate certificates.

#include "http/ca/providers.hpp"
#include "http/ca/vault_pki.hpp"
#include "http/pki/intermediate.hpp"

namespace praetor::http::ca {
namespace {

// How often the leader looks for an intermediate that was changed in Vault.
constexpr std::int64_t vault_comparison_seconds = 60;

const model::mesh_root* old_root_of(const config_update& update) {
  return update.old_ca ? update.old_ca->active() : nullptr;
}

std::string vault_intermediate_of(const model::mesh_authority* ca) {
  return ca && uses_vault(*ca) && has_signing_certificate(*ca)
             ? ca->active()->intermediates.front()
             : "";
}

bool has_same_key_kind(const authority_settings& a,
                       const authority_settings& b) {
  return a.key_type == b.key_type && a.key_bits == b.key_bits;
}

result<model::mesh_root> read_vault_root(vault_pki& vault, bool may_create) {
  auto chain = vault.root_chain(may_create);
  auto root = chain ? describe_external_root(*chain) : chain.failure();
  if (!root)
    return named("failed to get the root certificate from Vault",
                 root.failure());
  root->name = "Vault CA Primary Cert";
  return root;
}

// Adds Vault's intermediate to the root, after renewing it if necessary.
result<model::mesh_root> with_vault_intermediate(vault_pki& vault,
                                                 const model::mesh_root& root,
                                                 const std::string& replaced,
                                                 bool is_imported,
                                                 std::int64_t now) {
  auto failed = [](const error& cause) {
    return named("failed to set up the intermediate CA in Vault", cause);
  };
  auto certificate = vault.intermediate(replaced);
  if (auto prepared = certificate ? vault.prepare_engine(is_imported)
                                  : certificate.failure();
      !prepared)
    return failed(prepared.failure());
  bool must_renew = !is_signed_by(*certificate, root.certificate) ||
                    vault.is_renewal_due(*certificate, now);
  if (must_renew) {
    auto csr = vault.request_intermediate();
    certificate = csr ? vault.sign_intermediate(*csr) : csr;
  }
  auto signing_root =
      certificate ? with_intermediate(
                        root, *certificate + cross_signed_copies(root, now), "")
                  : certificate.failure();
  if (!signing_root)
    return failed(signing_root.failure());
  if (must_renew)
    if (auto installed = vault.install_intermediate(*certificate, replaced);
        !installed)
      return failed(installed.failure());
  return signing_root;
}

} // namespace

result<model::mesh_root> providers::cross_signed(const config_update& update,
                                                 model::mesh_root root) {
  auto* old_root = old_root_of(update);
  if (!old_root || old_root->id == root.id ||
      update.command.without_cross_signing)
    return root;
  result<std::string> copy(std::in_place);
  if (uses_vault(*update.old_ca)) {
    auto vault = connect(*update.old_ca);
    copy = vault ? (*vault)->cross_sign(root.certificate) : vault.failure();
  } else {
    copy = cross_sign_root(
        {.serial = update.serial, .now = update.now, .before = old_root},
        root.certificate);
  }
  if (copy && !is_signed_by(*copy, old_root->certificate))
    copy = fail(errc::conflict, "Vault no longer signs with the old root");
  if (!copy)
    return fail(errc::io,
                "failed to cross-sign the new root certificate: " +
                    copy.failure().text +
                    "; set ForceWithoutCrossSigning to rotate anyway");
  root.intermediates.push_back(*std::move(copy));
  return root;
}

result<model::mesh_root>
providers::plan_builtin_root(const config_update& update) {
  auto settings = *read_authority_settings(update.command.config_json);
  if (auto* old_root = old_root_of(update);
      old_root && !uses_vault(*update.old_ca)) {
    auto old = read_authority_settings(update.old_ca->config_json);
    if (old && old->private_key == settings.private_key &&
        old->root_certificate == settings.root_certificate &&
        (!settings.private_key.empty() || has_same_key_kind(*old, settings)))
      return *old_root;
  }
  auto root = issue_root(
      {settings, update.command.cluster_id, update.serial, update.now});
  return root ? cross_signed(update, *std::move(root)) : root;
}

result<model::mesh_root>
providers::plan_vault_root(const config_update& update) {
  auto vault = connect(update.command.config_json, update.command.cluster_id);
  if (auto token =
          vault ? (*vault)->session().refresh_token() : vault.failure();
      !token)
    return token.failure();
  auto root = read_vault_root(**vault, true);
  if (!root)
    return root;
  // Cross-signing comes first, so that its failure leaves the old intermediate
  // in place.
  if (auto* old_root = old_root_of(update);
      old_root && old_root->id == root->id) {
    auto old = read_authority_settings(update.old_ca->config_json);
    auto& settings = (*vault)->settings().common;
    if (old && !has_same_key_kind(*old, settings) &&
        (settings.key_type != root->key_type ||
         settings.key_bits != root->key_bits))
      return bad_input("cannot update PrivateKeyType or PrivateKeyBits without "
                       "changing RootPKIPath");
    root = *old_root;
  } else {
    root = cross_signed(update, *std::move(root));
  }
  if (!root)
    return root;
  return with_vault_intermediate(**vault, *root,
                                 vault_intermediate_of(update.old_ca.get()),
                                 update.is_imported, update.now);
}

// A secondary datacenter keeps the primary's root. It drops an intermediate
// that the new configuration cannot use, which makes its leader request
// another.
result<model::authority_set>
providers::plan_secondary(const config_update& update) {
  auto command = update.command;
  result<std::string> in_vault(std::in_place);
  if (command.provider == vault_provider) {
    auto vault = connect(command.config_json, command.cluster_id);
    in_vault =
        vault
            ? (*vault)->intermediate(vault_intermediate_of(update.old_ca.get()))
            : vault.failure();
    if (auto prepared = in_vault ? (*vault)->prepare_engine(update.is_imported)
                                 : in_vault.failure();
        !prepared)
      return named("failed to set up the intermediate CA in Vault",
                   prepared.failure());
  }
  auto* old_root = old_root_of(update);
  if (old_root && has_signing_certificate(*update.old_ca) &&
      (command.provider != update.old_ca->provider ||
       *in_vault != vault_intermediate_of(update.old_ca.get()))) {
    auto& root = command.root.emplace_back(*old_root);
    root.private_key.clear();
    root.intermediates.clear();
  }
  return command;
}

result<model::authority_set>
providers::plan_update(const config_update& update) {
  auto command = update.command;
  if (auto valid = check_provider(command.provider, command.config_json,
                                  update.is_primary, io_.variable);
      !valid)
    return valid.failure();
  if (!update.is_primary)
    return plan_secondary(update);
  auto root = command.provider == vault_provider ? plan_vault_root(update)
                                                 : plan_builtin_root(update);
  if (!root)
    return root.failure();
  if (auto* old_root = old_root_of(update); !old_root || *old_root != *root)
    command.root.push_back(*std::move(root));
  return command;
}

result<std::optional<model::authority_set>>
providers::maintain_vault(const model::mesh_authority& ca, bool is_primary,
                          bool is_imported) {
  auto vault = connect(ca);
  if (auto token =
          vault ? (*vault)->session().refresh_token() : vault.failure();
      !token)
    return token.failure();
  std::optional<model::authority_set> command;
  auto now = io_.unix_seconds();
  auto* active = ca.active();
  if (!active || (!is_primary && !has_signing_certificate(ca)))
    return command;
  auto stored = vault_intermediate_of(&ca);
  if (!is_primary || !(*vault)->is_renewal_due(stored, now)) {
    if (ca.modified == compared_index_ &&
        now < compared_at_ + vault_comparison_seconds)
      return command;
    auto in_vault = (*vault)->intermediate(stored);
    if (!in_vault)
      return in_vault.failure();
    if (*in_vault == stored) {
      compared_index_ = ca.modified;
      compared_at_ = now;
      return command;
    }
  }
  result<model::mesh_root> root = *active;
  if (is_primary) {
    // If the root was replaced in Vault, only the new one can sign.
    root = read_vault_root(**vault, false);
    if (root)
      root = with_vault_intermediate(**vault,
                                     root->id == active->id ? *active : *root,
                                     stored, is_imported, now);
  } else {
    root->intermediates.clear();
  }
  if (!root)
    return root.failure();
  if (*root != *active)
    command = root_update(ca, *std::move(root));
  return command;
}

} // namespace praetor::http::ca
