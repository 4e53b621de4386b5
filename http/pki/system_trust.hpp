#pragma once

// Finds the system's CA certificates. The paths compiled into OpenSSL and
// libcurl are correct only for the distribution that built them.

#include <string>

namespace praetor::http {

/// The file named by SSL_CERT_FILE, or else the distribution's bundle. Empty if
/// there is none.
std::string system_ca_file();

/// Where distributions store certificates under hashed names, as a search path
/// for OpenSSL.
inline constexpr const char* system_ca_directories =
    "/etc/ssl/certs:/etc/pki/tls/certs";

} // namespace praetor::http
