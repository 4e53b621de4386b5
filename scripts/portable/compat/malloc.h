#pragma once

// Adds a function of glibc 2.33, which libraries/compat.cpp defines.
#include_next <malloc.h>

struct mallinfo2 {
  size_t arena, ordblks, smblks, hblks, hblkhd;
  size_t usmblks, fsmblks, uordblks, fordblks, keepcost;
};

extern "C" struct mallinfo2 mallinfo2() __asm__("praetor_mallinfo2");
