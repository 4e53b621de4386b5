#include "http/cli/libraries.hpp"

#include "http/text_layout.hpp"

#include <boost/json.hpp>
#include <curl/curl.h>
#include <dlfcn.h>
#include <nghttp2/nghttp2.h>
#include <openssl/crypto.h>

#include <vector>

namespace praetor::http::cli {
namespace {

struct library_version {
  std::string name;
  std::string version;
  std::string source; // a package URL, or the path of a shared library
};

const char* plain_version(void* function) {
  return reinterpret_cast<const char* (*)()>(function)();
}

const char* libcurl_version(void* function) {
  auto* info = reinterpret_cast<decltype(&curl_version_info)>(function);
  return info(CURLVERSION_NOW)->version;
}

const char* libnghttp2_version(void* function) {
  return reinterpret_cast<decltype(&nghttp2_version)>(function)(0)->version_str;
}

const char* libcrypto_version(void* function) {
  auto* text = reinterpret_cast<decltype(&OpenSSL_version)>(function);
  return text(OPENSSL_VERSION_STRING);
}

// Without a file, the symbol is one of a library that the program links.
library_version query_library(const char* name, const char* symbol,
                              const char* (*read)(void*),
                              const char* file = nullptr) {
  void* library = dlopen(file, RTLD_NOW | RTLD_LOCAL);
  void* function = library ? dlsym(library, symbol) : nullptr;
  Dl_info found{};
  if (!function || dladdr(function, &found) == 0)
    return {name, "unknown", "not found"};
  return {name, read(function), found.dli_fname};
}

std::vector<library_version> bundled_libraries() {
  // scripts/portable/build.py writes this file into its build tree.
  return {
#if __has_include(<bundled_libraries.inc>)
#include <bundled_libraries.inc>
#endif
  };
}

std::vector<library_version> shared_libraries() {
  return {
      query_library("curl", "curl_version_info", libcurl_version,
                    "libcurl.so.4"),
      query_library("libnghttp2", "nghttp2_version", libnghttp2_version),
      query_library("libsodium", "sodium_version_string", plain_version),
      query_library("libuv", "uv_version_string", plain_version),
      query_library("libzlib", "zlibVersion", plain_version),
      query_library("openssl", "OpenSSL_version", libcrypto_version),
      query_library("yaml", "yaml_get_version_string", plain_version),
  };
}

} // namespace

std::string libraries_text() {
  auto bundled = bundled_libraries();
  std::vector<std::vector<std::string>> rows{{"Library", "Version", "Source"}};
  for (const auto& library : bundled.empty() ? shared_libraries() : bundled)
    rows.push_back({library.name, library.version, library.source});
  if (!bundled.empty())
    return columns(rows);
  return columns(rows) +
         "\n\nThis native build lists only the shared libraries that report a "
         "version.\nThe distribution's packages have the others, and may "
         "include backported fixes.";
}

void add_libraries(boost::json::object& about) {
  auto bundled = bundled_libraries();
  boost::json::array list;
  for (const auto& library : bundled.empty() ? shared_libraries() : bundled)
    list.push_back({{"Name", library.name},
                    {"Version", library.version},
                    {"Source", library.source}});
  about["Portable"] = !bundled.empty();
  about["Libraries"] = std::move(list);
}

} // namespace praetor::http::cli
