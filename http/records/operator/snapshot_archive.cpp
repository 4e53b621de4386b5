#include "http/records/operator/snapshot_archive.hpp"

#include "http/deflater.hpp"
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

// Of `meta.json` and `SHA256SUMS`, which have a few hundred bytes.
constexpr std::size_t archive_text_bytes_max = std::size_t{1} << 20;
constexpr std::size_t gzip_head_bytes = 10;

} // namespace

class sha256_stream {
public:
  sha256_stream() {
    auto ok = EVP_DigestInit_ex(context_.get(), EVP_sha256(), nullptr);
    PRAETOR_ASSERT(ok == 1);
  }

  void update(std::string_view bytes) {
    EVP_DigestUpdate(context_.get(), bytes.data(), bytes.size());
  }

  std::string finish() {
    std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
    unsigned size = 0;
    auto ok = EVP_DigestFinal_ex(context_.get(), digest.data(), &size);
    PRAETOR_ASSERT(ok == 1 && size == 32);
    return to_hex({reinterpret_cast<const char*>(digest.data()), size});
  }

private:
  std::unique_ptr<EVP_MD_CTX, void (*)(EVP_MD_CTX*)> context_{EVP_MD_CTX_new(),
                                                              EVP_MD_CTX_free};
};

namespace {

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

} // namespace

class decompressor {
public:
  decompressor() { ready_ = inflateInit2(&stream_, 16 + MAX_WBITS) == Z_OK; }
  ~decompressor() {
    if (ready_)
      inflateEnd(&stream_);
  }
  decompressor(const decompressor&) = delete;
  decompressor& operator=(const decompressor&) = delete;

  // Ignores bytes after the end of the gzip stream.
  status feed(std::string_view bytes,
              const std::function<status(std::string_view)>& visit) {
    PRAETOR_ASSERT(ready_ && bytes.size() <= UINT32_MAX);
    stream_.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data()));
    stream_.avail_in = static_cast<uInt>(bytes.size());
    while (!has_ended_) {
      stream_.next_out = reinterpret_cast<Bytef*>(plain_.data());
      stream_.avail_out = static_cast<uInt>(plain_.size());
      auto code = inflate(&stream_, Z_NO_FLUSH);
      if (code == Z_BUF_ERROR)
        break;
      if (code != Z_OK && code != Z_STREAM_END)
        return bad_file("failed reading snapshot: the compressed data is "
                        "damaged");
      has_ended_ = code == Z_STREAM_END;
      if (auto ok = visit({plain_.data(), plain_.size() - stream_.avail_out});
          !ok)
        return ok;
    }
    return {};
  }

  bool has_ended() const { return has_ended_; }

private:
  z_stream stream_{};
  bool ready_ = false;
  bool has_ended_ = false;
  std::string plain_ = std::string(std::size_t{256} << 10, '\0');
};

namespace {

// What Go's reader says of a head that is none.
status check_gzip_head(std::string_view bytes) {
  auto bad = [](const char* why) {
    return fail(errc::bad_input,
                std::string("failed to decompress snapshot: ") + why);
  };
  if (bytes.empty())
    return bad("EOF");
  if (bytes.size() < gzip_head_bytes)
    return bad("unexpected EOF");
  if (!bytes.starts_with("\x1f\x8b\x08"))
    return bad("gzip: invalid header");
  return {};
}

// Every file has its sum, and every sum its file.
status check_sums(std::string_view sums,
                  const std::map<std::string, std::string>& hashes) {
  auto bad = [](const std::string& why) {
    return bad_file("failed checking integrity of snapshot: " + why);
  };
  auto missing = hashes;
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
                    json_syntax_error(text, 0, value.failure().text).text);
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
  sha256_stream hash;
  hash.update(bytes);
  return hash.finish();
}

struct archive_writer::streams {
  deflater gzip{deflater::format::gzip};
  sha256_stream state_hash;
  std::string meta;
  tar_attributes attributes;
  std::uint64_t state_size = 0;
  std::uint64_t written = 0;
};

archive_writer::archive_writer(const archive_facts& facts,
                               std::int64_t modified)
    : streams_(std::make_unique<streams>()) {
  auto& out = *streams_;
  out.meta = meta_json(facts);
  out.attributes = {.mode = 0600, .modified_unix_seconds = modified};
  out.state_size = facts.size;
  out.gzip.write(tar_header(meta_name, out.meta.size(), out.attributes) +
                 out.meta + tar_padding(out.meta.size()) +
                 tar_header(state_name, facts.size, out.attributes));
}

