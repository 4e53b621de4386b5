#pragma once

// Address templates: `{{ GetPrivateIP }}`, `{{ GetAllInterfaces | include
// "name" "^eth" | attr "address" }}`. The text around them stays. The syntax is
// that of Go's templates, without `define`, `template` and `block`.

#include "actors/config/addresses.hpp"

namespace praetor::actors {

/// The text with its templates replaced; `all` are the machine's addresses.
result<std::string> expand_template(std::string_view text,
                                    const std::vector<interface_address>& all);

} // namespace praetor::actors
