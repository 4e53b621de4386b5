// The web view: files out of the binary, and for every other path below its
// own the shell, so that each of the view's places has an address.

#include "http/routes/custom_ui.hpp"
#include "http/routes/path_prefix.hpp"
#include "http/routes/routes.hpp"
#include "http/ui/assets.hpp"

#include <algorithm>

namespace praetor::http::routes {
namespace {

using ui::asset;

// No script, style or frame but our own files, whatever a name or value in
// the catalogue holds.
constexpr const char* content_policy =
    "default-src 'none'; script-src 'self'; style-src 'self'; "
    "connect-src 'self'; img-src 'self' data:; frame-ancestors 'none'; "
    "base-uri 'none'; form-action 'none'";

// A file's name changes with its content; the shell's does not.
constexpr const char* keep_for_ever = "public, max-age=31536000, immutable";
constexpr const char* ask_each_time = "no-cache";

// Weak: the same tag stands for the plain and the compressed form.
std::vector<header> headers_of(const asset& file) {
  return {{"Content-Security-Policy", content_policy},
          {"X-Content-Type-Options", "nosniff"},
          {"Referrer-Policy", "no-referrer"},
          {"Cache-Control", file.name.empty() ? ask_each_time : keep_for_ever},
          {"ETag", "W/" + std::string(file.tag)}};
}

std::shared_ptr<rendered> make(const asset& file, std::string body) {
  auto answer = std::make_shared<rendered>();
  answer->content_type = file.content_type;
  answer->headers = headers_of(file);
  answer->body = std::make_shared<const std::string>(std::move(body));
  return answer;
}

rendered_ptr make_kept(const asset& file) {
  auto answer = make(file, std::string(file.bytes));
  // Here and once: the answer is shared by the threads of all sessions.
  (void)answer->compressed();
  return answer;
}

/// The answers of all files that are the same for every node.
const std::vector<rendered_ptr>& kept_answers() {
  static const auto made = [] {
    std::vector<rendered_ptr> all;
    for (auto& file : ui::assets)
      all.push_back(file.name.empty() ? nullptr : make_kept(file));
    return all;
  }();
  return made;
}

rendered_ptr shell(const asset& file, const call& c) {
  std::string body(file.bytes);
  auto fill = [&](std::string_view mark, const std::string& value) {
    for (auto at = body.find(mark); at != std::string::npos;
         at = body.find(mark, at + value.size()))
      body.replace(at, mark.size(), value);
  };
  fill(ui::content_path_mark, c.node.ui_path);
  fill(ui::path_mark, relative_url_of(c.node.ui_path, c.from));
  return make(file, std::move(body));
}

bool is_known(const request& from, const asset& file) {
  auto* tags = from.find_header("If-None-Match");
  return tags && tags->find(file.tag) != std::string::npos;
}

action web_view(const call& c) {
  auto name = std::string_view(c.from.path).substr(c.node.ui_path.size());
  if (!c.node.ui_dir.empty())
    return reply(custom_ui(c.node.ui_dir, name));
  auto named = [](std::string_view wanted) {
    return std::find_if(ui::assets.begin(), ui::assets.end(),
                        [&](auto& one) { return one.name == wanted; });
  };
  auto file = named(name);
  if (file == ui::assets.end())
    file = named("");
  if (is_known(c.from, *file)) {
    auto unchanged = std::make_shared<rendered>();
    unchanged->status = 304;
    unchanged->headers = headers_of(*file);
    return reply(std::move(unchanged));
  }
  auto& kept = kept_answers()[file - ui::assets.begin()];
  return reply(kept ? kept : shell(*file, c));
}

} // namespace

constexpr route web_view_route = {
    "", web_view, preset::unscoped, {{"GET"}, {"HEAD"}}};

} // namespace praetor::http::routes
