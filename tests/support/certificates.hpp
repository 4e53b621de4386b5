#pragma once

// Certificates of a test's own, made when they are needed: nothing expires in
// the repository.

#include "actors/config/tls_files.hpp"
#include "http/pki/issue.hpp"

#include <string>

namespace praetor::tests {

/// Of an authority that vouches for itself.
http::issued_pair make_authority();

/// Of whoever is called so, by that authority.
http::issued_pair make_certificate(const http::issued_pair& authority,
                                   const std::string& name);

/// A node that shows the one and, if there is one, believes the other.
actors::tls_identity
make_identity(const http::issued_pair& own,
              const http::issued_pair* authority = nullptr);

} // namespace praetor::tests
