#include "scripts/precompiled/standard.h"

#include <doctest/doctest.h>
