#include "actors/config/files.hpp"

#include "actors/config/reader.hpp"
#include "http/json/text_file.hpp"
#include "protocol/base/strings.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <system_error>

namespace praetor::actors {

namespace json = boost::json;
namespace fs = std::filesystem;

namespace {

/// Errors of the operating system as Go prints them: in small letters.
std::string os_error_text(int number) {
  std::string text = std::strerror(number);
  if (!text.empty() && text[0] >= 'A' && text[0] <= 'Z')
    text[0] = static_cast<char>(text[0] - 'A' + 'a');
  return text;
}

error open_error(const std::string& path, int number) {
  return fail(errc::io, "config: Open failed on " + path + ". open " + path +
                            ": " + os_error_text(number));
}

std::string format_of(const std::string& name, const std::string& forced) {
  if (!forced.empty())
    return forced;
  auto folded = lower_case(name); // Windows writes .JSON as well
  if (folded.ends_with(".json"))
    return "json";
  return folded.ends_with(".hcl") ? "hcl" : "";
}

result<std::string> read_file(const std::string& path) {
  errno = 0;
  std::ifstream in(path, std::ios::binary);
  if (!in)
    return open_error(path, errno != 0 ? errno : EIO);
  std::string text;
  char block[65536];
  while (in.read(block, sizeof block) || in.gcount() > 0) {
    text.append(block, static_cast<std::size_t>(in.gcount()));
    if (text.size() > config_file_size_max)
      return fail(errc::too_large,
                  "config: " + path + " exceeds the limit of " +
                      std::to_string(config_file_size_max) + " bytes");
  }
  auto decoded = http::decode_text(std::move(text));
  if (!decoded)
    return bad_input("config: " + path + ": " + decoded.failure().text);
  return decoded;
}

result<std::vector<std::string>> list_files(const std::string& directory) {
  std::error_code why;
  std::vector<std::string> names;
  fs::directory_iterator at(directory, why);
  for (; !why && at != fs::directory_iterator(); at.increment(why)) {
    std::error_code ignored;
    if (at->is_directory(ignored))
      continue;
    names.push_back(at->path().filename().string());
    if (names.size() > config_files_max)
      return fail(errc::too_large,
                  "config: " + directory + " exceeds the limit of " +
                      std::to_string(config_files_max) + " files");
  }
  if (why)
    return open_error(directory, why.value());
  std::sort(names.begin(), names.end());
  return names;
}

} // namespace

status check_format(const std::string& format) {
  if (format.empty() || format == "hcl" || format == "json")
    return {};
  return bad_input("-config-format must be either 'hcl' or 'json'");
}

result<std::vector<config_source>>
list_sources(const std::vector<std::string>& paths,
             const std::string& forced_format,
             std::vector<std::string>& warnings) {
  std::vector<config_source> found;
  auto add = [&](const std::string& path) {
    auto format = format_of(path, forced_format);
    if (format.empty())
      warnings.push_back("skipping file " + path +
                         ", extension must be .hcl or .json, or config "
                         "format must be set");
    else
      found.push_back({path, format, {}});
  };
  for (auto& path : paths) {
    std::error_code why;
    auto kind = fs::status(path, why);
    if (!fs::exists(kind))
      return open_error(path, why ? why.value() : ENOENT);
    std::vector<std::string> files = {path};
    if (fs::is_directory(kind)) {
      auto names = list_files(path);
      if (!names)
        return names.failure();
      files.clear();
      for (auto& name : *names)
        files.push_back((fs::path(path) / name).string());
    }
    for (auto& file : files)
      add(file);
  }
  return found;
}

result<std::vector<config_source>>
find_sources(const std::vector<std::string>& paths,
             const std::string& forced_format,
             std::vector<std::string>& warnings) {
  auto sources = list_sources(paths, forced_format, warnings);
  if (!sources)
    return sources;
  for (auto& source : *sources) {
    auto text = read_file(source.name);
    if (!text)
      return text.failure();
    source.text = *std::move(text);
  }
  return sources;
}

result<json::object> parse_source(const config_source& source) {
  auto parsed = source.format == "hcl" ? http::parse_hcl(source.text)
                                       : parse_json_object(source.text);
  if (parsed)
    return parsed;
  return fail(errc::bad_input,
              "failed to parse " + source.name + ": " + parsed.failure().text);
}

} // namespace praetor::actors
