#include "http/records/operator/backup_cipher.hpp"

#include "http/file.hpp"
#include "http/json/base64.hpp"
#include "http/json/text_file.hpp"
#include "http/records/operator/snapshot_archive.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/strings.hpp"

#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>

#include <array>
#include <utility>

namespace praetor::http {
namespace {

constexpr std::string_view backup_magic = "PRAETOR-BACKUP-1";
constexpr std::size_t backup_key_bytes = 32; // also of the salt and the check
constexpr std::size_t backup_head_bytes =
    backup_magic.size() + 2 * backup_key_bytes;
constexpr int backup_tag_bytes = 16;

unsigned char* cipher_bytes(std::string& text) {
  return reinterpret_cast<unsigned char*>(text.data());
}

// Empty after a failure of OpenSSL.
std::string derive_backup_key(const std::string& key, std::string context) {
  std::string derived(backup_key_bytes, '\0');
  if (HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()),
           cipher_bytes(context), context.size(), cipher_bytes(derived),
           nullptr) == nullptr)
    derived.clear();
  return derived;
}

// Transforms `frame` in place. It ends with the tag, or with space for it.
bool apply_backup_cipher(bool encrypts, std::string key, std::uint32_t number,
                         std::string& frame) {
  if (key.empty() || frame.size() < std::size_t{backup_tag_bytes})
    return false;
  std::array<unsigned char, 12> nonce{};
  for (std::size_t i = 0; i < sizeof number; ++i)
    nonce.at(i) = static_cast<unsigned char>(number >> (8 * i));
  const std::unique_ptr<EVP_CIPHER_CTX, void (*)(EVP_CIPHER_CTX*)> owner(
      EVP_CIPHER_CTX_new(), EVP_CIPHER_CTX_free);
  auto* cipher = owner.get();
  auto* data = cipher_bytes(frame);
  const int size = static_cast<int>(frame.size()) - backup_tag_bytes;
  auto move_tag = [&](int direction) {
    return EVP_CIPHER_CTX_ctrl(cipher, direction, backup_tag_bytes,
                               data + size) == 1;
  };
  int written = 0;
  return cipher != nullptr &&
         EVP_CipherInit_ex(cipher, EVP_aes_256_gcm(), nullptr,
                           cipher_bytes(key), nonce.data(),
                           encrypts ? 1 : 0) == 1 &&
         EVP_CipherUpdate(cipher, data, &written, data, size) == 1 &&
         (encrypts || move_tag(EVP_CTRL_GCM_SET_TAG)) &&
         EVP_CipherFinal_ex(cipher, data + size, &written) == 1 &&
         (!encrypts || move_tag(EVP_CTRL_GCM_GET_TAG));
}

} // namespace

result<backup_keys> read_backup_keys(const std::string& path) {
  backup_keys keys;
  if (path.empty())
    return keys;
  auto bytes = read_file(path);
  auto text = bytes ? decode_text(*bytes) : bytes;
  if (!text)
    return bad_input("failed to read the encryption key: " +
                     text.failure().text);
  auto invalid =
      bad_input(path + " must contain base64 keys of 32 bytes, one "
                       "on each line; create one with: praetor keygen");
  for (const auto& line : split_on(*text, '\n')) {
    if (trimmed(line).empty())
      continue;
    auto key = decode_base64(trimmed(line));
    if (!key || key->size() != backup_key_bytes)
      return invalid;
    keys.push_back(*key);
  }
  if (keys.empty())
    return invalid;
  return keys;
}

std::string backup_key_fingerprint(const std::string& key) {
  constexpr std::size_t digits = 12;
  return sha256(key).substr(0, digits);
}

result<chunk_source> encrypt_backup(const std::string& key,
                                    chunk_source plain) {
  std::string salt(backup_key_bytes, '\0');
  if (RAND_bytes(cipher_bytes(salt), static_cast<int>(salt.size())) != 1)
    return fail(errc::io, "failed to generate random bytes");
  auto head =
      std::string(backup_magic) + salt + derive_backup_key(key, "check" + salt);
  return chunk_source([head, file_key = derive_backup_key(key, "key" + salt),
                       next = in_parts_of(backup_part_bytes, std::move(plain)),
                       number = std::uint32_t{0},
                       has_ended = false]() mutable -> result<std::string> {
    auto frame = next();
    if (!frame || has_ended)
      return frame;
    has_ended = frame->size() < backup_part_bytes;
    frame->append(backup_tag_bytes, '\0');
    if (!apply_backup_cipher(true, file_key, number++, *frame))
      return fail(errc::io, "failed to encrypt the backup");
    return std::exchange(head, {}) + *frame;
  });
}

result<backup_reader> backup_reader::open(range_source read,
                                          const backup_keys& keys) {
  auto head = read(0, backup_head_bytes);
  if (!head)
    return head.failure();
  backup_reader reader;
  reader.read_ = std::move(read);
  reader.head_ = *head;
  if (!head->starts_with(backup_magic))
    return reader;
  if (head->size() < backup_head_bytes)
    return fail(errc::corrupt, "the encrypted backup is truncated");
  auto salt = head->substr(backup_magic.size(), backup_key_bytes);
  auto check = head->substr(backup_magic.size() + backup_key_bytes);
  for (const auto& key : keys)
    if (derive_backup_key(key, "check" + salt) == check)
      reader.file_key_ = derive_backup_key(key, "key" + salt);
  if (reader.is_encrypted())
    return reader;
  return bad_input(keys.empty()
                       ? "the backup is encrypted: a file or URL needs "
                         "-encryption-key-file, and a server needs "
                         "snapshot.encryption_key_file"
                       : "the backup is encrypted with a key that is not in "
                         "the key file");
}

result<std::string> backup_reader::part(std::uint32_t number) const {
  if (!is_encrypted() && number > 0)
    return read_(number * std::uint64_t{backup_part_bytes}, backup_part_bytes);
  if (!is_encrypted()) {
    auto rest = read_(head_.size(), backup_part_bytes - head_.size());
    return rest ? head_ + *rest : rest;
  }
  constexpr std::uint64_t frame_bytes = backup_part_bytes + backup_tag_bytes;
  auto frame = read_(backup_head_bytes + number * frame_bytes, frame_bytes);
  if (!frame)
    return frame;
  if (!apply_backup_cipher(false, file_key_, number, *frame))
    return fail(errc::corrupt, "the encrypted backup is damaged or truncated");
  frame->resize(frame->size() - backup_tag_bytes);
  return frame;
}

} // namespace praetor::http
