#pragma once

// The encoded answers of the keys that one loop is asked for most. They have a
// small table of their own: in the response cache, clients that walk over many
// keys would push out answers that cost a thousand times more to make.

#include "http/rendered.hpp"

#include <array>

namespace praetor::actors {

class hot_keys {
public:
  /// Together these bound the table to 8 MiB.
  static constexpr std::size_t slots = 256;
  static constexpr std::size_t answer_bytes_max = 32 * 1024;

  /// The answer to that question at that version, from `make` unless it is
  /// kept. It is kept when it is asked for the second time.
  template <class Make>
  http::rendered_ptr answer(const std::string& question, modify_index version,
                            Make&& make) {
    auto hash = std::hash<std::string_view>()(question);
    auto& one = table_[hash % slots];
    if (one.answer && one.version == version && one.question == question)
      return one.answer;
    http::rendered_ptr made = make();
    bool is_again =
        std::exchange(one.missed, hash ^ version) == (hash ^ version);
    auto size = question.size() + (made->body ? made->body->capacity() : 0);
    if (is_again && size <= answer_bytes_max)
      one = {0, version, question, made};
    return made;
  }

private:
  struct slot {
    std::size_t missed = 0; // a hash of the last question that was not here
    modify_index version = 0;
    std::string question;
    http::rendered_ptr answer;
  };

  std::array<slot, slots> table_;
};

} // namespace praetor::actors
