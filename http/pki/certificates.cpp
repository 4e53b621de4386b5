#include "http/pki/certificates.hpp"

#include "http/file.hpp"
#include "protocol/health/wording.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <ctime>
#include <dirent.h>
#include <sys/stat.h>

namespace praetor::http {
namespace {

/// How deep folders of certificates may be nested: nobody has more.
constexpr int folder_depth_max = 16;

/// One block between BEGIN and END in a PEM text.
struct pem_block {
  std::string type;
  std::string header; // only old encrypted keys have one
  std::string bytes;
};

std::vector<pem_block> split_pem(const std::string& text) {
  std::vector<pem_block> found;
  std::unique_ptr<BIO, decltype(&BIO_free)> in(
      BIO_new_mem_buf(text.data(), static_cast<int>(text.size())), &BIO_free);
  char* name = nullptr;
  char* header = nullptr;
  unsigned char* bytes = nullptr;
  long size = 0;
  while (in && PEM_read_bio(in.get(), &name, &header, &bytes, &size) == 1) {
    found.push_back({name, header,
                     std::string(reinterpret_cast<char*>(bytes),
                                 static_cast<std::size_t>(size))});
    OPENSSL_free(name);
    OPENSSL_free(header);
    OPENSSL_cleanse(bytes, static_cast<std::size_t>(size));
    OPENSSL_free(bytes);
  }
  ERR_clear_error(); // OpenSSL reports the end of the text as an error
  return found;
}

certificate_ptr parse_certificate(const pem_block& from) {
  auto* at = reinterpret_cast<const unsigned char*>(from.bytes.data());
  certificate_ptr made(
      d2i_X509(nullptr, &at, static_cast<long>(from.bytes.size())));
  ERR_clear_error();
  return made;
}

private_key_ptr parse_key(const pem_block& from) {
  auto* at = reinterpret_cast<const unsigned char*>(from.bytes.data());
  private_key_ptr made(
      d2i_AutoPrivateKey(nullptr, &at, static_cast<long>(from.bytes.size())));
  ERR_clear_error();
  return made;
}

bool is_key(const pem_block& block) {
  return block.type == "PRIVATE KEY" || block.type.ends_with(" PRIVATE KEY");
}

std::string list_types(const std::vector<std::string>& types) {
  std::string out;
  for (auto& one : types)
    out += (out.empty() ? "[" : " ") + one;
  return out + "]";
}

error no_certificate(const std::vector<std::string>& skipped) {
  if (skipped.empty())
    return bad_input("tls: failed to find any PEM data in certificate input");
  if (skipped.size() == 1 && skipped[0].ends_with("PRIVATE KEY"))
    return bad_input(
        "tls: failed to find certificate PEM data in certificate "
        "input, but did find a private key; PEM inputs may have been "
        "switched");
  return bad_input(
      "tls: failed to find \"CERTIFICATE\" PEM block in certificate "
      "input after skipping PEM blocks of the following types: " +
      list_types(skipped));
}

error no_key(const std::vector<std::string>& skipped) {
  if (skipped.empty())
    return bad_input("tls: failed to find any PEM data in key input");
  if (skipped.size() == 1 && skipped[0] == "CERTIFICATE")
    return bad_input(
        "tls: found a certificate rather than a key in the PEM for the "
        "private key");
  return bad_input(
      "tls: failed to find PEM block with type ending in \"PRIVATE "
      "KEY\" in key input after skipping PEM blocks of the following "
      "types: " +
      list_types(skipped));
}

status read_chain(const std::string& text, key_pair& into) {
  std::vector<std::string> skipped;
  for (auto& block : split_pem(text)) {
    if (block.type != "CERTIFICATE") {
      skipped.push_back(block.type);
      continue;
    }
    auto one = parse_certificate(block);
    if (!one)
      return bad_input("asn1: structure error: a certificate cannot be parsed");
    into.chain.push_back(std::move(one));
  }
  if (into.chain.empty())
    return no_certificate(skipped);
  return {};
}

status check_pair(const key_pair& pair) {
  auto* shown = X509_get0_pubkey(pair.chain[0].get());
  if (!shown)
    return bad_input("tls: unknown public key algorithm");
  if (EVP_PKEY_get_base_id(shown) != EVP_PKEY_get_base_id(pair.key.get()))
    return bad_input("tls: private key type does not match public key type");
  if (EVP_PKEY_eq(shown, pair.key.get()) != 1)
    return bad_input("tls: private key does not match public key");
  return {};
}

status list_files(const std::string& folder, int depth,
                  std::vector<std::string>& found) {
  struct stat about {};
  if (::lstat(folder.c_str(), &about) != 0)
    return bad_input("lstat " + folder + ": " +
                     health::system_error_text(errno));
  if (!S_ISDIR(about.st_mode)) {
    found.push_back(folder);
    return {};
  }
  if (depth > folder_depth_max)
    return bad_input("open " + folder + ": more than " +
                     std::to_string(folder_depth_max) +
                     " levels of subdirectories");
  std::unique_ptr<DIR, int (*)(DIR*)> open(::opendir(folder.c_str()),
                                           &::closedir);
  if (!open)
    return bad_input("open " + folder + ": " +
                     health::system_error_text(errno));
  std::vector<std::string> names;
  while (auto* entry = ::readdir(open.get()))
    if (std::string name = entry->d_name; name != "." && name != "..")
      names.push_back(std::move(name));
  open.reset();
  std::sort(names.begin(), names.end());
  for (auto& name : names)
    if (auto ok = list_files(folder + "/" + name, depth + 1, found); !ok)
      return ok;
  return {};
}

} // namespace

result<key_pair> parse_key_pair(const std::string& certificates,
                                const std::string& key) {
  key_pair made;
  if (auto ok = read_chain(certificates, made); !ok)
    return ok.failure();
  std::vector<std::string> skipped;
  auto blocks = split_pem(key);
  auto found = std::find_if(blocks.begin(), blocks.end(), is_key);
  for (auto at = blocks.begin(); at != found; ++at)
    skipped.push_back(at->type);
  if (found == blocks.end())
    return no_key(skipped);
  made.key = parse_key(*found);
  for (auto& block : blocks)
    OPENSSL_cleanse(block.bytes.data(), block.bytes.size());
  if (!made.key)
    return bad_input("tls: failed to parse private key");
  if (auto ok = check_pair(made); !ok)
    return ok.failure();
  return made;
}

result<key_pair> read_key_pair(const std::string& certificate_file,
                               const std::string& key_file) {
  auto certificates = read_file(certificate_file);
  if (!certificates)
    return certificates.failure();
  auto key = read_file(key_file);
  if (!key)
    return key.failure();
  auto made = parse_key_pair(*certificates, *key);
  OPENSSL_cleanse(key->data(), key->size());
  return made;
}

std::vector<certificate_ptr> parse_certificates(const std::string& text) {
  std::vector<certificate_ptr> found;
  for (auto& block : split_pem(text)) {
    if (block.type != "CERTIFICATE" || !block.header.empty())
      continue;
    if (auto one = parse_certificate(block))
      found.push_back(std::move(one));
  }
  return found;
}

validity validity_of(const X509& certificate) {
  auto seconds = [](const ASN1_TIME* time) -> std::int64_t {
    std::tm parts{};
    return ASN1_TIME_to_tm(time, &parts) == 1 ? ::timegm(&parts) : 0;
  };
  return {seconds(X509_get0_notBefore(&certificate)),
          seconds(X509_get0_notAfter(&certificate))};
}

bool has_subject_name(X509& certificate, int kind,
                      const std::function<bool(std::string_view)>& wanted) {
  PRAETOR_ASSERT(kind == GEN_DNS || kind == GEN_URI);
  std::unique_ptr<GENERAL_NAMES, decltype(&GENERAL_NAMES_free)> names(
      static_cast<GENERAL_NAMES*>(X509_get_ext_d2i(
          &certificate, NID_subject_alt_name, nullptr, nullptr)),
      &GENERAL_NAMES_free);
  for (int i = 0; names && i < sk_GENERAL_NAME_num(names.get()); ++i) {
    auto* one = sk_GENERAL_NAME_value(names.get(), i);
    if (one->type != kind)
      continue;
    auto* text = ASN1_STRING_get0_data(one->d.ia5);
    auto size = ASN1_STRING_length(one->d.ia5);
    if (wanted({reinterpret_cast<const char*>(text),
                static_cast<std::size_t>(size)}))
      return true;
  }
  return false;
}

result<std::vector<std::string>> list_files(const std::string& folder) {
  std::vector<std::string> found;
  if (auto ok = list_files(folder, 0, found); !ok)
    return ok.failure();
  return found;
}

} // namespace praetor::http
