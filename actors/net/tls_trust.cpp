#include "actors/net/tls_trust.hpp"

#include "actors/base/environment.hpp"
#include "actors/net/tls_stream.hpp"
#include "http/pki/certificates.hpp"
#include "http/pki/system_trust.hpp"
#include "protocol/health/wording.hpp"

#include <openssl/err.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <map>
#include <mutex>
#include <sstream>
#include <vector>

namespace praetor::io {
namespace {

struct trust_files {
  std::string bundle;
  std::vector<std::string> directories;
  /// The system's directory has hashed names, so OpenSSL reads it on demand.
  bool uses_system_directory = false;
};

struct loaded_trust {
  std::string version;
  trust_store store;
};

// The configuration and the environment name the files, so there are few.
struct trust_cache {
  std::mutex mutex;
  std::map<std::pair<std::string, std::string>, loaded_trust> entries;
};

// Never destroyed: other threads may use it while the process exits.
trust_cache& process_trust() {
  static auto* cache = new trust_cache;
  return *cache;
}

// As in Go and OpenSSL, each variable replaces its own default only.
trust_files system_trust_files() {
  trust_files files;
  files.bundle = http::system_ca_file();
  std::istringstream list(actors::environment_variable("SSL_CERT_DIR"));
  for (std::string directory; std::getline(list, directory, ':');)
    if (!directory.empty())
      files.directories.push_back(directory);
  files.uses_system_directory = files.directories.empty();
  return files;
}

trust_files trust_files_of(const trust_source& source) {
  if (source.ca_file.empty() && source.ca_path.empty())
    return system_trust_files();
  trust_files files{source.ca_file};
  if (!source.ca_path.empty())
    files.directories.push_back(source.ca_path);
  return files;
}

// Changes when the file is written or replaced.
std::string file_version(const std::string& path) {
  struct stat facts {};
  if (::stat(path.c_str(), &facts) != 0)
    return "missing;";
  return std::to_string(facts.st_ino) + " " + std::to_string(facts.st_size) +
         " " + std::to_string(facts.st_ctim.tv_sec) + "." +
         std::to_string(facts.st_ctim.tv_nsec) + ";";
}

result<trust_store> empty_trust_store() {
  trust_store store(X509_STORE_new(), X509_STORE_free);
  if (!store)
    return fail(errc::unavailable, "out of memory");
  X509_STORE_set_flags(store.get(), X509_V_FLAG_PARTIAL_CHAIN);
  return store;
}

// Files without certificates are skipped: such directories also hold keys.
void add_trusted_directory(X509_STORE& store, const std::string& directory) {
  // The slash follows a symbolic link to the directory.
  auto paths = http::list_files(directory + "/");
  if (!paths)
    return;
  for (auto& path : *paths)
    if (struct stat facts{};
        ::stat(path.c_str(), &facts) == 0 && S_ISREG(facts.st_mode))
      X509_STORE_load_file(&store, path.c_str());
  ERR_clear_error();
}

result<trust_store> parse_trust_files(const trust_files& files) {
  auto store = empty_trust_store();
  if (!store)
    return store;
  auto* bundle = files.bundle.c_str();
  if (*bundle && X509_STORE_load_file(store->get(), bundle) != 1) {
    auto cause = take_tls_error();
    if (::access(bundle, R_OK) != 0)
      cause = health::system_error_text(errno);
    return fail(errc::io, "failed to read the CA certificates in " +
                              files.bundle + ": " + cause);
  }
  for (auto& directory : files.directories)
    add_trusted_directory(**store, directory);
  if (files.uses_system_directory)
    X509_STORE_load_path(store->get(), http::system_ca_directories);
  return store;
}

result<trust_store> parse_trust_pem(const std::string& pem) {
  auto store = empty_trust_store();
  if (!store)
    return store;
  for (auto& certificate : http::parse_certificates(pem))
    if (X509_STORE_add_cert(store->get(), certificate.get()) != 1)
      return fail(errc::bad_input,
                  "failed to use a CA certificate: " + take_tls_error());
  return store;
}

} // namespace

result<trust_store> load_trust(const trust_source& source) {
  if (!source.pem.empty())
    return parse_trust_pem(source.pem);
  auto files = trust_files_of(source);
  auto version = file_version(files.bundle);
  for (auto& directory : files.directories)
    version += file_version(directory);
  auto& cache = process_trust();
  std::lock_guard guard(cache.mutex);
  std::pair key{source.ca_file, source.ca_path};
  auto found = cache.entries.find(key);
  if (found != cache.entries.end() && found->second.version == version)
    return found->second.store;
  auto store = parse_trust_files(files);
  cache.entries.erase(key);
  // A failure may pass, as a lack of descriptors does.
  if (store)
    cache.entries.emplace(key, loaded_trust{version, *store});
  return store;
}

void forget_trust() {
  auto& cache = process_trust();
  std::lock_guard guard(cache.mutex);
  cache.entries.clear();
}

} // namespace praetor::io
