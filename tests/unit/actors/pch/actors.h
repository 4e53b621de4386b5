// The precompiled header of the actors' unit tests. It has no `#pragma once`,
// about which GCC warns when it compiles a header.

#include "actors/runtime/caf/caf_prelude.hpp"

#include "tests/support/stand_ins.hpp"

#include <doctest/doctest.h>
