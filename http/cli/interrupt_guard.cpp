#include "http/cli/interrupt_guard.hpp"

#include <atomic>
#include <csignal>
#include <tuple>
#include <utility>

#include <unistd.h>

namespace praetor::http::cli {
namespace {

auto& interrupt_actions() {
  static constinit std::atomic<const interrupt_guard::actions*> actions{};
  return actions;
}

void replace_interrupt_handler(void (*expected)(int), void (*handler)(int)) {
  for (int number : {SIGINT, SIGTERM}) {
    struct sigaction action {};
    if (::sigaction(number, nullptr, &action) != 0 ||
        action.sa_handler != expected)
      continue;
    action.sa_handler = handler;
    ::sigaction(number, &action, nullptr);
  }
}

void clean_up_and_exit(int number) {
  if (const auto* actions = interrupt_actions().exchange(nullptr)) {
    if (!actions->file_to_remove.empty())
      ::unlink(actions->file_to_remove.c_str());
    std::ignore =
        ::write(STDERR_FILENO, actions->notice.data(), actions->notice.size());
  }
  replace_interrupt_handler(clean_up_and_exit, SIG_DFL);
  std::ignore = std::raise(number);
}

} // namespace

interrupt_guard::interrupt_guard(actions on_interrupt)
    : actions_(std::move(on_interrupt)) {
  interrupt_actions() = &actions_;
  replace_interrupt_handler(SIG_DFL, clean_up_and_exit);
}

interrupt_guard::~interrupt_guard() {
  replace_interrupt_handler(clean_up_and_exit, SIG_DFL);
  interrupt_actions() = nullptr;
}

} // namespace praetor::http::cli
