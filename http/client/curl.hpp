#pragma once

// libcurl, loaded when it is first needed. It brings two dozen libraries and
// megabytes with it, which an agent without HTTP checks has no use for.

#include <curl/curl.h>

namespace praetor::http::client {

/// The functions of libcurl that we use, by their own names without "curl_".
struct curl_library {
  decltype(&::curl_global_init) global_init = nullptr;
  decltype(&::curl_free) free = nullptr;
  decltype(&::curl_easy_init) easy_init = nullptr;
  decltype(&::curl_easy_cleanup) easy_cleanup = nullptr;
  decltype(&::curl_easy_reset) easy_reset = nullptr;
  decltype(&::curl_easy_perform) easy_perform = nullptr;
  // The names below are also macros, hence the parentheses.
  decltype(&(::curl_easy_setopt)) easy_setopt = nullptr;
  decltype(&(::curl_easy_getinfo)) easy_getinfo = nullptr;
  decltype(&::curl_easy_strerror) easy_strerror = nullptr;
  decltype(&::curl_easy_header) easy_header = nullptr;
  decltype(&::curl_multi_init) multi_init = nullptr;
  decltype(&::curl_multi_cleanup) multi_cleanup = nullptr;
  decltype(&::curl_multi_add_handle) multi_add_handle = nullptr;
  decltype(&::curl_multi_remove_handle) multi_remove_handle = nullptr;
  decltype(&(::curl_multi_setopt)) multi_setopt = nullptr;
  decltype(&::curl_multi_assign) multi_assign = nullptr;
  decltype(&::curl_multi_socket_action) multi_socket_action = nullptr;
  decltype(&::curl_multi_info_read) multi_info_read = nullptr;
  decltype(&::curl_slist_append) slist_append = nullptr;
  decltype(&::curl_slist_free_all) slist_free_all = nullptr;
  decltype(&::curl_url) url = nullptr;
  decltype(&::curl_url_cleanup) url_cleanup = nullptr;
  decltype(&::curl_url_get) url_get = nullptr;
  decltype(&::curl_url_set) url_set = nullptr;
};

/// Loads the library on the first call, from any thread. A machine without it
/// is broken, since our package depends on it: the process ends with the
/// loader's words.
const curl_library& curl();

enum class server_trust : std::uint8_t { system_cas, callers_cas };

/// Makes the handle verify HTTPS proxies with the system's CAs, and servers
/// either with these or only with those that the caller then adds.
void set_default_cas(CURL* handle, server_trust servers);

} // namespace praetor::http::client
