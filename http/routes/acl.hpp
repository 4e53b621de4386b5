#pragma once

// What the routes of access control have in common.

#include "http/records/acl/decode_acl.hpp"
#include "http/routes/reads.hpp"

namespace praetor::http::routes {

inline constexpr read_rules acl_reads = {.tells_consistency = false,
                                         .is_of_primary = true};

inline action read_list(const call& c, model::acl_kind kind) {
  auto asked = read(c, model::query_kind::acl_list, acl_reads);
  if (auto* out = std::get_if<read_action>(&asked))
    out->query.acl = kind;
  return asked;
}

inline action read_one(const call& c, model::acl_kind kind,
                       std::string_view name, const char* missing) {
  if (name.empty())
    return bad_request(missing);
  auto asked = read(c, model::query_kind::acl_record, acl_reads);
  if (auto* out = std::get_if<read_action>(&asked)) {
    out->query.acl = kind;
    out->query.name = name;
  }
  return asked;
}

template <class Change>
write_action make_write(const call& c, Change&& change) {
  return write_of(c, model::acl_change{std::forward<Change>(change)});
}

/// Answers with the record as it is then.
template <class Change>
write_action write_and_show(const call& c, Change&& change,
                            model::acl_kind kind, std::string name) {
  auto out = make_write(c, std::forward<Change>(change));
  read_action shown;
  shown.query.kind = model::query_kind::acl_record;
  shown.query.acl = kind;
  shown.query.name = std::move(name);
  shown.pretty = out.response.pretty;
  shown.is_allowed = true;
  out.response.shows = std::make_shared<const read_action>(std::move(shown));
  return out;
}

inline action remove(const call& c, model::acl_remove::kind what,
                     const char* missing) {
  if (c.rest.empty())
    return bad_request(missing);
  return make_write(c,
                    model::acl_remove{what, std::string(c.rest), c.token, 0});
}

} // namespace praetor::http::routes
