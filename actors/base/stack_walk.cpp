#include "actors/base/stack_walk.hpp"

#include <csetjmp>
#include <unwind.h>

namespace praetor::actors {
namespace {

// Where to go on after a fault; null: this thread walks no stack.
thread_local sigjmp_buf* way_out = nullptr;

struct frame_walk {
  std::uintptr_t* out;
  std::size_t max;
  std::size_t count = 0;
};

_Unwind_Reason_Code on_frame(_Unwind_Context* at, void* data) {
  auto& so_far = *static_cast<frame_walk*>(data);
  int is_exact = 0;
  auto address = _Unwind_GetIPInfo(at, &is_exact);
  if (address == 0)
    return _URC_END_OF_STACK; // behind the first function of the thread
  // The only exact address is where the signal came; before it are the frames
  // of its handler. A caller's address is behind its call.
  if (so_far.count > 0 || is_exact != 0)
    so_far.out[so_far.count++] = is_exact != 0 ? address : address - 1;
  return so_far.count < so_far.max ? _URC_NO_REASON : _URC_END_OF_STACK;
}

} // namespace

// An unwinder built for glibc 2.35 or later takes no lock. That of the portable
// build takes the loader's recursive lock on the list of libraries.
std::size_t walk_interrupted_stack(std::uintptr_t* out, std::size_t max) {
  frame_walk so_far{out, max};
  sigjmp_buf here;
  if (sigsetjmp(here, 1) != 0) {
    way_out = nullptr;
    return 0;
  }
  way_out = &here;
  _Unwind_Backtrace(on_frame, &so_far);
  way_out = nullptr;
  return so_far.count;
}

void give_up_stack_walk() {
  if (way_out)
    siglongjmp(*way_out, 1);
}

} // namespace praetor::actors
