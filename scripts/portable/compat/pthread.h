// Adds a function of glibc 2.30, which libraries/compat.cpp defines.
#include_next <pthread.h>

extern "C" int pthread_cond_clockwait(
    pthread_cond_t* condition, pthread_mutex_t* mutex, clockid_t clock,
    const timespec* deadline) __asm__("praetor_cond_clockwait");
