#pragma once

// The shapes of the records that commands read, write and show.

#include "http/cli/record_layout.hpp"

namespace praetor::http::cli {

extern const layout token_layout;
extern const layout token_entry_layout;     // as lists hold it
extern const layout token_expansion_layout; // what `?expanded` adds
extern const layout policy_layout;
extern const layout policy_entry_layout; // without the rules
extern const layout role_layout;
extern const layout auth_method_layout;
extern const layout auth_method_entry_layout;
extern const layout binding_rule_layout;
extern const layout intention_layout;
extern const layout authority_layout; // how the mesh signs certificates

} // namespace praetor::http::cli
