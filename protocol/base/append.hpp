#pragma once

// Appends several pieces to a string in one step. Each `std::string::append` is
// a call of some fifty instructions, however short its text; here the string
// grows once, and literals are copied inline.

#include <charconv>
#include <concepts>
#include <cstddef>
#include <string>
#include <string_view>

namespace praetor {

/// The decimal digits of a number, as a piece.
class decimal_digits {
public:
  template <std::integral T>
  explicit decimal_digits(T value)
      : size_(static_cast<std::size_t>(
            std::to_chars(text_, text_ + sizeof text_, value).ptr - text_)) {}
  operator std::string_view() const { return {text_, size_}; }

private:
  char text_[24]; // 20 digits and a sign
  std::size_t size_;
};

/// No piece may lie in `out`.
template <class... Pieces>
[[gnu::always_inline]] inline void append_all(std::string& out,
                                              const Pieces&... pieces) {
  auto before = out.size();
  out.append((std::string_view(pieces).size() + ...), '\0');
  auto* to = out.data() + before;
  auto copy = [&](std::string_view one) __attribute__((always_inline)) {
    std::char_traits<char>::copy(to, one.data(), one.size());
    to += one.size();
  };
  (copy(pieces), ...);
}

} // namespace praetor
