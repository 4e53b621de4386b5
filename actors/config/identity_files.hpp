#pragma once

// The private files of an enrolled host, in DATA_DIR/cluster.

#include "protocol/model/enrollment/identity.hpp"

namespace praetor::actors {

/// `errc::not_found` if the host is not enrolled.
result<model::host_identity> load_host_identity(const std::string& data_dir);
/// On a server, also writes the file `admin-token`.
status save_host_identity(const std::string& data_dir,
                          const model::host_identity& identity);

result<std::string> load_host_credential(const std::string& data_dir);
/// Creates the credential if there is none.
result<std::string> ensure_host_credential(const std::string& data_dir);

/// Whether the servers had no record of this host when it last reached one.
bool is_host_unknown(const std::string& data_dir);
status set_host_unknown(const std::string& data_dir, bool is_unknown);

} // namespace praetor::actors
