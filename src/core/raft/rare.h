// A std::optional for values that are rarely there: it takes only the space of a pointer.
//
// Every step makes, copies, compares and clears roles and effects, so they keep rare values
// elsewhere.
#pragma once
#include <memory>
#include <optional>
#include <utility>

namespace raft {

template <class T>
class Rare {
 public:
  Rare() = default;
  Rare(std::nullopt_t) {}
  Rare(T value) : value_(std::make_unique<T>(std::move(value))) {}
  Rare(const Rare& other) {
    if (other) value_ = copyOf(*other);
  }
  Rare(Rare&&) noexcept = default;
  Rare& operator=(Rare other) noexcept {
    reset();
    value_ = std::move(other.value_);
    return *this;
  }
  ~Rare() { reset(); }

  explicit operator bool() const { return value_ != nullptr; }
  bool has_value() const { return value_ != nullptr; }
  T& operator*() { return *value_; }
  const T& operator*() const { return *value_; }
  T* operator->() { return value_.get(); }
  const T* operator->() const { return value_.get(); }
  T& emplace() { return *(value_ = make()); }
  void reset() {
    if (value_) destroy(std::move(value_));
  }

  bool operator==(const Rare& other) const {
    return value_ && other.value_ ? *value_ == *other.value_ : value_ == other.value_;
  }
  bool operator==(const T& value) const { return value_ && *value_ == value; }
  bool operator==(std::nullopt_t) const { return !value_; }

 private:
  // Not inlined, so that the code of a step stays short.
  [[gnu::noinline]] static std::unique_ptr<T> make() { return std::make_unique<T>(); }
  [[gnu::noinline]] static std::unique_ptr<T> copyOf(const T& value) {
    return std::make_unique<T>(value);
  }
  [[gnu::noinline]] static void destroy(std::unique_ptr<T>) {}

  std::unique_ptr<T> value_;
};

}  // namespace raft
