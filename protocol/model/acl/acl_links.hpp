#pragma once

namespace praetor::model {

/// The option of a read of a token for the records that it is linked to.
inline constexpr const char* with_links = "with_links";

} // namespace praetor::model
