#pragma once

// A check definition in compact form. An agent may hold thousands, and each
// sets only a few of its many fields: encoded, they take a seventh of the
// memory. Copies share the bytes, which never change.

#include "protocol/model/definition.hpp"

namespace praetor::model {

class packed_definition {
public:
  explicit packed_definition(const check_definition& what);

  /// Decodes the definition, which takes about a microsecond.
  check_definition open() const;

  // Fields that are needed often, available without decoding.
  std::string_view kind() const { return parts_->kind; }
  span ttl() const { return parts_->ttl; }
  bool is_extended() const { return parts_->is_extended; }

private:
  struct parts {
    std::string_view kind; // a literal
    span ttl{};
    std::string bytes;        // as local_codec.cpp encodes it
    bool is_extended = false; // `has_extensions`
  };
  std::shared_ptr<const parts> parts_;
};

} // namespace praetor::model
