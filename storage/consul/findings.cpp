#include "storage/consul/findings.hpp"

#include "protocol/base/public_text.hpp"
#include "protocol/base/strings.hpp"

#include <algorithm>
#include <array>

namespace praetor::storage {
namespace {

// Consul computes these from other fields, or only its agents use them.
constexpr auto derived_consul_fields = std::to_array<std::string_view>(
    {"Connect.SidecarService", "Hash", "Kind", "LocallyRegisteredAsSidecar",
     "Policies.Name", "Precedence", "Protocol", "Roles.Name"});

constexpr std::size_t lost_paths_max = 8;
constexpr std::size_t lost_path_bytes_max = 100;

bool is_default_tenant(std::string_view name, const msgpack_value& member) {
  const auto* text = std::get_if<std::string>(&member.content);
  return text && *text == "default" &&
         (name.ends_with("Namespace") || name.ends_with("Partition"));
}

void collect_lost_paths(const msgpack_value& field, const std::string& path,
                        std::set<std::string>& lost) {
  if (lost.size() == lost_paths_max || field.flag("CentrallyConfigured") ||
      std::ranges::count(derived_consul_fields, path) > 0)
    return;
  if (field.was_read || field.is_zero()) {
    if (has_skipped_value(field))
      lost.insert(path + " below " + std::to_string(msgpack_depth_max) +
                  " levels of nesting");
    return;
  }
  if (field.elements().empty() && field.members().empty())
    lost.insert(path);
  for (const auto& element : field.elements())
    collect_lost_paths(element, path, lost);
  auto prefix = path.empty() ? path : path + '.';
  for (const auto& [name, member] : field.members())
    if (!is_default_tenant(name, member))
      collect_lost_paths(member, (prefix + name).substr(0, lost_path_bytes_max),
                         lost);
}

// Validation errors are indented lists.
std::string finding_part(std::string_view text) {
  std::string part(text.substr(0, finding_list::part_bytes_max));
  std::erase(part, '\t');
  std::ranges::replace(part, '\n', ' ');
  return printable(part.erase(part.find_last_not_of(' ') + 1));
}

} // namespace

void finding_list::add(std::string_view subject, std::string_view detail) {
  add_line(finding_part(subject) + ": " + finding_part(detail));
}

void finding_list::add(const finding_list& other) {
  for (const auto& line : other.lines_)
    add_line(line);
  omitted_ += other.omitted_;
}

// The first lines in sort order remain, and those about ACLs sort first.
void finding_list::add_line(std::string line) {
  lines_.insert(std::move(line));
  if (lines_.size() > lines_max) {
    lines_.erase(std::prev(lines_.end()));
    ++omitted_;
  }
}

std::vector<std::string> finding_list::lines() const {
  std::vector<std::string> all(lines_.begin(), lines_.end());
  if (omitted_ > 0)
    all.push_back(std::to_string(omitted_) + " further findings");
  return all;
}

std::string lost_fields(const msgpack_value& record) {
  std::set<std::string> paths;
  collect_lost_paths(record, "", paths);
  if (paths.empty())
    return {};
  return "skipped the unsupported " +
         join_with(std::vector(paths.begin(), paths.end()), ", ");
}

bool has_skipped_value(const msgpack_value& record) {
  return record.is_skipped ||
         std::ranges::any_of(record.elements(), has_skipped_value) ||
         std::ranges::any_of(record.members(), [](const auto& member) {
           return has_skipped_value(member.second);
         });
}

} // namespace praetor::storage
