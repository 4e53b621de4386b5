#include "http/records/snapshot_archive.hpp"

#include "http/gzip.hpp"
#include "http/json/read.hpp"
#include "http/tar.hpp"
#include "protocol/base/uuid.hpp"

#include <openssl/evp.h>
#include <zlib.h>

#include <array>
#include <map>

namespace praetor::http {
namespace {

constexpr const char* meta_name = "meta.json";
constexpr const char* state_name = "state.bin";
constexpr const char* sums_name = "SHA256SUMS";

// -- writing ---------------------------------------------------------------

std::string meta_json(const archive_facts& facts) {
  std::string out;
  json_writer json(out);
  json.begin_object();
  json.field("Version", facts.version);
  json.field("ID", facts.id);
  json.field("Index", facts.index);
  json.field("Term", facts.term);
  json.field("Size", facts.size);
  json.field("Producer", facts.producer);
  json.end_object();
  return out + "\n";
}

// -- reading ---------------------------------------------------------------

error bad_file(const std::string& why) {
  return fail(errc::bad_input, "failed to read snapshot file: " + why);
}

class decompressor {
public:
  decompressor() { ready_ = inflateInit2(&stream_, 16 + MAX_WBITS) == Z_OK; }
  ~decompressor() {
    if (ready_)
      inflateEnd(&stream_);
  }
  decompressor(const decompressor&) = delete;
  decompressor& operator=(const decompressor&) = delete;

  result<std::string> run(std::string_view bytes) {
    PRAETOR_ASSERT(ready_);
    std::string out;
    std::string piece(std::size_t{256} << 10, '\0');
    stream_.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data()));
    stream_.avail_in = static_cast<uInt>(bytes.size());
    for (int code = Z_OK; code != Z_STREAM_END;) {
      stream_.next_out = reinterpret_cast<Bytef*>(piece.data());
      stream_.avail_out = static_cast<uInt>(piece.size());
      code = inflate(&stream_, Z_NO_FLUSH);
      if (code == Z_BUF_ERROR)
        return bad_file("failed reading snapshot: unexpected EOF");
      if (code != Z_OK && code != Z_STREAM_END)
        return bad_file("failed reading snapshot: the compressed data is "
                        "damaged");
      out.append(piece, 0, piece.size() - stream_.avail_out);
      if (out.size() > archive_plain_bytes_max)
        return fail(errc::too_large,
                    "failed to decompress snapshot: the uncompressed size "
                    "exceeds the limit of " +
                        std::to_string(archive_plain_bytes_max) + " bytes");
    }
    return out;
  }

private:
  z_stream stream_{};
  bool ready_ = false;
};

// What Go's reader says of a head that is none.
status check_gzip_head(std::string_view bytes) {
  constexpr std::size_t head_bytes = 10;
  auto bad = [](const char* why) {
    return fail(errc::bad_input,
                std::string("failed to decompress snapshot: ") + why);
  };
  if (bytes.empty())
    return bad("EOF");
  if (bytes.size() < head_bytes)
    return bad("unexpected EOF");
  if (!bytes.starts_with("\x1f\x8b\x08"))
    return bad("gzip: invalid header");
  return {};
}

using archive_files = std::map<std::string, std::string_view, std::less<>>;

result<archive_files> untar(std::string_view tar) {
  archive_files files;
  for (tar_reader reader(tar);;) {
    auto next = reader.next();
    if (!next)
      return bad_file("failed reading snapshot: " + next.failure().text);
    const auto& entry = *next;
    if (!entry)
      return files;
    std::string name(entry->name);
    if (name != meta_name && name != state_name && name != sums_name)
      return bad_file("unexpected file \"" + name + "\" in snapshot");
    files[name] = entry->content;
  }
}

// Every file has its sum, and every sum its file.
status check_sums(const archive_files& files) {
  auto bad = [](const std::string& why) {
    return bad_file("failed checking integrity of snapshot: " + why);
  };
  std::map<std::string, std::string> missing;
  for (auto* name : {meta_name, state_name}) {
    auto found = files.find(name);
    missing[name] = sha256(found == files.end() ? "" : found->second);
  }
  auto hashes = missing;
  auto found = files.find(sums_name);
  auto sums = found == files.end() ? std::string_view() : found->second;
  while (!sums.empty()) {
    auto line = sums.substr(0, sums.find('\n'));
    sums.remove_prefix(std::min(sums.size(), line.size() + 1));
    auto gap = line.find("  ");
    if (gap == line.npos)
      return bad("unexpected EOF");
    std::string name(line.substr(gap + 2));
    auto expected = hashes.find(name);
    if (expected == hashes.end())
      return bad("list missing hash for \"" + name + "\"");
    if (expected->second != line.substr(0, gap))
      return bad("hash check failed for \"" + name + "\"");
    missing.erase(name);
  }
  if (!missing.empty())
    return bad("file missing for \"" + missing.begin()->first + "\"");
  return {};
}

result<archive_facts> read_meta(std::string_view text) {
  auto value = parse_json(text);
  if (!value)
    return bad_file("failed to decode snapshot metadata: " +
                    value.failure().text);
  archive_facts out;
  decode_errors errors;
  read_object(*value, {"SnapshotMeta", {}}, errors, unknown::ignored,
              [&](json_field& f) {
                return f.string("ID", out.id) ||
                       f.integer("Version", out.version) ||
                       f.integer("Index", out.index) ||
                       f.integer("Term", out.term) ||
                       f.integer("Size", out.size) ||
                       f.string("Producer", out.producer);
              });
  if (errors.failed())
    return bad_file("failed to decode snapshot metadata: " + errors.text());
  return out;
}

} // namespace

std::string sha256(std::string_view bytes) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  unsigned size = 0;
  auto ok = EVP_Digest(bytes.data(), bytes.size(), digest.data(), &size,
                       EVP_sha256(), nullptr);
  PRAETOR_ASSERT(ok == 1 && size == 32);
  return to_hex({reinterpret_cast<const char*>(digest.data()), size});
}

std::string write_archive(archive_facts facts, std::string_view state,
                          std::int64_t modified) {
  facts.size = state.size();
  auto meta = meta_json(facts);
  auto sums = sha256(meta) + "  " + meta_name + "\n" + sha256(state) + "  " +
              state_name + "\n";
  const tar_entry entries[] = {
      {meta_name, meta}, {state_name, state}, {sums_name, sums}};
  return gzip(
      write_tar(entries, {.mode = 0600, .modified_unix_seconds = modified}));
}

result<state_archive> read_archive(std::string_view bytes) {
  if (auto ok = check_gzip_head(bytes); !ok)
    return ok.failure();
  auto tar = decompressor().run(bytes);
  if (!tar)
    return tar.failure();
  auto files = untar(*tar);
  if (!files)
    return files.failure();
  if (auto ok = check_sums(*files); !ok)
    return ok.failure();
  auto facts = read_meta((*files)[meta_name]);
  if (!facts)
    return facts.failure();
  return state_archive{*std::move(facts), std::string((*files)[state_name])};
}

} // namespace praetor::http
