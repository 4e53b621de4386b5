#pragma once

// The parameters that only some kinds of query have.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace praetor::model {

/// Keeps a group of parameters out of line, because every request and every
/// watcher holds a query. A group that is not set reads as its defaults.
template <class Group>
class query_parameters {
public:
  void set(Group group) {
    group_ = std::make_shared<const Group>(std::move(group));
  }
  bool is_set() const { return group_ != nullptr; }
  const Group& operator*() const {
    static const Group defaults{};
    return group_ ? *group_ : defaults;
  }
  const Group* operator->() const { return &**this; }

private:
  std::shared_ptr<const Group> group_;
};

struct chain_request;
struct change_filter;
struct page_request;

struct intention_selector {
  /// With `names`, the query only checks a connection from this source.
  std::optional<std::string> source;
  std::string destination;
  /// The destinations, or the sources, whose intentions to match.
  std::vector<std::string> names;
  bool by_source = false;
  bool omits_peers = false;
  bool as_entries = false; // as service-intentions config entries
};

/// The settings of the responding agent that a response shows.
struct responder_settings {
  std::string node;
  std::string datacenter;
  std::string domain;
  std::string acl_default_policy;
  std::string acl_down_policy;
};

enum class intention_default : std::uint8_t { unused, allow, deny };
const char* name_of(intention_default policy);

} // namespace praetor::model
