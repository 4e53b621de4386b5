#include "http/cli/completion.hpp"

#include "http/cli/commands.hpp"

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <iterator>
#include <ostream>
#include <sstream>

namespace praetor::http::cli {
namespace {

namespace files = std::filesystem;

std::vector<std::string> split(std::string_view line) {
  std::istringstream in{std::string(line)};
  return {std::istream_iterator<std::string>(in), {}};
}

/// The flags of a command, as its own help lists them.
std::vector<std::string> flags_of(const std::string& path,
                                  const product& self) {
  auto words = split(path);
  words.emplace_back("-h");
  std::istringstream in;
  std::ostringstream out;
  std::ostringstream ignored;
  run(words, {in, out, ignored}, self);
  std::istringstream help(out.str());
  std::vector<std::string> found;
  for (std::string line; std::getline(help, line);)
    if (line.starts_with("  -"))
      found.push_back(line.substr(2, line.find_first_of("= ", 2) - 2));
  return found;
}

/// One shell's settings and the line in them that asks for completion.
struct shell {
  files::path file;
  std::string line;
};

std::vector<shell> shells_of(const completion_files& where) {
  auto command = where.program + " " + where.command;
  std::vector<shell> found;
  std::error_code ignored;
  // Bash reads only the first of these that it finds.
  for (auto name : {".bashrc", ".bash_profile", ".bash_login", ".profile"})
    if (files::exists(where.home / name, ignored)) {
      found.push_back({where.home / name, "complete -C " + command});
      break;
    }
  if (files::exists(where.home / ".zshrc", ignored))
    found.push_back(
        {where.home / ".zshrc", "autoload -U +X bashcompinit && bashcompinit; "
                                "complete -o nospace -C " +
                                    command});
  return found;
}

std::vector<std::string> lines_of(const files::path& file) {
  std::ifstream in(file);
  std::vector<std::string> all;
  for (std::string line; std::getline(in, line);)
    all.push_back(line);
  return all;
}

/// Carries out the change for each shell and tells all that went wrong.
template <class Change>
int change_shells(const completion_files& where, const streams& to,
                  Change change) {
  auto shells = shells_of(where);
  std::vector<std::string> faults;
  if (shells.empty())
    faults.push_back("Did not find any shells to install");
  for (auto& one : shells)
    if (auto fault = change(one, lines_of(one.file)); !fault.empty())
      faults.push_back(fault);
  if (faults.empty())
    return 0;
  to.err << "Error executing CLI: " << faults.size()
         << (faults.size() == 1 ? " error" : " errors") << " occurred:\n";
  for (auto& one : faults)
    to.err << "\t* " << one << "\n";
  to.err << "\n";
  return 1;
}

bool holds(const std::vector<std::string>& lines, const std::string& line) {
  return std::find(lines.begin(), lines.end(), line) != lines.end();
}

completion_files files_of(const product& self) {
  std::error_code failed;
  auto program = files::read_symlink("/proc/self/exe", failed).string();
  auto* home = std::getenv("HOME");
  return {home ? home : "/", program, self.command};
}

} // namespace

std::vector<std::string> choices_for(std::string_view line,
                                     const product& self) {
  auto words = split(line);
  std::string last;
  if (!line.empty() && line.back() != ' ' && !words.empty()) {
    last = words.back();
    words.pop_back();
  }
  std::string path;
  for (std::size_t i = 1; i < words.size(); ++i) {
    auto known = members_of(path);
    if (holds(known, words[i]))
      path += (path.empty() ? "" : " ") + words[i];
  }
  bool wants_flag = last.starts_with('-') && !path.empty();
  auto found = wants_flag ? flags_of(path, self) : members_of(path);
  std::erase_if(found, [&](auto& one) { return !one.starts_with(last); });
  return found;
}

int install_completion(const completion_files& where, const streams& to) {
  return change_shells(where, to, [](const shell& one, const auto& lines) {
    if (holds(lines, one.line))
      return "already installed in " + one.file.string();
    std::ofstream out(one.file, std::ios::app);
    out << one.line << "\n";
    return out.flush() ? std::string() : "failed to write " + one.file.string();
  });
}

int uninstall_completion(const completion_files& where, const streams& to) {
  return change_shells(where, to, [](const shell& one, const auto& lines) {
    if (!holds(lines, one.line))
      return "not installed in " + one.file.string();
    // Written aside first, so that a full disk costs nobody his settings, and
    // beside the file itself, which may be a link.
    std::error_code failed;
    auto file = files::canonical(one.file, failed);
    auto aside = file.string() + ".praetor";
    std::ofstream out(aside, std::ios::trunc);
    for (auto& line : lines)
      if (line != one.line)
        out << line << "\n";
    out.close();
    if (out && !failed)
      files::permissions(aside, files::status(file).permissions(), failed);
    if (out && !failed)
      files::rename(aside, file, failed);
    return out && !failed ? std::string()
                          : "failed to write " + one.file.string();
  });
}

std::optional<int> complete(const std::vector<std::string>& arguments,
                            const streams& to, const product& self) {
  if (auto* line = std::getenv("COMP_LINE")) {
    std::string_view text = line;
    if (auto* point = std::getenv("COMP_POINT"))
      text = text.substr(0, std::strtoul(point, nullptr, 10));
    for (auto& one : choices_for(text, self))
      to.out << one << "\n";
    return 0;
  }
  if (arguments.size() != 1)
    return std::nullopt;
  auto word = arguments[0].substr(arguments[0].starts_with("--") ? 1 : 0);
  if (word == "-autocomplete-install")
    return install_completion(files_of(self), to);
  if (word == "-autocomplete-uninstall")
    return uninstall_completion(files_of(self), to);
  return std::nullopt;
}

} // namespace praetor::http::cli
