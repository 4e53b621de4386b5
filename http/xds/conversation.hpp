#pragma once

// One xDS stream: what the client wants, what it has, and what it is sent next.
// What has changed is sent, with the resources that it needs to become active,
// one response of each kind at a time. A proxy first gets what others refer to,
// then those that refer to it, and what is no longer used goes last: at no
// moment does a listener lead to nowhere.
//
// A proxy that rejects a listener or a route goes on with the one it had. If
// the two differ in who may pass, the stream fails closed: the listener is
// removed, or the route is replaced by one that denies every request.

#include "http/xds/requests.hpp"

namespace praetor::http::xds {

class conversation {
public:
  explicit conversation(dialect spoken) : spoken_(spoken) {}

  /// What the client says. Kinds of resources that nobody offers are ignored.
  void take(const request& given);
  /// What the client is to have from now on, as far as it wants it.
  void offer(std::shared_ptr<const resource_set> now);
  /// The responses that may be sent now, in this order. The next ones come when
  /// the client has answered, or something changes.
  std::vector<std::string> take_output();
  /// Whether `take_output` would return a response.
  bool has_output();

  /// What it wants by name.
  const std::set<std::string>& names(kind what) const { return at(what).names; }
  bool has_offer() const { return offered_ != nullptr; }
  /// The client has taken everything there is for it.
  bool is_up_to_date() const;
  /// Why the client lacks a resource of that kind that it has rejected, or "".
  const std::string& refusal(kind what) const;
  /// The listeners and routes that are closed after a rejection.
  std::set<std::string> closed() const;
  /// Its memory, without the offered resources.
  std::size_t held_bytes() const;

private:
  using versions = std::map<std::string, std::string>; // by name

  struct rejection {
    std::string version;
    std::string reason;
    bool is_closed = false;
    resource closed_route = {};
  };

  struct interest {
    bool is_asked = false;
    bool is_answered = false;
    bool wants_all = false;
    bool awaits_answer = false; // the client has not yet taken the latest
    bool ends_warming = false;  // the latest has more than mere changes
    /// `compare` found nothing to send, and its inputs are unchanged since.
    mutable bool is_current = false;
    std::string nonce; // of the latest response
    std::string refusal;
    std::set<std::string> names;
    std::set<std::string> owed;             // are answered even if absent
    std::map<std::string, std::string> has; // versions by name
    versions accepted;                      // listeners and routes in force
    versions sent;                          // by the latest response
    std::set<std::string> removed;          // by the latest response
    versions suspects; // of a rejected response; each is sent again on its own
    std::map<std::string, rejection> rejected;
  };

  interest& at(kind what) { return all_[static_cast<std::size_t>(what)]; }
  const interest& at(kind what) const {
    return all_[static_cast<std::size_t>(what)];
  }
  void take_world(interest& into, kind what, const request& given);
  void take_delta(interest& into, kind what, const request& given);
  void take_acceptance(interest& into, kind what);
  void take_rejection(interest& into, kind what);
  void forget_outdated();
  bool sends_all(kind what) const;
  void isolate_suspect(response& next) const;
  std::map<std::string, const resource*> wanted(kind what) const;
  std::optional<response> compare(kind what) const;
  bool is_settled(kind what) const;
  bool are_references_current() const;
  bool may_send(kind what) const;
  void resend_dependencies(kind what,
                           const std::vector<std::string_view>& warming);
  void note_sent(response& about);

  dialect spoken_;
  std::uint64_t responses_ = 0;
  std::array<interest, kinds> all_;
  std::shared_ptr<const resource_set> offered_;
  resource_set leaving_; // no longer offered, but perhaps still referred to
};

} // namespace praetor::http::xds
