#pragma once

// Sends a node's own requests to the HTTP API. They pass the router like those
// of any client, so ACLs and forwarding apply.

#include "actors/messages/remote_interfaces.hpp"
#include "http/api_response.hpp"

namespace praetor::actors {

/// The actor that executes a request or relays it.
struct api_endpoint {
  using receiver_actor = caf::typed_actor<
      caf::replies_to<at::call, remote_request>::with<remote_reply>>;

  receiver_actor receiver = {};
  /// Without a receiver, the request goes to a server of another datacenter.
  datacenters_actor router = {};
  std::string datacenter = {};
  /// Replaces CAF's error text if the actor cannot be reached.
  const char* unreachable_text = nullptr;
};

struct api_request {
  std::string method = "GET";
  std::string target; // the encoded path and query
  std::string token;
  std::string node = {};    // the name of this node
  std::uint64_t ticket = 0; // lets a server cancel a blocking query
  std::string body = {};
  std::vector<http::header> headers = {};
  copy_use copy = copy_use::if_lookup;
  /// For `own_api`. While a cached view has records, it passes each new version
  /// here. The request still ends with any other result, or with its `wait`.
  update_listener on_update = {};
};

/// Marks a saved answer. Its value is the remaining lifetime of the ACL token.
inline constexpr const char* saved_answer_header = "X-Praetor-Saved";

using api_callback = std::function<void(const http::api_response&)>;

/// Calls `done` once, in a later handler of `self`.
void call_api(caf::scheduled_actor* self, const api_endpoint& endpoint,
              api_request call, const api_callback& done);

} // namespace praetor::actors
