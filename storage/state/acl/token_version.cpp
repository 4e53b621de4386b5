#include "storage/state/acl/token_version.hpp"

#include "protocol/model/acl/acl_templates.hpp"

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
      if (model::is_custom_template(link.name))
        visit(table.template_of(link));
  };
  visit_with_policies(token);
  for (const auto& id : token->roles)
    visit_with_policies(table.role(id));
}

} // namespace

token_version::token_version(const acl_table& table, std::string_view secret) {
  each_token_record(table, secret, [&]<class Pointer>(const Pointer& record) {
    if (record && records_.empty())
      created_ = record->created;
    records_.emplace_back(record);
    if (record)
      modified_ = std::max(modified_, record->modified);
    else if (std::is_same_v<Pointer, model::acl_role_ptr>)
      lacks_role_ = true;
    else
      lacks_policy_ = true;
  });
}

// A deletion leaves only the index of its table.
modify_index token_version::edit_index(const acl_table& table) const {
  const auto latest =
      std::max({modified_, lacks_policy_ ? table.indexes().policies : 0,
                lacks_role_ ? table.indexes().roles : 0});
  return latest > created_ ? latest : 0;
}

bool has_edited_permissions(const acl_table& before, const acl_table& after) {
  bool is_edited = false;
  auto note_link = [&](auto&, auto* old, auto*) {
    is_edited |= old != nullptr;
  };
  before.policies().each_change(after.policies(), note_link);
  before.roles().each_change(after.roles(), note_link);
  before.tokens().each_change(
      after.tokens(), [&](auto&, auto* old, auto* next) {
        is_edited |= next != nullptr &&
                     (old != nullptr || (*next)->modified > (*next)->created);
      });
  return is_edited;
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
