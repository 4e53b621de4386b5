// Boost's headers call these functions in place of `throw`, which this folder
// is compiled without. They are reached only by a wrong use of Boost.

#include "protocol/base/assert.hpp"

#include <boost/throw_exception.hpp>

void boost::throw_exception(const std::exception& why) {
  praetor::base::assert_failed(why.what(), __FILE__, __LINE__);
}

void boost::throw_exception(const std::exception& why,
                            const boost::source_location& where) {
  praetor::base::assert_failed(why.what(), where.file_name(),
                               static_cast<int>(where.line()));
}
