// Logins by auth methods. What is to be asked of other services, and what the
// answers mean, `http::credential_check` decides.

#include "actors/serving/api_caller.hpp"
#include "actors/serving/execution.hpp"
#include "http/auth/credentials.hpp"
#include "http/records/acl/render_acl.hpp"

namespace praetor::actors {
namespace {

using on_identity = std::function<void(const result<model::acl_identity>&)>;

void take_step(const open_request& to, const serving_parts& with,
               http::credential_check_ptr check, result<http::check_step> step,
               on_identity done) {
  if (!step)
    return done(step.failure());
  if (auto* who = std::get_if<model::acl_identity>(&*step))
    return done(std::move(*who));
  auto& asked = std::get<http::api_call>(*step);
  asked.client = to.client();
  auto caller = caf::actor_cast<api_caller_actor>(with.access->caller());
  if (!caller)
    return done(fail(errc::unavailable,
                     "this agent cannot send requests to " + asked.url));
  request(to.actor(), caller, at::call::value, std::move(asked))
      .then(if_awaited<http::api_answer>(
                to,
                [=, &with](const http::api_answer& got) {
                  take_step(to, with, check, check->on_answer(got), done);
                }),
            answer_failure(to));
}

} // namespace

void log_in(const open_request& to, const serving_parts& with,
            const http::acl::login& asked, bool pretty) {
  auto now = with.readers->newest();
  auto method = now->acl.auth_method(asked.auth_method);
  if (!method)
    return refuse(to,
                  fail(errc::denied, "ACL not found: auth method \"" +
                                         asked.auth_method + "\" not found"));
  auto check = http::make_check(*method, asked.bearer, asked.now);
  if (!check)
    return refuse(to, check.failure());
  take_step(to, with, *check, (*check)->begin(),
            [=, &with](const result<model::acl_identity>& who) {
              if (!who)
                return refuse(to, who.failure());
              auto newest = with.readers->newest();
              auto datacenter = to.acl_datacenter();
              if (datacenter.empty())
                datacenter = with.node_context->datacenter;
              auto made = http::accept_login(asked, *method,
                                             newest->acl.rules_of(method->name),
                                             *who, datacenter, pretty);
              if (!made)
                return refuse(to, made.failure());
              // Binding rules may name policies that do not exist.
              auto& what = std::get<model::acl_change>(made->command).what;
              std::erase_if(std::get<model::acl_token_put>(what).policies,
                            [&](auto& one) {
                              return !newest->acl.policy_named(one.name);
                            });
              send_write(to, with, *std::move(made));
            });
}

void with_sources(const open_request& to, const serving_parts& with,
                  http::write_action&& asked,
                  std::function<void(http::write_action&&)> act) {
  auto* change = std::get_if<model::acl_change>(&asked.command);
  auto* put =
      change ? std::get_if<model::acl_auth_method_put>(&change->what) : nullptr;
  // An update may leave the type out.
  if (put && put->method.type.empty())
    if (auto newest = with.readers->newest();
        auto old = newest->acl.auth_method(put->method.name)) {
      put->method.type = old->type;
      auto again = http::check_method(put->method);
      put->fault = again ? "" : again.failure().text;
    }
  auto check = put && put->fault.empty()
                   ? http::check_method(put->method)
                   : result<http::credential_check_ptr>(nullptr);
  if (!check || !*check)
    return act(std::move(asked));
  auto kept = std::make_shared<http::write_action>(std::move(asked));
  take_step(to, with, *check, (*check)->begin(),
            [=](const result<model::acl_identity>& found) {
              auto& made = std::get<model::acl_change>(kept->command).what;
              if (!found)
                std::get<model::acl_auth_method_put>(made).fault =
                    found.failure().text;
              act(std::move(*kept));
            });
}

} // namespace praetor::actors
