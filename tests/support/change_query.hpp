#pragma once

#include "protocol/model/change.hpp"

namespace praetor::model {

inline read_query change_query(change_filter filter) {
  read_query query{.kind = query_kind::changes};
  query.changes.set(std::move(filter));
  return query;
}

} // namespace praetor::model
