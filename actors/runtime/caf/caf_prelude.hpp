#pragma once

// The build includes this file before all else wherever CAF is used.

// Without exceptions, CAF's headers have to abort where they would throw. Only
// this one may see the macro: in others it changes the layout of actors.
#ifndef __cpp_exceptions
#include <caf/config.hpp>
#define CAF_NO_EXCEPTIONS
#include <caf/raise_error.hpp>
#undef CAF_NO_EXCEPTIONS
#define SPDLOG_NO_EXCEPTIONS
#endif

// A source without these would lay the same message out differently.
#include "actors/runtime/caf/message_match.hpp"
#include "actors/runtime/caf/message_values.hpp"
