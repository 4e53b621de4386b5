#include "http/ca/providers.hpp"

#include "http/ca/vault_pki.hpp"
#include "http/pki/intermediate.hpp"
#include "http/pki/maker.hpp"

#include <algorithm>

namespace praetor::http::ca {
namespace {

// A rotation uses the old and the new configuration.
constexpr std::size_t vault_clients_max = 2;

} // namespace

bool has_signing_certificate(const model::mesh_authority& ca) {
  auto* root = ca.active();
  return root && !(uses_vault(ca) ? root->intermediates.empty()
                                  : root->private_key.empty());
}

status check_provider(const std::string& provider,
                      const std::string& config_json, bool is_primary,
                      const client::variable_lookup& variable) {
  if (provider == vault_provider) {
    auto settings = read_vault_settings(config_json, is_primary, variable);
    return settings ? status() : settings.failure();
  }
  if (provider == "aws-pca")
    return bad_input("the CA provider \"aws-pca\" is not supported; use "
                     "\"consul\" or \"vault\"");
  if (provider != "consul")
    return bad_input("could not initialize provider: unknown CA provider \"" +
                     provider + "\"");
  auto settings = read_authority_settings(config_json);
  return settings ? status() : settings.failure();
}

model::authority_set root_update(const model::mesh_authority& ca,
                                 model::mesh_root root) {
  return {ca.cluster_id,     ca.provider,
          ca.config_json,    ca.without_cross_signing,
          {std::move(root)}, ca.modified};
}

result<providers::vault_ptr> providers::connect(const std::string& config_json,
                                                const std::string& cluster_id) {
  auto key = cluster_id + config_json;
  auto cached = std::ranges::find_if(
      vaults_, [&](auto& entry) { return entry.first == key; });
  if (cached != vaults_.end()) {
    std::rotate(cached, cached + 1, vaults_.end());
    return vaults_.back().second;
  }
  auto settings = read_vault_settings(config_json, false, io_.variable);
  if (!settings)
    return settings.failure();
  if (auto allowed =
          check_local_secrets(*settings, local_config_json_, io_.variable);
      !allowed)
    return allowed.failure();
  if (vaults_.size() == vault_clients_max)
    vaults_.erase(vaults_.begin());
  vaults_.emplace_back(
      key, std::make_shared<vault_pki>(vault_session(*std::move(settings), io_),
                                       cluster_id));
  return vaults_.back().second;
}

result<issued_leaf> providers::sign_in_vault(const model::mesh_authority& ca,
                                             const std::string& csr,
                                             const subject_names& names) {
  PRAETOR_ASSERT(can_sign(ca));
  auto vault = connect(ca);
  if (!vault)
    return vault.failure();
  auto& root = *ca.active();
  auto now = io_.unix_seconds();
  auto certificate = (*vault)->sign_leaf(csr, names, root, now);
  if (!certificate) {
    compared_at_ = 0;
    return fail(errc::unavailable, "failed to sign the certificate in Vault: " +
                                       certificate.failure().text);
  }
  return describe_leaf(*certificate + cross_signed_copies(root, now));
}

result<issued_leaf> providers::sign_leaf(const leaf_request& leaf) {
  if (!uses_vault(leaf.authority))
    return issue_leaf(leaf);
  auto names = leaf_names(leaf);
  if (!leaf.csr.empty()) {
    auto key = requested_key(leaf.csr);
    return key ? sign_in_vault(leaf.authority, leaf.csr, names) : key.failure();
  }
  auto csr = make_signing_request();
  auto issued =
      csr ? sign_in_vault(leaf.authority, csr->request, names) : csr.failure();
  if (issued) {
    issued->key = std::move(csr->key);
    issued->uri = std::move(names.uri);
  }
  return issued;
}

result<agent_certificate>
providers::sign_agent(const agent_certificate_request& agent) {
  if (!uses_vault(agent.authority))
    return issue_agent_certificate(agent);
  if (!requested_key(agent.request) || !requests_no_names(agent.request))
    return bad_input("the certificate signing request must have a valid "
                     "signature and no names");
  auto names = agent_names(agent);
  auto issued = names ? sign_in_vault(agent.authority, agent.request, *names)
                      : names.failure();
  if (!issued)
    return issued.failure();
  return agent_certificate{issued->certificate, issued->valid_after,
                           issued->valid_before};
}

result<signing_request>
providers::request_intermediate(const model::mesh_authority& ca) {
  if (!uses_vault(ca))
    return make_signing_request();
  auto vault = connect(ca);
  auto csr = vault ? (*vault)->request_intermediate() : vault.failure();
  if (!csr)
    return csr.failure();
  return signing_request{*std::move(csr), ""};
}

result<std::string>
providers::sign_intermediate(const model::mesh_authority& ca,
                             const std::string& csr, std::int64_t now) {
  if (!uses_vault(ca)) {
    auto settings = read_authority_settings(ca.config_json);
    return settings
               ? issue_intermediate(ca, csr, settings->intermediate_ttl, now)
               : settings.failure();
  }
  if (auto key = requested_key(csr); !key)
    return key.failure();
  auto vault = connect(ca);
  auto certificate = vault ? (*vault)->sign_intermediate(csr) : vault.failure();
  if (!certificate)
    return fail(errc::unavailable,
                "failed to sign the intermediate CA certificate in Vault: " +
                    certificate.failure().text);
  return *certificate + cross_signed_copies(*ca.active(), now);
}

result<model::authority_set>
providers::accept_intermediate(const model::mesh_authority& ca,
                               const std::string& chain, const std::string& key,
                               bool is_imported) {
  auto root = with_intermediate(*ca.active(), chain, key);
  if (!root)
    return root.failure();
  if (uses_vault(ca)) {
    auto vault = connect(ca);
    auto replaced =
        has_signing_certificate(ca) ? ca.active()->intermediates.front() : "";
    auto installed =
        vault ? (*vault)->prepare_engine(is_imported) : vault.failure();
    if (installed)
      installed =
          (*vault)->install_intermediate(root->intermediates.front(), replaced);
    if (!installed)
      return installed.failure();
  }
  return root_update(ca, *std::move(root));
}

} // namespace praetor::http::ca
