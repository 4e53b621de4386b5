#pragma once

#include "http/cli/call.hpp"

namespace praetor::http::cli {

/// The flags -ephemeral and -forget-after.
class ephemeral_flags {
public:
  void declare(flag_set& flags);
  /// 0 unless the hosts are ephemeral.
  result<span> forget_after() const;

private:
  bool is_ephemeral_ = false;
  span absence_ = span::max();
};

int join_token_generate(call& c);

} // namespace praetor::http::cli
