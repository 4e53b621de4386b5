#pragma once

// The build includes this file before all else wherever CAF is used.
#define PRAETOR_CAF_PRELUDE

#include <caf/config.hpp>

#if CAF_VERSION != 1706
#error "this directory depends on the internals of CAF 0.17.6; see README.md"
#endif

// Without exceptions, CAF's headers have to abort where they would throw. Only
// this one may see the macro: in others it changes the layout of actors.
#ifndef __cpp_exceptions
#define CAF_NO_EXCEPTIONS
#include <caf/raise_error.hpp>
#undef CAF_NO_EXCEPTIONS
#define SPDLOG_NO_EXCEPTIONS
#endif

// A source without these would lay the same message out differently.
#include "actors/runtime/caf/message_match.hpp"
#include "actors/runtime/caf/message_values.hpp"
