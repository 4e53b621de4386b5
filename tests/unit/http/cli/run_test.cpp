// What the commands say before they ask any agent.

#include "http/cli/cli.hpp"
#include "http/cli/commands.hpp"
#include "http/cli/completion.hpp"

#include <doctest/doctest.h>

#include <fstream>
#include <sstream>
#include <unistd.h>

namespace run_test {

using namespace praetor::http::cli;

struct outcome {
  int code = 0;
  std::string out;
  std::string err;
};

outcome run_words(const std::vector<std::string>& words,
                  const config_tools& config = {}) {
  std::istringstream in;
  std::ostringstream out;
  std::ostringstream err;
  product self;
  self.version = "1.2.3";
  int code = run(words, {in, out, err}, self, config);
  return {code, out.str(), err.str()};
}

void check_refused(const std::vector<std::string>& words,
                   const std::string& text) {
  auto got = run_words(words);
  CHECK(got.code == 1);
  CHECK(got.out == "");
  CHECK(got.err == text);
}

TEST_CASE("no command lists the commands and gives 127") {
  auto got = run_words({});
  CHECK(got.code == 127);
  CHECK(got.out == "");
  CHECK(got.err.rfind("Usage: praetor [--version]", 0) == 0);
  CHECK(got.err.find("\n    members ") != std::string::npos);
  CHECK(run_words({"-h"}).code == 0);
}

TEST_CASE("a mistyped command gets a suggestion instead of the usage") {
  const std::string hint = "\nRun 'praetor -h' for a list of commands.\n";
  CHECK(run_words({"membres"}).code == 127);
  CHECK(run_words({"membres"}).err ==
        "Unknown command: membres\nDid you mean praetor members?" + hint);
  CHECK(run_words({"bogus", "-h"}).err == "Unknown command: bogus" + hint);
  CHECK(run_words({"--verison"}).code == 127);
  CHECK(run_words({"--verison"}).err ==
        "flag provided but not defined: --verison\nDid you mean -version?" +
            hint);
  CHECK(run_words({"-token=secret"}).err ==
        "flag provided but not defined: -token" + hint);
  check_refused(
      {"acl", "tokne", "list"},
      "Unknown command: acl tokne\nDid you mean praetor acl token?\n");
  check_refused(
      {"-stale", "members"},
      "Flags must follow the command name: praetor members [options]\n");
}

TEST_CASE("every spelling of version prints the same") {
  auto first = run_words({"version"});
  CHECK(first.code == 0);
  CHECK(first.out.rfind("Praetor v1.2.3\nProtocol 2 spoken", 0) == 0);
  for (auto word : {"-v", "-version", "--version"})
    CHECK(run_words({word}).out == first.out);
  check_refused({"version", "-format=x"}, "Unknown format: x\n");
}

TEST_CASE("every command explains itself with -h") {
  for (const auto& item : all_commands()) {
    std::vector<std::string> words;
    std::istringstream path(item.path);
    for (std::string word; path >> word;)
      words.push_back(word);
    words.push_back("-h");
    auto got = run_words(words);
    INFO(item.path);
    CHECK(got.code == 0);
    CHECK(got.err == "");
    CHECK(got.out.rfind("Usage: praetor " + std::string(item.path), 0) == 0);
    CHECK(got.out.find("\nExample:\n\n  $ praetor " + std::string(item.path)) !=
          std::string::npos);
  }
}

TEST_CASE("the help lists the simulator and the lab") {
  for (std::string name : {"lab", "sim"})
    CHECK(run_words({"-h"}).out.find("\n    " + name + " ") !=
          std::string::npos);
}

TEST_CASE("a group without a command lists its own on standard error") {
  for (const auto& words :
       std::vector<std::vector<std::string>>{{"kv"}, {"kv", "bogus"}}) {
    auto got = run_words(words);
    CHECK(got.code == 1);
    CHECK(got.out == "");
    for (auto name : {"delete", "export", "get", "import", "put"})
      CHECK(got.err.find("\n    " + std::string(name) + " ") !=
            std::string::npos);
  }
}

TEST_CASE("a mistyped flag gets a suggestion instead of the usage") {
  const std::string hint = "\nRun 'praetor kv get -h' for usage.\n";
  check_refused({"kv", "get", "-nope", "k"},
                "flag provided but not defined: -nope" + hint);
  check_refused(
      {"kv", "get", "-recurs", "k"},
      "flag provided but not defined: -recurs\nDid you mean -recurse?" + hint);
}

TEST_CASE("kv get wants at most one key") {
  check_refused({"kv", "get"}, "Error! Missing KEY argument\n");
  check_refused({"kv", "get", "/"}, "Error! Missing KEY argument\n");
  check_refused({"kv", "get", "k", "-detailed"},
                "Too many arguments (expected 1, got 2)\n");
}

TEST_CASE("kv put checks its words before it asks") {
  check_refused({"kv", "put"}, "Error! Missing KEY argument\n");
  check_refused({"kv", "put", "a", "b", "c"},
                "Error! Too many arguments (expected 1 or 2, got 3)\n");
  check_refused({"kv", "put", "-cas", "k", "v"},
                "Must specify -modify-index with -cas!\n");
  check_refused(
      {"kv", "put", "-acquire", "k", "v"},
      "Error! Missing -session (required with -acquire and -release)\n");
  check_refused({"kv", "put", "/k", "v"},
                "Error! Failed writing data: Invalid key. Key must not begin "
                "with a '/': /k\n");
  check_refused({"kv", "put", "k", "@/nonexistent"},
                "Error! Failed to read file: open /nonexistent: no such file "
                "or directory\n");
}

TEST_CASE("kv delete checks its words before it asks") {
  check_refused({"kv", "delete"}, "Error! Missing KEY argument\n");
  check_refused({"kv", "delete", "a", "b"},
                "Too many arguments (expected 1, got 2)\n");
  check_refused({"kv", "delete", "-cas", "k"},
                "Must specify -modify-index with -cas!\n");
  check_refused({"kv", "delete", "-modify-index=4", "k"},
                "Cannot specify -modify-index without -cas!\n");
  check_refused({"kv", "delete", "-cas", "-recurse", "k"},
                "Must specify -modify-index with -cas!\n");
  check_refused({"kv", "delete", "-cas", "-modify-index=3", "-recurse", "k"},
                "Cannot specify both -cas and -recurse!\n");
}

TEST_CASE("kv import checks its words before it asks") {
  check_refused({"kv", "import"}, "Error! Missing DATA argument\n");
  check_refused({"kv", "import", ""}, "Error! Empty DATA argument\n");
  check_refused({"kv", "import", "x", "y"},
                "Error! Too many arguments (expected 1, got 2)\n");
  check_refused({"kv", "import", "[1,"},
                "Cannot unmarshal data: unexpected end of JSON input (line 1, "
                "column 4)\n");
}

TEST_CASE("a certificate is for one kind of agent, and for some days") {
  for (auto more : {std::vector<std::string>{},
                    {"-server", "-client"},
                    {"-client", "-cli"}}) {
    more.insert(more.begin(), {"tls", "cert", "create"});
    check_refused(more, "Please provide either -server, -client, or -cli\n");
  }
  check_refused({"tls", "cert", "create", "-client", "-node=x"},
                "-node requires -server\n");
  check_refused({"tls", "ca", "create", "-days=0"},
                "-days is 0, but must be between 1 and 2000000\n");
}

TEST_CASE("acl commands check their words before they ask") {
  check_refused({"acl", "token", "create"},
                "Cannot create a token without specifying -policy-name, "
                "-policy-id, -role-name, -role-id, -service-identity, "
                "-node-identity, -templated-policy, or -templated-policy-file "
                "at least once\n");
  check_refused({"acl", "token", "read"},
                "Must specify the -accessor-id parameter\n");
  check_refused({"acl", "policy", "read"},
                "Must specify either the -id or -name parameters\n");
  check_refused({"acl", "role", "delete"},
                "Must specify the -id or -name parameters\n");
  check_refused({"acl", "set-agent-token"},
                "Error! Missing TYPE and TOKEN arguments\n");
  check_refused({"acl", "set-agent-token", "agent"},
                "Error! Missing TOKEN argument\n");
  auto got = run_words({"acl", "policy", "create"});
  CHECK(got.code == 1);
  CHECK(got.err.rfind("Missing require '-name' flag\nRun ", 0) == 0);
}

TEST_CASE("a watch takes only what its type knows") {
  check_refused({"watch", "-type=key", "-key=a", "-prefix=b", "-tag=c"},
                "Invalid parameters: [prefix tag]\n");
  check_refused({"watch", "-type=key", "-prefix=b"},
                "Must specify a single key to watch\n");
  check_refused({"watch", "-type=connect_roots"},
                "Type connect_roots is not supported in the CLI tool\n");
}

TEST_CASE("a duration that is none is told in Go's words") {
  auto got = run_words(
      {"operator", "autopilot", "set-config", "-last-contact-threshold=5"});
  CHECK(got.err.rfind("invalid value \"5\" for flag -last-contact-threshold: "
                      "time: missing unit in duration \"5\"\nRun ",
                      0) == 0);
}

TEST_CASE("a certificate without its authority says nothing else") {
  check_refused({"tls", "cert", "create", "-server", "-ca=/nonexistent"},
                "Error reading CA: open /nonexistent: no such file or "
                "directory\n");
}

TEST_CASE("rules are translated without an agent") {
  auto got = run_words({"acl", "translate-rules", "node \"\" {}"});
  CHECK(got.code == 0);
  CHECK(got.out == "node_prefix \"\" {}\n");
  check_refused({"acl", "translate-rules"},
                "Error! Missing TRANSLATE argument\n");
  check_refused(
      {"acl", "translate-rules", "key {"},
      "Error translating rules: Failed to parse rules: At 1:7: object "
      "expected closing RBRACE got: EOF\n");
}

TEST_CASE("login names the flag that is missing") {
  check_refused({"login"}, "Missing required '-method' flag\n");
  check_refused({"login", "-method=m"},
                "Missing required '-token-sink-file' flag\n");
  check_refused({"login", "-method=m", "-token-sink-file=s"},
                "Missing required '-bearer-token-file' flag\n"
                "For an auth method of type oidc, use -type=oidc instead.\n");
  check_refused({"login", "-method=m", "-token-sink-file=s", "-type=jwt"},
                "Missing required '-bearer-token-file' flag\n");
  check_refused({"logout", "x"}, "Should have no non-flag arguments.\n");
}

TEST_CASE("config commands check their words before they ask") {
  check_refused({"config", "read"}, "Must specify the -kind parameter\n");
  check_refused({"config", "delete", "-kind=x"},
                "Must specify the -name parameter\n");
  check_refused({"config", "write"},
                "Must provide exactly one positional argument to specify the "
                "config entry to write\n");
  check_refused({"config", "write", "/nonexistent"},
                "Failed to load data: Failed to read file: open /nonexistent: "
                "no such file or directory\n");
  check_refused({"config", "write", "-"},
                "Failed to decode config entry input: Payload does not contain "
                "a kind/Kind key at the top level\n");
}

TEST_CASE("intention check tells trouble from a denial") {
  auto got = run_words({"intention", "check", "a"});
  CHECK(got.code == 2);
  CHECK(got.err ==
        "Error: command requires exactly two arguments: src and dst\n");
  CHECK(run_words({"intention", "check", "-nope"}).code == 2);
  check_refused({"intention", "create", "-allow", "-deny", "a", "b"},
                "Only one of -allow or -deny may be specified.\n");
  check_refused({"intention", "create", "a/b/c", "d"},
                "Error: Invalid intention source: target can contain at most "
                "one '/'\n");
}

TEST_CASE("a proxy that is told too little says what it lacks") {
  auto got = run_words({"connect", "proxy"});
  CHECK(got.code == 1);
  CHECK(got.out == "==> Consul Connect proxy starting...\n");
  CHECK(got.err == "==> Error preparing configuration: -service or -proxy-id "
                   "must be specified so that proxy can configure itself.\n");
  check_refused(
      {"connect", "envoy", "-gateway=x"},
      "==> Gateway must be one of: api, terminating, mesh, or ingress\n");
}

TEST_CASE("validate hands its words to the configuration loader") {
  validation seen;
  config_tools config;
  config.validate = [&](const validation& asked, const streams&) {
    seen = asked;
    return 7;
  };
  CHECK(run_words({"validate", "-quiet", "-config-format=hcl", "a", "-dev"},
                  config)
            .code == 7);
  CHECK(seen.words == std::vector<std::string>{"a", "-dev"});
  CHECK(seen.quiet);
  CHECK_FALSE(seen.explain);
  CHECK(seen.format == "hcl");
  check_refused({"validate"},
                "Must specify at least one config file or directory\n");
}

TEST_CASE("help explains settings and commands") {
  std::string seen;
  config_tools config;
  config.explain = [&](const std::string& key, const std::string& format,
                       const streams&) {
    seen = key + "/" + format;
    return 7;
  };
  CHECK(run_words({"help", "config", "ports"}, config).code == 7);
  CHECK(seen == "ports/pretty");
  CHECK(run_words({"help", "-format=markdown", "config"}, config).code == 7);
  CHECK(seen == "/markdown");
  CHECK(run_words({"help", "kv", "get"}, config).out ==
        run_words({"kv", "get", "-h"}).out);
  CHECK(run_words({"help"}, config).out == run_words({"-h"}).out);
}

} // namespace run_test

