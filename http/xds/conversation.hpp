#pragma once

// One xDS stream: what the client wants, what it has, and what it is sent next.
// Only what has changed is sent, one response of each kind at a time. A proxy
// first gets what others refer to, then those that refer to it, and what is no
// longer used goes last: at no moment does a listener lead to nowhere.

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

  /// What it wants by name.
  const std::set<std::string>& names(kind what) const { return at(what).names; }
  bool has_offer() const { return offered_ != nullptr; }
  /// The client has taken everything there is for it.
  bool is_up_to_date() const;
  /// Why the client did not take the latest response of that kind, or "".
  const std::string& refusal(kind what) const { return at(what).refusal; }

private:
  struct interest {
    bool is_asked = false;
    bool is_answered = false;
    bool wants_all = false;
    bool awaits_answer = false; // the client has not yet taken the latest
    std::string nonce;          // of the latest response
    std::string refusal;
    std::set<std::string> names;
    std::set<std::string> owed;             // are answered even if absent
    std::map<std::string, std::string> has; // versions by name
  };

  interest& at(kind what) { return all_[static_cast<std::size_t>(what)]; }
  const interest& at(kind what) const {
    return all_[static_cast<std::size_t>(what)];
  }
  void take_world(interest& into, kind what, const request& given);
  void take_delta(interest& into, kind what, const request& given);
  std::map<std::string, const resource*> wanted(kind what) const;
  std::optional<response> compare(kind what) const;
  bool is_settled(kind what) const;
  bool may_send(kind what) const;
  void note_sent(response& about);

  dialect spoken_;
  std::uint64_t responses_ = 0;
  std::array<interest, kinds> all_;
  std::shared_ptr<const resource_set> offered_;
  resource_set leaving_; // no longer offered, but perhaps still referred to
};

} // namespace praetor::http::xds