archive_writer::~archive_writer() = default;

void archive_writer::write(std::string_view state) {
  streams_->written += state.size();
  streams_->state_hash.update(state);
  streams_->gzip.write(state);
}

void archive_writer::finish() {
  auto& out = *streams_;
  PRAETOR_ASSERT(out.written == out.state_size);
  auto sums = sha256(out.meta) + "  " + meta_name + "\n" +
              out.state_hash.finish() + "  " + state_name + "\n";
  const tar_entry last[] = {{sums_name, sums}};
  out.gzip.write(tar_padding(out.state_size) + write_tar(last, out.attributes));
  out.gzip.finish();
}

std::size_t archive_writer::output_size() const {
  return streams_->gzip.output_size();
}

std::string archive_writer::take_output() {
  return streams_->gzip.take_output();
}

std::string write_archive(archive_facts facts, std::string_view state,
                          std::int64_t modified) {
  facts.size = state.size();
  archive_writer writer(facts, modified);
  writer.write(state);
  writer.finish();
  return writer.take_output();
}

class archive_reader::parser {
public:
  explicit parser(state_visitor visit) : visit_(std::move(visit)) {}

  status feed(std::string_view bytes) {
    head_ += bytes.substr(0, gzip_head_bytes - head_.size());
    if (outcome_)
      outcome_ = gzip_.feed(
          bytes, [this](std::string_view plain) { return untar(plain); });
    if (head_.size() < gzip_head_bytes)
      return {};
    auto head = check_gzip_head(head_);
    return head ? outcome_ : head;
  }

  result<archive_facts> finish() {
    if (auto ok = check_gzip_head(head_); !ok)
      return ok.failure();
    if (!outcome_)
      return outcome_.failure();
    if (!gzip_.has_ended() || !tar_.finish())
      return bad_file("failed reading snapshot: unexpected EOF");
    if (auto ok = check_sums(sums_, {{meta_name, sha256(meta_)},
                                     {state_name, state_hash_.finish()}});
        !ok)
      return ok.failure();
    auto facts = read_meta(meta_);
    if (facts && !visited_)
      return visited_.failure();
    return facts;
  }

private:
  status untar(std::string_view plain) {
    status taken;
    auto parsed = tar_.feed(plain, [&](const tar_chunk& chunk) {
      if (taken)
        taken = chunk.name == state_name ? take_state(chunk) : take_text(chunk);
    });
    if (taken && !parsed)
      return bad_file("failed reading snapshot: " + parsed.failure().text);
    return taken;
  }

  status take_text(const tar_chunk& chunk) {
    std::string name(chunk.name);
    if (name != meta_name && name != sums_name)
      return bad_file("unexpected file \"" + name + "\" in snapshot");
    if (chunk.file_size > archive_text_bytes_max)
      return bad_file(name + " exceeds the limit of " +
                      std::to_string(archive_text_bytes_max) + " bytes");
    auto& text = name == meta_name ? meta_ : sums_;
    text.resize(chunk.offset);
    text += chunk.bytes;
    return {};
  }

  status take_state(const tar_chunk& chunk) {
    if (chunk.offset == 0) {
      if (std::exchange(has_state_, true))
        return bad_file("the snapshot contains state.bin twice");
      if (auto facts = read_meta(meta_))
        facts_ = *std::move(facts);
      // Consul's state begins with a MessagePack map, and ours with the size of
      // a record that has less than 128 bytes.
      is_native_ = facts_ ? !facts_->producer.empty() : chunk.bytes < "\x80";
    }
    state_hash_.update(chunk.bytes);
    if (visit_ && visited_)
      visited_ = visit_({chunk.bytes, chunk.file_size, is_native_,
                         facts_ ? &*facts_ : nullptr});
    return {};
  }

  state_visitor visit_;
  status visited_;
  status outcome_;
  std::string head_;
  decompressor gzip_;
  tar_reader tar_;
  std::string meta_;
  std::string sums_;
  sha256_stream state_hash_;
  std::optional<archive_facts> facts_;
  bool has_state_ = false;
  bool is_native_ = false;
};

archive_reader::archive_reader(state_visitor visit)
    : parser_(std::make_unique<parser>(std::move(visit))) {}

archive_reader::~archive_reader() = default;

status archive_reader::feed(std::string_view bytes) {
  return parser_->feed(bytes);
}

result<archive_facts> archive_reader::finish() {
  return parser_->finish();
}

} // namespace praetor::http
