#pragma once

// The journal in the stream of a state (FORMATS.md). A record that the state or
// an earlier change has, too, is written once and shared again after reading.

#include "protocol/model/archive.hpp"
#include "storage/state/address_numbers.hpp"
#include "storage/state/store.hpp"

namespace praetor::storage {

class journal_encoder {
public:
  /// A copy of the journal must outlive the encoder.
  explicit journal_encoder(const journal& what);

  /// `from` is the state of the journal.
  bool has_next(const state& from) const;
  void write_next(model::archive::writer& out, const state& from);

private:
  void write(model::archive::writer& out, const model::change& one,
             const state& from, bool is_older);
  void write_record(model::archive::writer& out, model::change_kind kind,
                    const std::shared_ptr<const void>& record,
                    const state& from);

  bool has_begun_ = false;
  std::vector<const model::change*> older_; // by index
  std::size_t at_ = 0;                      // in `older_`, then in the journal
  // The numbers of what was written.
  address_numbers records_{0};
  std::map<model::author, std::uint64_t> authors_;
};

class journal_decoder {
public:
  /// Reads one record into the journal of the state, which has all else
  /// already.
  status take(state& into, std::string_view body);

private:
  std::shared_ptr<const void> take_record(const state& from,
                                          model::archive::reader& in,
                                          model::change_kind kind);
  status take_records(state& into, model::archive::reader& in,
                      model::change one, bool is_older);

  std::vector<std::shared_ptr<const void>> records_;
  std::vector<model::change_kind> kinds_; // of these
  std::vector<model::author_ptr> authors_;
};

} // namespace praetor::storage
