#include "actors/migration/host/drop_in.hpp"

#include <doctest/doctest.h>

namespace drop_in_test {

using namespace praetor::actors::host_move;

TEST_CASE("the drop-in passes Consul's flags and settings on literally") {
  const unit_properties consul(R"(User=consul
ExecStart={ path=/usr/bin/consul ; argv[]=/usr/bin/consul agent ; pid=0 }
Environment="A=5% \$b \\c"
EnvironmentFiles=/etc/a (ignore_errors=no)
EnvironmentFiles=/etc/b (ignore_errors=yes)
After=praetor.service certs.service
SystemCallFilter=~
)");
  CHECK(consul.program() == "/usr/bin/consul");
  auto text = praetor_drop_in(consul, {"/p", "-hcl=a=\"$b%\"\n"}, "/");
  for (const std::string line :
       {"User=consul", R"(ExecStart="/p" "-hcl=a=\"$$b%%\"\n")",
        R"(Environment="A=5%% $b \\c")", "EnvironmentFile=-/etc/a",
        "EnvironmentFile=-/etc/b", "After=certs.service",
        "SystemCallFilter=", "Environment=PRAETOR_RETRY_START_JOIN=1"})
    CHECK_MESSAGE(text.find("\n" + line + "\n") != std::string::npos, line);
  CHECK(text.find('~') == std::string::npos);
}

} // namespace drop_in_test
