// Finds the command that the first words name and runs it, or lists the
// commands.

#include "http/cli/commands.hpp"
#include "http/cli/examples.hpp"
#include "http/cli/terminal.hpp"
#include "http/cli/unsupported.hpp"
#include "http/text_layout.hpp"
#include "protocol/base/public_text.hpp"

#include <algorithm>
#include <ostream>
#include <string_view>

namespace praetor::http::cli {
namespace {

// As a shell reports a command that it does not find.
constexpr int no_command_code = 127;

bool is_version(const std::string& word) {
  return word == "-v" || word == "-version" || word == "--version";
}

const command* find(std::string_view path) {
  for (const auto& item : all_commands())
    if (path == item.path)
      return &item;
  return nullptr;
}

/// Lists the commands of a group, or for "" those of the top level.
std::string listing(const std::string& group) {
  auto names = members_of(group);
  std::size_t width = 0;
  for (const auto& name : names)
    width = std::max(width, name.size());
  std::string out;
  for (const auto& name : names)
    out += "    " + name + std::string(width - name.size() + 4, ' ') +
           find(group.empty() ? name : group + " " + name)->synopsis + '\n';
  return out;
}

std::string top_help(const product& self) {
  return "Usage: " + self.command +
         " [--version] [--help] <command> [<args>]\n\n"
         "Available commands are:\n" +
         listing("") + '\n';
}

int show_group(const command& group, bool help, const streams& to,
               const product& self) {
  auto text = "Usage: " + self.command + ' ' + group.path + ' ' +
              group.arguments + "\n\n" +
              wrapped(group.synopsis + std::string("."), 2, 78) +
              subcommand_section(group.path) +
              "\nCommand Options\n\n  -h\n     Print this help or, after a "
              "subcommand, the subcommand's help.\n" +
              example_section(group.path, self.command);
  (help ? to.out : to.err) << text << std::flush;
  return help ? 0 : 1;
}

/// The line that suggests a member of the group, or empty.
std::string similar_command(const std::string& group, const std::string& typed,
                            const product& self) {
  auto members = members_of(group);
  auto prefix = self.command + (group.empty() ? "" : " " + group) + " ";
  return did_you_mean(prefix, typed, {members.begin(), members.end()});
}

int reject_command(const std::string& typed, const streams& to,
                   const product& self) {
  if (typed.size() > 1 && typed[0] == '-') {
    auto flag = typed.substr(0, typed.find('='));
    auto name = flag.substr(flag.starts_with("--") ? 2 : 1);
    to.err << "flag provided but not defined: " << printable(flag)
           << did_you_mean("-", name, {"help", "version"});
  } else {
    to.err << "Unknown command: " << printable(typed)
           << similar_command("", typed, self);
  }
  to.err << "\nRun '" << self.command << " -h' for a list of commands.\n";
  return no_command_code;
}

int reject_subcommand(const command& group, const std::string& typed,
                      const streams& to, const product& self) {
  auto suggestion = similar_command(group.path, typed, self);
  // Without a likely typo the list of subcommands is the best suggestion, and
  // Consul prints it too.
  if (suggestion.empty()) {
    show_group(group, false, to, self);
    to.err << '\n';
  }
  to.err << "Unknown command: " << group.path << ' ' << printable(typed)
         << suggestion << '\n';
  return 1;
}

/// Finds the longest path of words that names a command or group; `used` is
/// its length.
const command* descend(const std::vector<std::string>& words,
                       std::size_t& used) {
  const command* found = nullptr;
  std::string path;
  for (used = 0; used < words.size(); ++used) {
    path += (path.empty() ? "" : " ") + words[used];
    const auto* next = find(path);
    if (next == nullptr)
      break;
    found = next;
  }
  return found;
}

} // namespace

product product_called(std::string_view path, product own) {
  if (path.substr(path.rfind('/') + 1) != "consul")
    return own;
  return {"Consul", "consul", own.consul_version, ""};
}

std::vector<std::string> members_of(const std::string& group) {
  auto prefix = group.empty() ? group : group + " ";
  std::vector<std::string> found;
  for (const auto& item : all_commands()) {
    std::string_view name = item.path;
    if (!name.starts_with(prefix))
      continue;
    name.remove_prefix(prefix.size());
    if (!name.empty() && name.find(' ') == name.npos)
      found.emplace_back(name);
  }
  return found;
}

std::string subcommand_section(const std::string& path) {
  auto lines = listing(path);
  return lines.empty() ? lines : "\nSubcommands:\n" + lines;
}

int run_by_main(call& c) {
  return c.parse().value_or(1);
}

int run(const std::vector<std::string>& arguments, const streams& to,
        const product& self, const config_tools& config,
        const node_commands& node) {
  bool help = false;
  for (const auto& word : arguments) {
    if (word == "--")
      break;
    help = help || is_help_flag(word);
  }
  // -v means the version only before the command.
  std::size_t first = 0;
  while (first < arguments.size() && arguments[first].size() > 1 &&
         arguments[first][0] == '-' && arguments[first] != "--") {
    if (is_version(arguments[first]))
      return run({"version"}, to, self, config);
    ++first;
  }
  std::vector<std::string> words(
      arguments.begin() + static_cast<std::ptrdiff_t>(first), arguments.end());
  if (auto supported = check_command_supported(words); !supported) {
    to.err << supported.failure().text << '\n';
    return 1;
  }
  std::size_t used = 0;
  const auto* found = descend(words, used);
  if (found == nullptr) {
    if (!words.empty() && words[0] != "--")
      return reject_command(words[0], to, self);
    if (!help && first > 0)
      return reject_command(arguments[0], to, self);
    (help ? to.out : to.err) << top_help(self) << std::flush;
    return help ? 0 : no_command_code;
  }
  if (first > 0 && !help) {
    to.err << "Flags must follow the command name: " << self.command << ' '
           << found->path << ' ' << found->arguments << '\n';
    return 1;
  }
  if (found->run == nullptr && !help && used < words.size() &&
      !words[used].starts_with('-'))
    return reject_subcommand(*found, words[used], to, self);
  if (found->run == nullptr)
    return show_group(*found, help, to, self);
  words.erase(words.begin(), words.begin() + static_cast<std::ptrdiff_t>(used));
  std::optional<terminal_filter> out_filter;
  std::optional<terminal_filter> err_filter;
  if (is_terminal(to.out))
    out_filter.emplace(to.out);
  if (is_terminal(to.err))
    err_filter.emplace(to.err);
  call c(*found, std::move(words), help, to, self, config, node);
  int code = found->run(c);
  c.comment_on_read(code != 0);
  to.out.flush();
  to.err.flush();
  return code;
}

} // namespace praetor::http::cli
