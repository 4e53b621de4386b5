#pragma once

// Matches a message to a handler. CAF's own class describes the handler's
// parameters anew for each message, and has its library compare them; this one
// compares in place, with a sixth of the instructions. caf_prelude.hpp
// includes it.

#include <caf/match_case.hpp>

namespace praetor::actors {

/// The value at this place of the message, or null if it is no `T`. An atom has
/// to have its value, too.
template <class T>
void* value_at(const caf::type_erased_tuple& values, std::size_t at) {
  constexpr auto number = caf::type_nr<T>::value;
  auto [found, type] = values.type(at);
  if (found != number)
    return nullptr;
  if constexpr (number == 0)
    if (type != &typeid(T) && *type != typeid(T))
      return nullptr;
  auto* value = const_cast<void*>(values.get(at));
  if constexpr (caf::is_atom_constant<T>::value)
    if (*static_cast<caf::atom_value*>(value) != T::get_value())
      return nullptr;
  return value;
}

/// A handler with these parameters.
template <class... Parameters>
struct handler_of {
  static constexpr auto token =
      caf::make_type_token<std::decay_t<Parameters>...>();

  /// Calls it, if the values match, and shows `visitor` what it returns.
  template <class F>
  static caf::match_case::result
  call(F& handler, caf::detail::invoke_result_visitor& visitor,
       const caf::type_erased_tuple& values) {
    if (values.size() != sizeof...(Parameters))
      return caf::match_case::no_match;
    return call(handler, visitor, values,
                std::index_sequence_for<Parameters...>());
  }

private:
  template <class F, std::size_t... Is>
  static caf::match_case::result
  call(F& handler, caf::detail::invoke_result_visitor& visitor,
       const caf::type_erased_tuple& values, std::index_sequence<Is...>) {
    [[maybe_unused]] void* found[sizeof...(Is) + 1];
    if (!((found[Is] = value_at<std::decay_t<Parameters>>(values, Is)) && ...))
      return caf::match_case::no_match;
    // Other receivers of the message must not see what this one changes.
    if constexpr ((caf::detail::is_mutable_ref<Parameters>::value || ...))
      if (values.shared()) {
        auto own = caf::message::copy(values);
        return call(handler, visitor, own.content());
      }
    if constexpr (std::is_void_v<decltype(handler(
                      argument<Parameters>(found[Is])...))>) {
      handler(argument<Parameters>(found[Is])...);
      visitor(caf::unit);
      return caf::match_case::match;
    } else {
      auto answer = handler(argument<Parameters>(found[Is])...);
      return visitor.visit(answer) ? caf::match_case::match
                                   : caf::match_case::skip;
    }
  }

  template <class Parameter>
  static decltype(auto) argument(void* value) {
    using type = std::decay_t<Parameter>;
    if constexpr (caf::is_atom_constant<type>::value)
      return type();
    else
      return *static_cast<type*>(value);
  }
};

} // namespace praetor::actors

namespace caf {

// The layout is that of CAF's class, which its libraries may use for the same
// handlers.
template <class F>
requires std::is_class_v<F>
class trivial_match_case<F> : public match_case {
  using handler =
      detail::tl_apply_t<typename detail::get_callable_trait<F>::arg_types,
                         praetor::actors::handler_of>;

public:
  trivial_match_case(F f) : match_case(handler::token), fun_(std::move(f)) {}

  result invoke(detail::invoke_result_visitor& visitor,
                type_erased_tuple& values) override {
    return handler::call(fun_, visitor, values);
  }

private:
  F fun_;
};

} // namespace caf
