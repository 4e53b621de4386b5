#include "http/ui/assets.hpp"
#include "tests/support/scratch.hpp"
#include "tests/unit/http/routing.hpp"

#include <filesystem>

namespace web_view_test {

using namespace praetor;
using namespace praetor::http;
using namespace praetor::http::tests;

struct web_site : site {
  web_site() { node.ui = true; }

  rendered_ptr get(const std::string& path) const {
    return answer_of(ask("GET", path));
  }
};

std::string path_of(const ui::asset& file) {
  return "/ui/" + std::string(file.name);
}

TEST_CASE("the shell names every other file of the view") {
  web_site at;
  auto shell = at.get("/ui/");
  REQUIRE(shell->body);
  for (auto& file : ui::assets)
    if (!file.name.empty())
      CHECK(shell->body->find("\"./" + std::string(file.name) + '"') !=
            std::string::npos);
  CHECK(shell->body->find(ui::path_mark) == std::string::npos);
}

TEST_CASE("a path that is no file of the view gets the shell") {
  web_site at;
  for (auto [path, up] : {std::pair("/ui/dc1/services", "../"),
                          {"/ui/dc1/kv/a/b", "../../../"},
                          {"/ui/dc1/kv/a%2Fb", "../../"},
                          {"/ui/assets/x.js", "../"}}) {
    auto expected = *at.get("/ui/")->body;
    for (auto link = expected.find("\"./"); link != std::string::npos;
         link = expected.find("\"./"))
      expected.replace(link + 1, 2, up);
    auto shell = at.get(path);
    CHECK(shell->status == 200);
    CHECK(*shell->body == expected);
  }
}

TEST_CASE("the view moves as a whole to the path it is given") {
  web_site at;
  at.node.ui_path = "/console/";
  auto shell = at.get("/console/");
  CHECK(shell->body->find("content=\"/console/\"") != std::string::npos);
  CHECK(shell->body->find("/ui/") == std::string::npos);
  CHECK(at.reply("GET", "/ui/") == "404");
}

TEST_CASE("redirects stay below the prefix of a reverse proxy") {
  web_site at;
  auto location = [&](const char* path, const header& sent) {
    return header_of(*answer_of(at.ask("GET", path, "", {sent})), "Location");
  };
  CHECK(location("/", {"Accept", "*/*"}) == "/ui/");
  CHECK(location("/", {"Accept", "text/html,*/*"}) == "./ui/");
  CHECK(location("/v1/kv?keys", {"Via", "1.1 proxy"}) == "../v1/kv/?keys");
  for (const auto* prefix : {"/a/b", "/a/b/"})
    CHECK(location("/ui", {"X-Forwarded-Prefix", prefix}) == "/a/b/ui/");
  for (const auto* prefix :
       {"", "/", "//host", "/\\host", "http://host", "/.."})
    CHECK(location("/ui", {"X-Forwarded-Prefix", prefix}) == "/ui/");
}

TEST_CASE("files with a checksum in their names are kept for ever") {
  web_site at;
  for (auto& file : ui::assets) {
    CAPTURE(file.name);
    auto kept = header_of(*at.get(path_of(file)), "Cache-Control");
    if (file.name.empty())
      CHECK(kept == "no-cache");
    else
      CHECK(kept == "public, max-age=31536000, immutable");
  }
}

TEST_CASE("each file has a type, a tag, and a policy without inline script") {
  web_site at;
  for (auto& file : ui::assets) {
    CAPTURE(file.name);
    auto answer = at.get(path_of(file));
    CHECK(answer->content_type == file.content_type);
    CHECK(header_of(*answer, "ETag") == "W/" + std::string(file.tag));
    CHECK(header_of(*answer, "X-Content-Type-Options") == "nosniff");
    auto policy = header_of(*answer, "Content-Security-Policy");
    CHECK(policy.starts_with("default-src 'none'; script-src 'self';"));
    CHECK(policy.find("unsafe") == std::string::npos);
  }
}

TEST_CASE("a browser that has a file already is told so without its bytes") {
  web_site at;
  for (auto& file : ui::assets) {
    auto known = "\"other\", W/" + std::string(file.tag);
    auto answer =
        answer_of(at.ask("GET", path_of(file), "", {{"If-None-Match", known}}));
    CHECK(answer->status == 304);
    CHECK_FALSE(answer->body);
    auto stranger = answer_of(
        at.ask("GET", path_of(file), "", {{"If-None-Match", "\"other\""}}));
    CHECK(stranger->status == 200);
  }
}

TEST_CASE("an operator's own page takes the place of ours") {
  web_site at;
  praetor::tests::scratch place;
  at.node.ui_dir = place.path("page");
  std::filesystem::create_directories(place.path("page/a"));
  CHECK(at.get("/ui/")->status == 404);
  place.write("page/index.html", "mine");
  place.write("page/a/x.js", "code");
  place.write("secret", "secret");
  CHECK(*at.get("/ui/")->body == "mine");
  CHECK(at.get("/ui/")->content_type == "text/html; charset=utf-8");
  CHECK(*at.get("/ui/a/x.js")->body == "code");
  CHECK(at.get("/ui/a/x.js")->content_type == "application/javascript");
  for (auto* elsewhere :
       {"/ui/some/where", "/ui/a", "/ui/../secret", "/ui/%2e%2e/secret",
        "/ui/a/..%2f../../secret", "/ui//etc/passwd", "/ui/a%00"}) {
    CAPTURE(elsewhere);
    auto answer = at.get(elsewhere);
    CHECK((!answer->body || *answer->body == "mine" || answer->status != 200));
  }
}

} // namespace web_view_test
