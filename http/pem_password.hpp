#pragma once

namespace praetor::http {

/// The password callback for every OpenSSL function that reads PEM. Without
/// one, encrypted input blocks the thread at a prompt on the terminal.
inline int no_pem_password(char* /*buffer*/, int /*size*/, int /*is_writing*/,
                           void* /*context*/) {
  return -1;
}

} // namespace praetor::http
