#pragma once

// Stores the values of messages that have one of our types. For each list of
// types, CAF's own class brings over a hundred functions to compile; this one
// has four for each single type, and a table. caf_prelude.hpp includes it.

#include <caf/detail/tuple_vals.hpp>

#include <string>
#include <string_view>
#include <tuple>

namespace praetor::actors {

/// What CAF does to a value whose type it does not know.
struct value_kind {
  std::uint16_t number;
  const std::type_info* type;
  caf::error (*save)(void*, caf::serializer&);
  caf::error (*load)(void*, caf::deserializer&);
  void (*print)(void*, caf::detail::stringification_inspector&);
  caf::type_erased_value_ptr (*copy)(void*);
};

template <class T>
struct kind_of_value {
  template <class Result, class Inspector>
  static Result show(void* value, Inspector& to) {
    return to(*static_cast<T*>(value));
  }
  static caf::type_erased_value_ptr copy(void* value) {
    return caf::make_type_erased_value<T>(*static_cast<T*>(value));
  }

  static constexpr std::uint16_t number = caf::type_nr<T>::value;
  static constexpr value_kind kind{number,
                                   number == 0 ? &typeid(T) : nullptr,
                                   show<caf::error, caf::serializer>,
                                   show<caf::error, caf::deserializer>,
                                   show<void>,
                                   copy};
};

struct values_shape {
  std::uint32_t token;
  std::size_t size;
  const value_kind* const* kinds;
};

template <class Base>
class erased_values : public Base {
public:
  std::size_t size() const noexcept override { return shape_.size; }
  std::uint32_t type_token() const noexcept override { return shape_.token; }
  caf::rtti_pair type(std::size_t at) const noexcept override {
    return {kind(at).number, kind(at).type};
  }
  const void* get(std::size_t at) const noexcept override {
    return places_[at];
  }
  void* get_mutable(std::size_t at) override { return places_[at]; }
  caf::error save(std::size_t at, caf::serializer& to) const override {
    return kind(at).save(places_[at], to);
  }
  caf::error load(std::size_t at, caf::deserializer& from) override {
    return kind(at).load(places_[at], from);
  }
  std::string stringify(std::size_t at) const override {
    std::string text;
    caf::detail::stringification_inspector to(text);
    kind(at).print(places_[at], to);
    return text;
  }
  using Base::copy;
  caf::type_erased_value_ptr copy(std::size_t at) const override {
    return kind(at).copy(places_[at]);
  }

protected:
  erased_values(const values_shape& shape, void* const* places)
      : shape_(shape), places_(places) {}

private:
  const value_kind& kind(std::size_t at) const { return *shape_.kinds[at]; }

  const values_shape& shape_;
  void* const* places_;
};

} // namespace praetor::actors

namespace caf::detail {

// CAF's libraries have their own code for messages of their own types.
template <class... Ts>
consteval bool has_foreign_type() {
  std::string_view signature = __PRETTY_FUNCTION__;
  return signature.find("praetor::") != signature.npos;
}
static_assert(has_foreign_type<int, praetor::actors::values_shape>() &&
                  !has_foreign_type<int, std::string>(),
              "__PRETTY_FUNCTION__ must spell out the template arguments");

template <class Base, class... Ts>
requires(has_foreign_type<Ts...>()) class tuple_vals_impl<Base, Ts...>
    : public praetor::actors::erased_values<Base> {
public:
  using data_type = std::tuple<Ts...>;

  template <class... Us>
  tuple_vals_impl(Us&&... values)
      : praetor::actors::erased_values<Base>(shape, places_),
        data_(std::forward<Us>(values)...) {
    note_places(std::index_sequence_for<Ts...>());
  }
  tuple_vals_impl(const tuple_vals_impl& other)
      : tuple_vals_impl(other.data_) {}

  data_type& data() { return data_; }
  const data_type& data() const { return data_; }

private:
  template <std::size_t... Is>
  void note_places(std::index_sequence<Is...>) {
    ((places_[Is] = &std::get<Is>(data_)), ...);
  }

  static constexpr const praetor::actors::value_kind* kinds[] = {
      &praetor::actors::kind_of_value<Ts>::kind...};
  static constexpr praetor::actors::values_shape shape{make_type_token<Ts...>(),
                                                       sizeof...(Ts), kinds};

  data_type data_;
  void* places_[sizeof...(Ts)];
};

} // namespace caf::detail
