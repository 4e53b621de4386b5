#pragma once

// Finds the rules behind a decision of an authorizer.

#include "protocol/base/result.hpp"
#include "protocol/model/acl/acl.hpp"
#include "protocol/model/acl/authorizer.hpp"

namespace praetor::model {

/// The limit of each list in an explanation.
inline constexpr std::size_t explained_rules_max = 64;

struct access_question {
  resource what = resource::key;
  std::string name;
  access wanted = access::read;
  bool is_tree = false; // writing all keys with this prefix
};

bool is_allowed(const authorizer& who, const access_question& question);

struct rule_source {
  std::string kind; // "policy", "templated-policy", "node-identity", ...
  std::string name;
  std::string id;   // of a policy
  std::string role; // empty: the token has the link
};

struct explained_rule {
  rule_source source;
  std::string text; // the rule, or why the source is invalid
};

struct access_explanation {
  bool is_allowed = false;
  std::vector<explained_rule> deciding; // none: the default decides
  std::vector<explained_rule> overridden;
  std::vector<explained_rule> invalid; // these deny everything
};

class access_explainer {
public:
  /// `who` must be compiled from the sources that are then added.
  access_explainer(const authorizer& who, access_question question);

  void add(const rule_source& source, const result<acl_rules>& rules);
  void add(const acl_policy& policy, const std::string& role);
  access_explanation finish() &&;

private:
  struct effective_rule {
    rule_kind kind;
    std::string name;
    access level;
  };
  struct match {
    std::string text;
    /// 0: overridden. Otherwise, the highest rank among all sources decides.
    int rank;
  };
  using matches = result<std::vector<match>>;

  bool covers(rule_kind kind, const std::string& name, bool folds) const;
  bool agrees(access level) const;
  std::optional<effective_rule> most_specific(const authorizer& who,
                                              bool folds) const;
  std::optional<effective_rule> find_deciding(const authorizer& who) const;
  matches find_matches(const result<acl_rules>& rules) const;
  std::vector<match> unnamed_matches(const acl_rules& rules) const;
  void add_named_matches(const acl_rules& rules, rule_kind kind,
                         std::vector<match>& found) const;
  void record(const rule_source& source, const matches& found);

  access_question question_;
  bool is_wildcard_ = false; // the intentions of all services
  std::optional<effective_rule> deciding_;
  int best_rank_ = 1;
  std::map<std::string, matches> by_policy_; // many roles can link to one
  access_explanation explanation_;
};

} // namespace praetor::model
