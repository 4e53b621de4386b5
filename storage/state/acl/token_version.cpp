#include "storage/state/acl/token_version.hpp"

namespace praetor::storage {
namespace {

// A link to a deleted record is visited as null, since the record may return.
template <class Visitor>
void each_token_record(const acl_table& table, std::string_view secret,
                       Visitor visit) {
  auto token =
      table.token_of_secret(secret.empty() ? model::anonymous_secret : secret);
  if (!token)
    return;
  auto visit_with_policies = [&](const auto& holder) {
    visit(holder);
    if (!holder)
      return;
    for (const auto& id : holder->grants.policies)
      visit(table.policy(id));
    for (const auto& link : holder->grants.templates)
      visit(table.template_of(link));
  };
  visit_with_policies(token);
  for (const auto& id : token->roles)
    visit_with_policies(table.role(id));
}

} // namespace

token_version::token_version(const acl_table& table, std::string_view secret) {
  each_token_record(table, secret,
                    [&](const auto& record) { records_.emplace_back(record); });
}

// Records are immutable, so this compares their identity. Indexes would not do:
// a restore can bring a different record with the same index.
bool token_version::is_current(const acl_table& table,
                               std::string_view secret) const {
  std::size_t position = 0;
  bool matches = !records_.empty();
  each_token_record(table, secret, [&](const auto& record) {
    matches = matches && position < records_.size() &&
              !record.owner_before(records_[position]) &&
              !records_[position].owner_before(record);
    ++position;
  });
  return matches && position == records_.size();
}

} // namespace praetor::storage
