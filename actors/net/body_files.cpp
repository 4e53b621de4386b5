#include "actors/net/body_files.hpp"

#include <algorithm>
#include <sys/mman.h>
#include <unistd.h>

namespace praetor::actors::io {

body_files::~body_files() {
  for (auto& one : slots_)
    clear(one);
}

// Misra and Gries, "Finding repeated elements": a body without a slot takes one
// send from each of the others, so those that stay are the most frequent.
void body_files::note(const body_ptr& body) {
  if (!body || body->size() < body_bytes_min || body->size() > bytes_max)
    return;
  clear_expired();
  auto found = std::ranges::find(slots_, body.get(), &slot::body);
  if (found == slots_.end())
    found = std::ranges::find(slots_, nullptr, &slot::body);
  if (found == slots_.end()) {
    for (auto& one : slots_)
      if (--one.sends == 0)
        clear(one);
    return;
  }
  if (!found->body)
    *found = {body.get(), body};
  if (found->sends < sends_before_file && ++found->sends == sends_before_file)
    make_file(*found);
}

int body_files::file_of(const std::string& body) const {
  if (bytes_ == 0 || body.size() < body_bytes_min)
    return -1;
  auto found = std::ranges::find(slots_, &body, &slot::body);
  return found == slots_.end() || found->owner.expired() ? -1 : found->file;
}

void body_files::sweep() {
  if (bytes_ > 0)
    clear_expired();
}

void body_files::clear_expired() {
  for (auto& one : slots_)
    if (one.body && one.owner.expired())
      clear(one);
}

// Without a descriptor or memory to spare, the body goes on being copied.
void body_files::make_file(slot& of) {
  auto size = of.body->size();
  if (of.file >= 0 || bytes_ + size > bytes_max)
    return;
  int file = ::memfd_create("answer", MFD_CLOEXEC);
  if (file < 0)
    return;
  if (::write(file, of.body->data(), size) != static_cast<ssize_t>(size)) {
    ::close(file);
    return;
  }
  of.file = file;
  of.file_bytes = size;
  bytes_ += size;
}

void body_files::clear(slot& one) {
  if (one.file >= 0)
    ::close(one.file);
  bytes_ -= one.file_bytes;
  one = {};
}

body_files& own_body_files() {
  static thread_local body_files own;
  return own;
}

} // namespace praetor::actors::io
