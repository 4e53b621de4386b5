#pragma once

// The journal in the stream of a state (FORMATS.md). A record that the state or
// an earlier change has, too, is written once and shared again after reading.

#include "protocol/model/archive.hpp"
#include "storage/state/restore/repairs.hpp"
#include "storage/state/store.hpp"

#include <deque>

namespace praetor::storage {

enum class journal_part : std::uint8_t;

/// References to the older versions of keys in history files. A stream that has
/// them also refers to its blocks of changes, which must all be stored.
using version_references = std::optional<std::vector<std::string>>;

/// Resolves the references of a stream to history files. `errc::corrupt` means
/// that the data is lost; the decoder then continues without it.
class history_source {
public:
  virtual ~history_source() = default;

  virtual result<block_ptr> load_block(std::string_view reference) = 0;
  virtual result<std::vector<model::change>>
  load_versions(std::string_view reference) = 0;
};

class journal_encoder {
public:
  /// A copy of the journal must outlive the encoder.
  journal_encoder(const journal& what, version_references references);

  bool refers_to_files() const { return references_.has_value(); }
  /// True if the stream is incomplete, because a block was unreadable.
  bool failed() const { return failed_; }

  /// `from` is the state of the journal.
  bool has_next(const state& from) const;
  void write_next(model::archive::writer& out, const state& from);

private:
  void write(model::archive::writer& out, const model::change& one,
             const state& from, journal_part part);
  void write_record(model::archive::writer& out, model::change_kind kind,
                    const void* record, const state& from, bool may_recur);
  void write_older(model::archive::writer& out, const state& from);
  void write_recent(model::archive::writer& out, const state& from);

  version_references references_; // that remain to be written
  bool failed_ = false;
  bool has_begun_ = false;
  std::optional<std::string> older_key_; // the key in progress, or the next
  std::size_t position_ = 0;             // of the next recent change
  // What remains to be written, with the next change last.
  std::vector<model::change> older_;
  std::vector<sized_change> recent_;
  std::vector<const model::change*> outputs_;

  // Decompressed records have new addresses, so they are recognized by their
  // kind, their modify index and a hash of their encoding.
  using record_identity =
      std::tuple<modify_index, std::size_t, model::change_kind>;
  /// The numbers of the written records that a later change may replace.
  std::map<record_identity, std::uint64_t> replaceable_;
  std::uint64_t record_count_ = 0;
  std::string encoded_; // of the record in progress
  std::map<model::author, std::uint64_t> authors_;
};

class journal_decoder {
public:
  /// Without a source, references to history files are invalid.
  journal_decoder(history_source* source,
                  std::shared_ptr<const state_repairer> repairer)
      : source_(source), repairer_(std::move(repairer)) {}

  bool has_source() const { return source_ != nullptr; }
  /// Drops the changes that precede a lost block.
  status finish(state& into) const;
  /// Reads one record into the journal of the state, which has all else
  /// already.
  status take(state& into, std::string_view body);

private:
  status take_part(state& into, std::string_view body);
  status take_block(state& into, model::archive::reader& in);
  status take_versions(journal& into, std::string_view reference);
  std::shared_ptr<const void> take_record(const state& from,
                                          model::archive::reader& in,
                                          model::change_kind kind);
  status take_records(state& into, model::archive::reader& in,
                      model::change one, journal_part part);

  // Holding every decoded record would take the memory that compression saves.
  // A record is released once a change has replaced it, and is read from the
  // journal if the stream refers to it again.
  struct numbered_record {
    std::shared_ptr<const void> record;
    std::optional<std::uint32_t> replaced_at; // a position in `recent()`
    model::change_kind kind = model::change_kind::key;
  };
  history_source* source_;
  std::shared_ptr<const state_repairer> repairer_;
  modify_index last_change_ = 0; // except for output-only updates
  modify_index lost_through_ = 0;
  std::deque<numbered_record> records_;
  std::size_t last_number_ = 0; // of the record that was read last
  std::vector<model::author_ptr> authors_;
};

} // namespace praetor::storage
