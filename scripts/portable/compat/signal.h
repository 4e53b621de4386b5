// Since glibc 2.34 this header includes <unistd.h>, so the native build does
// not notice when a source omits that.
#include_next <signal.h>

#include <unistd.h>
