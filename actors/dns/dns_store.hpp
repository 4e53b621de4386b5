#pragma once

// How a client agent answers DNS queries with its store: by itself for services
// in steady use and in an outage, and otherwise through a server.

#include "actors/dns/dns_responder.hpp"
#include "actors/serving/views/view_content.hpp"

namespace praetor::actors {

/// A catalog for one query that has only the lists which `find` returns.
class partial_catalog : public dns_view {
public:
  using finder = std::function<view_content_ptr(std::string_view service)>;

  partial_catalog(const dns_responder_state& responder, finder find)
      : dns_view(*responder.memory, responder.memory->newest()),
        find_(std::move(find)) {}

  std::shared_ptr<const dns::service_entries>
  service(std::string_view name) const override {
    return entries_of(find_(name));
  }
  std::optional<model::proximity>
  reach(const model::instance_subset& subset,
        const dns::settings& rules) const override {
    return last_read_ ? last_read_->reach(subset, rules) : std::nullopt;
  }
  /// Every lookup, of whatever kind, begins with this call.
  bool has_leader() const override {
    ++unserved_;
    return true;
  }
  /// True if it has served all lookups so far.
  bool is_complete() const { return unserved_ == 0 && !was_asked(); }
  bool has_served() const { return last_read_ != nullptr; }

protected:
  std::shared_ptr<const dns::service_entries>
  entries_of(view_content_ptr content) const;

private:
  finder find_;
  mutable int unserved_ = 0;
  mutable view_content_ptr last_read_;
};

enum class local_answer : std::uint8_t { given, needs_server, needs_recursor };

local_answer answer_from_store(dns_responder_state& state,
                               const dns_question& question,
                               const std::string& token);

/// `done` gets the response of a server or the store, or an empty one.
void resolve_through_store(dns_responder_ptr self, const dns_question& question,
                           remote_question query,
                           std::function<void(const std::string&)> done);

/// Marks and counts a response that no server has confirmed. It is cleared if
/// its client should ask another nameserver.
void finish_stale(const dns_responder_state& state,
                  const dns_question& question, std::string& response);

} // namespace praetor::actors