namespace completion_test {

using namespace praetor::http::cli;
using words = std::vector<std::string>;

words choices(std::string_view line) {
  return choices_for(line, {});
}

TEST_CASE("a shell is told the commands that may follow") {
  CHECK(choices("praetor k") == words{"keygen", "keyring", "kubernetes", "kv"});
  CHECK(choices("praetor kv ") == words{"delete", "diff", "erase-history",
                                        "export", "get", "history", "import",
                                        "put", "restore"});
  CHECK(choices("praetor acl token cl") == words{"clone"});
  CHECK(choices("praetor kv get ").empty());
  CHECK(choices("praetor ").size() > 25);
}

TEST_CASE("after a dash come the flags of the command") {
  CHECK(choices("praetor kv get -de") == words{"-detailed"});
  CHECK(choices("praetor members -se") == words{"-segment"});
}

struct home {
  std::filesystem::path path = std::filesystem::temp_directory_path() /
                               ("completion." + std::to_string(getpid()));
  std::string err;

  home() { std::filesystem::create_directory(path); }
  ~home() { std::filesystem::remove_all(path); }
  void write(const char* name, const char* text) {
    std::ofstream(path / name) << text;
  }
  std::string read(const char* name) {
    std::ifstream in(path / name);
    return {std::istreambuf_iterator<char>(in), {}};
  }
  int change(int (*by)(const completion_files&, const streams&)) {
    std::istringstream in;
    std::ostringstream out, complaints;
    auto code = by({path, "/bin/x", "x"}, {in, out, complaints});
    err = complaints.str();
    return code;
  }
};

TEST_CASE("completion is set up once for each shell, and taken away again") {
  home own;
  CHECK(own.change(install_completion) == 1);
  CHECK(own.err.find("Did not find any shells") != std::string::npos);
  own.write(".bashrc", "alias a=b\n");
  own.write(".zshrc", "");
  CHECK(own.change(install_completion) == 0);
  CHECK(own.read(".bashrc") == "alias a=b\ncomplete -C /bin/x x\n");
  CHECK(own.read(".zshrc").find("complete -o nospace -C /bin/x x\n") !=
        std::string::npos);
  CHECK(own.change(install_completion) == 1);
  CHECK(own.err.find("already installed in ") != std::string::npos);
  CHECK(own.change(uninstall_completion) == 0);
  CHECK(own.read(".bashrc") == "alias a=b\n");
  CHECK(own.change(uninstall_completion) == 1);
}

} // namespace completion_test
