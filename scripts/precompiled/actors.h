#include "actors/runtime/caf/caf_prelude.hpp"

#include "actors/base/log_line.hpp"
#include "actors/messages/interfaces.hpp"
#include "actors/messages/shared_state.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/runtime/loop.hpp"
#include "http/action.hpp"
#include "scripts/precompiled/http.h"

#include <caf/actor_system.hpp>
#include <caf/send.hpp>

#include <filesystem>
