#pragma once

// A field that most records leave blank. It takes one pointer until it has a
// value, and otherwise behaves as that value: copies are independent, and a
// blank one equals `T{}`.

#include <concepts>
#include <memory>
#include <utility>

namespace praetor {

template <class T>
class rare {
public:
  /// Lends the value to be changed. A value that is blank afterwards takes no
  /// memory again.
  class editor {
  public:
    explicit editor(rare& of) : of_(of) {
      if (!of_.held_)
        of_.held_ = std::make_unique<T>();
    }
    editor(const editor&) = delete;
    editor& operator=(const editor&) = delete;
    ~editor() {
      if (of_.held_ && *of_.held_ == blank())
        of_.held_.reset();
    }
    T& operator*() const { return *of_.held_; }
    T* operator->() const { return of_.held_.get(); }

  private:
    rare& of_;
  };

  rare() = default;
  template <std::convertible_to<T> From>
  rare(From&& value) {
    if (T made = std::forward<From>(value); made != blank())
      held_ = std::make_unique<T>(std::move(made));
  }
  rare(const rare& other)
      : held_(other.held_ ? std::make_unique<T>(*other.held_) : nullptr) {}
  rare(rare&&) noexcept = default;
  rare& operator=(rare other) noexcept {
    held_ = std::move(other.held_);
    return *this;
  }

  const T& operator*() const { return held_ ? *held_ : blank(); }
  const T* operator->() const { return &**this; }
  /// Whether the value is not blank.
  explicit operator bool() const { return held_ != nullptr; }
  editor edit() { return editor(*this); }

  friend bool operator==(const rare& a, const rare& b) {
    return a.held_ == b.held_ || *a == *b;
  }

private:
  // Not a variable: records exist before `main` and after it.
  static const T& blank() {
    static const T* const made = new T{};
    return *made;
  }

  std::unique_ptr<T> held_;
};

/// For code that serves both directions of a format: the value of a const field
/// to be read, that of another to be changed.
template <class T>
const T* lend(const rare<T>& field) {
  return &*field;
}
template <class T>
typename rare<T>::editor lend(rare<T>& field) {
  return field.edit();
}

} // namespace praetor
