#pragma once

// Converts between a state and a snapshot archive, in praetor's format or in
// Consul's. Neither direction holds a large archive in memory.

#include "http/records/operator/snapshot_archive.hpp"
#include "http/rendered.hpp"
#include "storage/consul/state.hpp"
#include "storage/state/codec.hpp"

#include <string>
#include <string_view>

namespace praetor::actors {

enum class archive_format : std::uint8_t { praetor, consul };

class archive_encoder {
public:
  /// Encodes the state, because an archive begins with its size. `now_ms` is
  /// the time in milliseconds since 1970, for the archive's ID.
  archive_encoder(const storage::state& contents, std::uint64_t in_term,
                  std::int64_t now_ms,
                  archive_format format = archive_format::praetor);

  const http::archive_facts& facts() const { return facts_; }
  /// The records that the format cannot represent.
  const std::string& left_out() const { return left_out_; }
  /// The next bytes, about `http::transfer_chunk_bytes`; none at the end.
  std::string next();
  bool is_complete() const { return !writer_; }

private:
  std::function<std::string()> begin_stream(archive_format format);

  storage::state contents_;
  http::archive_facts facts_;
  std::string left_out_;
  std::function<std::string()> next_state_chunk_;
  std::unique_ptr<http::archive_writer> writer_;
};

struct opened_archive {
  http::archive_facts facts;
  storage::state state;
  std::string left_out; // records of the archive that praetor does not support
  /// The records of Consul that praetor skips, changes or cannot honor.
  std::vector<std::string> findings;
};

/// Logs the findings, and adds as many as fit to a header of the response.
http::rendered_ptr with_findings(const http::rendered& response,
                                 const std::vector<std::string>& findings);

class archive_decoder {
public:
  /// Fails early if the state cannot fit into this process's memory.
  status feed(std::string_view bytes);
  result<opened_archive> finish();

private:
  status decode(const http::state_chunk& chunk);

  storage::state_decoder native_;
  storage::consul_state_decoder consul_;
  bool is_native_ = false;
  std::optional<status> memory_check_;
  http::archive_reader reader_{
      [this](const http::state_chunk& chunk) { return decode(chunk); }};
};

} // namespace praetor::actors
