#include "http/client/curl.hpp"

#include "http/pki/system_trust.hpp"

#include <atomic>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <dlfcn.h>

namespace praetor::http::client {
namespace {

constexpr const char* library_name = "libcurl.so.4"; // its stable ABI

template <class Function>
void load_symbol(void* library, const char* name, Function& to) {
  to = reinterpret_cast<Function>(dlsym(library, name));
  if (to)
    return;
  std::fprintf(stderr, "praetor: failed to load libcurl: %s\n", dlerror());
  std::abort();
}

// Null while the process has no file descriptor left.
void* open_libcurl() {
  // Binding all symbols of its two dozen libraries would take 3 ms.
  if (auto* library = dlopen(library_name, RTLD_LAZY | RTLD_LOCAL))
    return library;
  const char* cause = dlerror();
  // The loader has no error codes. The text of ENFILE begins with this one.
  if (std::strstr(cause, std::strerror(EMFILE)) != nullptr)
    return nullptr;
  std::fprintf(stderr, "praetor: failed to load libcurl: %s\n", cause);
  std::abort();
}

// Fails to create any handle, as libcurl does without memory.
constexpr curl_library unavailable_curl{
    .easy_init = []() -> CURL* { return nullptr; },
    .easy_cleanup = [](CURL*) {},
    .multi_init = []() -> CURLM* { return nullptr; },
    .slist_append = [](curl_slist*, const char*) -> curl_slist* {
      return nullptr;
    },
    .slist_free_all = [](curl_slist*) {},
    .url = []() -> CURLU* { return nullptr; },
    .url_cleanup = [](CURLU*) {}};

curl_library load(void* library) {
  curl_library all;
  load_symbol(library, "curl_global_init", all.global_init);
  load_symbol(library, "curl_free", all.free);
  load_symbol(library, "curl_easy_init", all.easy_init);
  load_symbol(library, "curl_easy_cleanup", all.easy_cleanup);
  load_symbol(library, "curl_easy_reset", all.easy_reset);
  load_symbol(library, "curl_easy_perform", all.easy_perform);
  load_symbol(library, "curl_easy_setopt", all.easy_setopt);
  load_symbol(library, "curl_easy_getinfo", all.easy_getinfo);
  load_symbol(library, "curl_easy_strerror", all.easy_strerror);
  load_symbol(library, "curl_easy_header", all.easy_header);
  load_symbol(library, "curl_multi_init", all.multi_init);
  load_symbol(library, "curl_multi_cleanup", all.multi_cleanup);
  load_symbol(library, "curl_multi_add_handle", all.multi_add_handle);
  load_symbol(library, "curl_multi_remove_handle", all.multi_remove_handle);
  load_symbol(library, "curl_multi_setopt", all.multi_setopt);
  load_symbol(library, "curl_multi_assign", all.multi_assign);
  load_symbol(library, "curl_multi_socket_action", all.multi_socket_action);
  load_symbol(library, "curl_multi_info_read", all.multi_info_read);
  load_symbol(library, "curl_slist_append", all.slist_append);
  load_symbol(library, "curl_slist_free_all", all.slist_free_all);
  load_symbol(library, "curl_url", all.url);
  load_symbol(library, "curl_url_cleanup", all.url_cleanup);
  load_symbol(library, "curl_url_get", all.url_get);
  load_symbol(library, "curl_url_set", all.url_set);
  // After a failure `easy_init` tries again, and its callers handle a null.
  all.global_init(CURL_GLOBAL_DEFAULT);
  return all;
}

} // namespace

const curl_library& curl() {
  static std::atomic<void*> handle{nullptr};
  if (handle == nullptr) {
    auto* opened = open_libcurl();
    if (opened == nullptr)
      return unavailable_curl;
    handle = opened;
  }
  static const curl_library library = load(handle);
  return library;
}

void set_default_cas(CURL* handle, server_trust servers) {
  auto bundle = system_ca_file();
  const char* file = bundle.empty() ? nullptr : bundle.c_str();
  const char* directories = std::getenv("SSL_CERT_DIR");
  if (!directories || !*directories)
    directories = system_ca_directories;
  const bool is_system = servers == server_trust::system_cas;
  curl().easy_setopt(handle, CURLOPT_PROXY_CAINFO, file);
  curl().easy_setopt(handle, CURLOPT_PROXY_CAPATH, directories);
  curl().easy_setopt(handle, CURLOPT_CAINFO, is_system ? file : nullptr);
  curl().easy_setopt(handle, CURLOPT_CAPATH, is_system ? directories : nullptr);
}

} // namespace praetor::http::client
