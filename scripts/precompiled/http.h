#include "scripts/precompiled/standard.h"

#include <boost/json.hpp>
