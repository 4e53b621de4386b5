#pragma once

// The output and the exit code of `migrate host`.

#include "http/cli/migrate/host.hpp"
#include "protocol/model/migration/host_move.hpp"

#include <boost/json/array.hpp>

namespace praetor::actors::host_move {

class move_report {
public:
  move_report(const http::cli::host_move_options& options,
              http::cli::call& command)
      : options_(options), command_(command) {}

  bool skips(const char* check) const;
  void pass(const char* check, const std::string& detail);
  void warn(const char* check, const std::string& detail);
  void reject(const char* check, const std::string& detail);
  bool has_failure() const { return has_failure_; }

  void progress(const std::string& line);
  /// Prints the outcome, and returns the exit code.
  int conclude(const model::move_outcome& outcome, model::host_agent selected);

private:
  void add(const char* verdict, const char* check, const std::string& detail);

  const http::cli::host_move_options& options_;
  http::cli::call& command_;
  boost::json::array checks_;
  bool has_failure_ = false;
};

} // namespace praetor::actors::host_move
