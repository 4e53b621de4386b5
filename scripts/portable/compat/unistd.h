// Adds functions of glibc 2.30 and 2.34, which libraries/compat.cpp defines.
#include_next <unistd.h>

extern "C" __pid_t gettid() __asm__("praetor_gettid");
extern "C" void closefrom(int lowest) __asm__("praetor_closefrom");
