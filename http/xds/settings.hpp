#pragma once

// Reads free-form JSON, such as the `Config` of a proxy or an upstream. It may
// have several layers, of which the first that sets a key decides.

#include <boost/json/value.hpp>

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace praetor::http::xds {

/// "connect_timeout_ms" and "ConnectTimeoutMs" are the same key.
bool is_same_key(std::string_view a, std::string_view b);

class settings {
public:
  using layer = std::shared_ptr<const boost::json::value>;

  settings() = default;
  /// Points into JSON that has to outlive it.
  settings(std::initializer_list<const boost::json::value*> places);
  static settings owning(boost::json::value json);
  /// Invalid or empty text sets nothing.
  static settings parse(const std::string& json);

  /// Adds layers that count less than the present ones.
  void inherit(const settings& defaults);
  const std::vector<layer>& layers() const { return places_; }

  /// Null if it is not set, or is an empty text.
  const boost::json::value& value(std::string_view key) const;
  /// The settings in the objects of that name.
  settings part(std::string_view key) const;

  std::string text(std::string_view key, std::string_view usual = {}) const;
  bool flag(std::string_view key) const;
  std::optional<std::uint64_t> number(std::string_view key) const;
  /// 0 if it is not set.
  int port(std::string_view key) const;
  /// Of a duration; 0 if it is not set.
  std::uint64_t milliseconds(std::string_view key) const;

private:
  std::vector<layer> places_;
};

} // namespace praetor::http::xds
