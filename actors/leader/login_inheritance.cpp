#include "actors/leader/login_inheritance.hpp"

#include "actors/base/random.hpp"
#include "actors/writes/submit.hpp"
#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "http/records/acl/decode_acl.hpp"
#include "http/uri.hpp"

namespace praetor::actors {
namespace {

// One attempt. Its pending request owns it.
class login_inheritance
    : public std::enable_shared_from_this<login_inheritance> {
public:
  login_inheritance(acl_copier_ptr copier, primary_reader read,
                    std::function<void(const status&)> done)
      : copier_(copier), read_(std::move(read)), done_(std::move(done)) {}

  void start() { get("/v1/acl/auth-methods", &login_inheritance::on_names); }

  void propose(model::login_home_set::kind how) {
    command_.how = how;
    submit(
        copier_, copier_->state.cluster,
        admit(command_, command_origin::replication, *copier_->state.readers),
        [done = done_](const model::outcome& outcome) {
          done(outcome.failure.code == errc::ok ? status() : outcome.failure);
        });
  }

private:
  using handler = status (login_inheritance::*)(const boost::json::value&);

  void get(const std::string& path, handler handle) {
    read_(path, [self = shared_from_this(), path,
                 handle](const http::api_response& response) {
      auto body = response.decode(http::parse_json);
      if (auto ok = body ? (*self.*handle)(*body) : body.failure(); !ok)
        self->done_(named("failed to read " + path, ok.failure()));
    });
  }

  status on_names(const boost::json::value& list) {
    if (!list.is_array())
      return bad_input("the response is not a JSON array");
    names_ = list.get_array();
    read_next();
    return {};
  }

  void read_next() {
    const auto next = command_.methods.size();
    if (next == names_.size())
      return get("/v1/acl/binding-rules", &login_inheritance::on_rules);
    get("/v1/acl/auth-method/" +
            http::encode_query(http::text_of(names_[next], "Name")),
        &login_inheritance::on_method);
  }

  status on_method(const boost::json::value& record) {
    auto method = http::read_auth_method(http::canonical_json(record));
    if (!method)
      return method.failure();
    if (method->type == model::oidc_method_type)
      method->state_key = make_uuid() + make_uuid();
    command_.methods.push_back(*std::move(method));
    read_next();
    return {};
  }

  status on_rules(const boost::json::value& list) {
    if (!list.is_array())
      return bad_input("the response is not a JSON array");
    for (const auto& record : list.get_array()) {
      auto rule = http::read_binding_rule(http::canonical_json(record));
      if (!rule)
        return rule.failure();
      command_.rules.push_back(*std::move(rule));
    }
    get("/v1/acl/auth-methods", &login_inheritance::on_names_again);
    return {};
  }

  // The list has the index of each method.
  status on_names_again(const boost::json::value& list) {
    if (list != names_)
      return fail(errc::conflict, "the auth methods have changed meanwhile");
    propose(model::login_home_set::kind::inherit);
    return {};
  }

  acl_copier_ptr copier_;
  primary_reader read_;
  std::function<void(const status&)> done_;
  boost::json::array names_;
  model::login_home_set command_;
};

} // namespace

void move_logins_home(acl_copier_ptr self, const primary_reader& read,
                      const std::function<void(const status&)>& done) {
  const auto& state = self->state;
  auto newest = state.readers->state.newest();
  auto attempt = std::make_shared<login_inheritance>(self, read, done);
  // An upgraded datacenter may have used the primary without storing any ACLs.
  if (!state.readers->gossip.is_upgraded() &&
      !newest->acl.may_need_primary_methods())
    return attempt->propose(model::login_home_set::kind::start);
  // Logins need the replicas of policies and roles, which precede the tokens.
  if (!state.copies.back().has_finished)
    return done({});
  attempt->start();
}

} // namespace praetor::actors
