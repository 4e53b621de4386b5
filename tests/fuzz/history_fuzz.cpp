// History files and the snapshots that refer to them. Checksums and compression
// would stop almost any random input, so the input is a list of edits to valid
// data. Its first byte selects what is edited.

#include "storage/disk/history/history_store.hpp"
#include "storage/disk/memory_disk.hpp"
#include "storage/state/codec.hpp"
#include "tests/support/state_world.hpp"

#include <zlib.h>

namespace history_fuzz {

using namespace praetor;
using namespace praetor::storage;

// Each edit has two bytes for the position and one for the new value.
std::string edited(std::string bytes, std::string_view edits) {
  for (byte_reader in(edits); in.left() >= 3;) {
    std::size_t position = in.u8();
    position = (position << 8 | in.u8()) % bytes.size();
    bytes[bytes.size() - 1 - position] = static_cast<char>(in.u8());
  }
  return bytes;
}

struct unchecked_bytes final : stored_bytes {
  explicit unchecked_bytes(std::string given) : bytes(std::move(given)) {}
  result<std::string> read() const override { return bytes; }
  error report_invalid() const override {
    return fail(errc::corrupt, "edited");
  }
  std::string reference() const override { return {}; }

  std::string bytes;
};

struct valid_history {
  memory_disk disk;
  history_store store{disk, "history", [](const error&) {}};
  state contents;
  std::vector<std::string> references;
  std::string stream;

  valid_history() {
    contents.journal.set_bounds(
        {.bytes = 60'000, .has_disk = true, .block_weight = 3000});
    prng random(1);
    for (modify_index at = 1; contents.journal.older().bytes() < 5000; ++at) {
      model::change_set changes;
      auto command = test::random_command(random, contents, at);
      if (at % 40 == 0)
        command = model::kv_operation{.key = "large",
                                      .value = std::string(400 + at, '\xf0')};
      apply(contents, at, command, changes,
            {1, std::make_shared<model::author>()});
    }
    references = store.prepare_snapshot({contents.applied}, contents.journal)
                     ->value_or(references);
    stream = state_encoder(contents, references).next();
  }

  const change_block& block(std::size_t number) const {
    const auto& log = contents.journal.recent();
    return log.block(number % log.block_count());
  }
};

void use_changes(const std::vector<sized_change>& changes) {
  for (const auto& item : changes)
    (void)(name_of(item.change).size() + bytes_of(item.change));
}

void try_stored_block(const change_block& valid, std::string_view edits) {
  auto bytes = edited(*valid.stored()->read(), edits);
  if (auto block = change_block::open(std::make_shared<unchecked_bytes>(bytes)))
    use_changes((*block)->decompress());
}

void try_compressed_changes(const change_block& valid, std::string_view edits) {
  append_log<sized_change> changes;
  for (const auto& item : valid.decompress())
    changes.append(item);
  auto original = model::archive::written(
      [&](auto& out) { block_contents(changes, changes.size()).write(out); });
  byte_reader fields(original);
  uLongf size = fields.varint();
  auto compressed = fields.view();
  std::string plain(size, '\0');
  auto code = uncompress(reinterpret_cast<Bytef*>(plain.data()), &size,
                         reinterpret_cast<const Bytef*>(compressed.data()),
                         compressed.size());
  PRAETOR_ASSERT(code == Z_OK);
  auto bytes = model::archive::written([&](model::archive::writer& out) {
    out.number(size);
    out.text(compress_state(edited(plain, edits)));
    out.out.raw(original.substr(original.size() - fields.left()));
  });
  model::archive::reader in{byte_reader(bytes)};
  use_changes(block_contents(in).decompress());
}

void try_pack(valid_history& valid, std::string_view edits) {
  extent_files files(valid.disk, "history", [](const error&) {});
  auto selection = *pack_selection::find(files, valid.references.at(0));
  selection.pack =
      std::make_shared<unchecked_bytes>(edited(*selection.pack->read(), edits));
  key_versions loaded;
  if (auto versions = selection.read())
    for (const auto& version : *versions)
      loaded.add(std::array{&version}, UINT64_MAX);
  loaded.check_invariants(UINT64_MAX);
}

void try_local_stream(valid_history& valid, std::string_view edits) {
  history_store store(valid.disk, "history", [](const error&) {});
  state_decoder decoder(kv_shards_default, &store);
  (void)decoder.feed(edited(valid.stream, edits));
  auto loaded = std::move(decoder).finish();
  PRAETOR_ASSERT(loaded || !edits.empty());
  if (loaded)
    loaded->journal.check_invariants();
}

} // namespace history_fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  using namespace history_fuzz;
  static valid_history valid;
  if (size < 2)
    return 0;
  std::string_view edits(reinterpret_cast<const char*>(data) + 2, size - 2);
  if (data[0] == 'b')
    try_stored_block(valid.block(data[1]), edits);
  else if (data[0] == 'p')
    try_pack(valid, edits);
  else if (data[0] == 's')
    try_local_stream(valid, edits);
  else
    try_compressed_changes(valid.block(data[1]), edits);
  return 0;
}
