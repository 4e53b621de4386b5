#include "dns/local_names.hpp"

#include "dns/name.hpp"
#include "protocol/base/strings.hpp"

#include <algorithm>
#include <charconv>
#include <optional>

namespace praetor::dns {
namespace {

// The limits of resolv.conf(5).
constexpr std::size_t servers_max = 3;
constexpr std::size_t search_max = 32;
constexpr int dots_max = 15;
constexpr int timeout_seconds_max = 30;
constexpr int rounds_max = 5;

/// Asked when the file names no server.
constexpr const char* default_server = "127.0.0.1";

std::string_view without_final_dot(std::string_view name) {
  if (name.size() > 1 && name.ends_with('.'))
    name.remove_suffix(1);
  return name;
}

std::string lower(std::string_view name) {
  return lower_case(without_final_dot(name));
}

/// Cuts the next line off, without what stands behind one of `marks`.
std::string_view take_line(std::string_view& text, std::string_view marks) {
  auto end = std::min(text.find('\n'), text.size());
  auto line = text.substr(0, end);
  text.remove_prefix(std::min(end + 1, text.size()));
  return line.substr(0, line.find_first_of(marks));
}

/// Cuts the next word off; empty when there is none.
std::string_view take_word(std::string_view& line) {
  constexpr std::string_view blanks = " \t\r\v\f";
  line.remove_prefix(std::min(line.find_first_not_of(blanks), line.size()));
  auto end = std::min(line.find_first_of(blanks), line.size());
  auto word = line.substr(0, end);
  line.remove_prefix(end);
  return word;
}

/// The number in "timeout:3", within its limits; nothing for other options.
std::optional<int> number_of(std::string_view option, std::string_view name,
                             int least, int most) {
  if (!option.starts_with(name) || option.size() <= name.size() ||
      option[name.size()] != ':')
    return std::nullopt;
  option.remove_prefix(name.size() + 1);
  int found = 0;
  auto [end, error] =
      std::from_chars(option.data(), option.data() + option.size(), found);
  if (error != std::errc{} || end != option.data() + option.size())
    return std::nullopt;
  return std::clamp(found, least, most);
}

void read_option(std::string_view option, resolver_settings& into) {
  if (auto dots = number_of(option, "ndots", 0, dots_max))
    into.dots_min = *dots;
  else if (auto seconds = number_of(option, "timeout", 1, timeout_seconds_max))
    into.timeout = std::chrono::seconds(*seconds);
  else if (auto rounds = number_of(option, "attempts", 1, rounds_max))
    into.rounds = *rounds;
  else if (option == "use-vc")
    into.uses_tcp = true;
}

} // namespace

hosts_table::hosts_table(std::string_view text) {
  while (!text.empty()) {
    auto line = take_line(text, "#");
    auto address = parse_address(take_word(line));
    if (!address)
      continue;
    for (auto name = take_word(line); !name.empty(); name = take_word(line)) {
      auto& known = addresses_[lower(name)];
      if (std::find(known.begin(), known.end(), *address) == known.end())
        known.push_back(*address);
    }
  }
}

const std::vector<ip_address>* hosts_table::find(std::string_view host) const {
  auto found = addresses_.find(lower(host));
  return found == addresses_.end() ? nullptr : &found->second;
}

resolver_settings parse_resolver_settings(std::string_view text,
                                          std::string_view own_name) {
  resolver_settings out;
  if (auto dot = own_name.find('.'); dot != own_name.npos)
    out.search.emplace_back(own_name.substr(dot + 1));
  while (!text.empty()) {
    auto line = take_line(text, "#;");
    auto key = take_word(line);
    if (key == "nameserver") {
      if (auto server = take_word(line);
          !server.empty() && out.servers.size() < servers_max)
        out.servers.emplace_back(server);
    } else if (key == "domain" || key == "search") {
      out.search.clear(); // the last of these lines counts
      for (auto one = take_word(line); !one.empty(); one = take_word(line))
        if (out.search.size() < search_max)
          out.search.emplace_back(without_final_dot(one));
    } else if (key == "options") {
      for (auto one = take_word(line); !one.empty(); one = take_word(line))
        read_option(one, out);
    }
  }
  std::erase_if(out.search,
                [](auto& one) { return one.empty() || one == "."; });
  if (out.servers.empty())
    out.servers.emplace_back(default_server);
  return out;
}

host_sources parse_host_sources(std::string_view nsswitch) {
  while (!nsswitch.empty()) {
    auto sources = take_line(nsswitch, "#");
    auto database = sources.substr(0, sources.find(':'));
    sources.remove_prefix(std::min(database.size() + 1, sources.size()));
    if (take_word(database) != "hosts")
      continue;
    auto take_source = [&](std::string_view name) {
      auto rest = sources;
      if (take_word(rest) != name || trimmed(rest).starts_with('['))
        return false;
      sources = rest;
      return true;
    };
    bool has_files = take_source("files");
    bool has_dns = has_files && take_source("dns");
    return {has_files, has_dns, !take_word(sources).empty()};
  }
  return {};
}

bool may_exist(std::string_view host) {
  auto name = lower(host);
  bool is_plain = std::all_of(name.begin(), name.end(), [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-' ||
           c == '_' || c == '.';
  });
  return is_plain && !name.empty() && name != "invalid" &&
         !name.ends_with(".invalid");
}

std::vector<std::string> completed_names(const resolver_settings& by,
                                         std::string_view host) {
  std::vector<std::string> names;
  if (!may_exist(host))
    return names;
  auto add = [&](std::string name) {
    std::string ignored;
    if (append_name(ignored, name))
      names.push_back(std::move(name));
  };
  if (host.ends_with('.')) {
    add(std::string(host));
    return names;
  }
  bool is_long = std::count(host.begin(), host.end(), '.') >= by.dots_min;
  if (is_long)
    add(std::string(host));
  for (auto& domain : by.search)
    add(std::string(host) + "." + domain);
  if (!is_long)
    add(std::string(host));
  return names;
}

bool is_localhost(std::string_view host) {
  auto name = lower(host);
  return name == "localhost" || name.ends_with(".localhost");
}

} // namespace praetor::dns
