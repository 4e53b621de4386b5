#include "actors/profile/symbols.hpp"

#include "protocol/base/ascii.hpp"

#include <backtrace.h>

#include <algorithm>
#include <cstdlib>
#include <cxxabi.h>
#include <fstream>
#include <mutex>
#include <sstream>

namespace praetor::actors {
namespace {

// Some names of templates have a hundred thousand characters.
constexpr std::size_t symbol_bytes_max = 4096;

void on_problem(void*, const char*, int) {
  // Then there is no name, and the address is all that is told.
}

backtrace_state* symbols() {
  static auto* read = backtrace_create_state(nullptr, 1, on_problem, nullptr);
  return read;
}

http::profile_line line_of(const char* symbol) {
  http::profile_line out;
  out.symbol = symbol;
  out.function = out.symbol;
  if (out.symbol.size() > symbol_bytes_max || !out.symbol.starts_with("_Z"))
    return out;
  int failed = 0;
  if (char* text = abi::__cxa_demangle(symbol, nullptr, nullptr, &failed)) {
    out.function = plain_function_name(text);
    std::free(text);
  }
  return out;
}

int on_line(void* data, std::uintptr_t, const char* file, int line,
            const char* function) {
  auto& into = *static_cast<http::profile_place*>(data);
  if (!function)
    return 0;
  into.lines.push_back(line_of(function));
  into.lines.back().file = file ? file : "";
  into.lines.back().line = line;
  return 0;
}

void on_symbol(void* data, std::uintptr_t, const char* name, std::uintptr_t,
               std::uintptr_t) {
  if (name)
    static_cast<http::profile_place*>(data)->lines.push_back(line_of(name));
}

} // namespace

http::profile_place place_at(std::uintptr_t address) {
  // Threads that need the symbols first would each read and keep a copy.
  static std::mutex mutex;
  const std::scoped_lock lock(mutex);
  http::profile_place out;
  out.address = address;
  auto* known = symbols();
  if (!known)
    return out;
  backtrace_pcinfo(known, address, on_line, on_problem, &out);
  if (out.lines.empty())
    backtrace_syminfo(known, address, on_symbol, on_problem, &out);
  return out;
}

// Lines such as "55d0-55f0 r-xp 00002000 08:01 1234   /usr/bin/praetor".
std::vector<http::profile_mapping> code_in_memory() {
  std::vector<http::profile_mapping> found;
  std::ifstream in("/proc/self/maps");
  std::string line;
  while (std::getline(in, line)) {
    http::profile_mapping one;
    std::istringstream words(line);
    std::string rights, device, inode;
    char dash = 0;
    words >> std::hex >> one.begin >> dash >> one.end >> rights >> one.offset >>
        device >> inode >> std::ws;
    std::getline(words, one.file);
    if (rights.size() > 2 && rights[2] == 'x')
      found.push_back(std::move(one));
  }
  return found;
}

namespace {

// Behind the bracket that opens at the beginning; the end if none closes it.
std::size_t bracket_size(std::string_view text) {
  constexpr std::string_view opening = "(<{[";
  constexpr std::string_view closing = ")>}]";
  int depth = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (opening.find(text[i]) != opening.npos)
      ++depth;
    bool is_arrow = text[i] == '>' && i > 0 && text[i - 1] == '-';
    if (closing.find(text[i]) != closing.npos && !is_arrow && --depth == 0)
      return i + 1;
  }
  return text.size();
}

bool is_in_word(char letter) {
  return is_letter(letter) || is_digit(letter) || letter == '_';
}

// Of "operator<" and its like, up to the parameters. 0: that is another name.
std::size_t operator_size(std::string_view text) {
  constexpr std::string_view word = "operator";
  if (!text.starts_with(word) || text.size() == word.size() ||
      is_in_word(text[word.size()]))
    return 0;
  auto call = word.size() + 2; // has brackets of its own
  return std::min(text.find('(', text[word.size()] == '(' ? call : 0),
                  text.size());
}

// Of what stands behind parameters, or says from where a function came.
std::size_t suffix_size(std::string_view text) {
  for (std::string_view one : {" const", " volatile", " &&", " &"})
    if (text.starts_with(one))
      return one.size();
  return text.starts_with(" [") ? 1 + bracket_size(text.substr(1)) : 0;
}

} // namespace

std::string plain_function_name(std::string_view text) {
  constexpr std::string_view nameless = "(anonymous namespace)";
  std::string out;
  while (!text.empty()) {
    std::size_t used = 1;
    bool is_new_word = out.empty() || !is_in_word(out.back());
    if (text.starts_with(nameless)) {
      used = nameless.size();
      out += nameless;
    } else if (auto size = is_new_word ? operator_size(text) : 0) {
      used = size;
      out += text.substr(0, size);
    } else if (text.starts_with("{lambda")) {
      used = bracket_size(text);
      out += "{lambda}";
    } else if (auto suffix = suffix_size(text)) {
      used = suffix;
    } else if (text[0] == '(' || text[0] == '<' || text[0] == '[') {
      used = bracket_size(text);
    } else if (text[0] == ' ') {
      out.clear(); // up to here it was the type of the result
    } else {
      out += text[0];
    }
    text.remove_prefix(used);
  }
  return out;
}

} // namespace praetor::actors
