// How tests print the values of the core: a struct as its fields that are not as it begins with, an
// entry as `index^term`.
#include <ostream>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>

#include "raft/fields.h"
#include "raft/raft_test_support.h"

namespace raft {

namespace {

std::string place(Index index, Term term) {
  return std::to_string(index.value) + "^" + std::to_string(term.value);
}

// "AppendEntries::Request".
template <class T>
std::string_view fullNameOf() {
  const std::string_view signature = __PRETTY_FUNCTION__;
  const std::uint64_t begin = signature.find("raft::", signature.find("T = ")) + 6;
  return signature.substr(begin, signature.find_first_of(";]", begin) - begin);
}

// Where the first of its entries stands, if the struct says so.
template <class T>
Index firstIn(const T& value) {
  if constexpr (requires { value.prevLogIndex; }) return value.prevLogIndex + 1;
  if constexpr (requires { Index{value.from}; }) return value.from;
  if constexpr (requires { Index{value.first}; }) return value.first;
  return 1;
}

struct Printer {
  std::ostream& os;
  Index first = 1;  // of the entries that are printed next

  template <class T>
    requires std::is_arithmetic_v<T>
  void print(T value) {
    os << std::boolalpha << value;
  }
  template <class T>
    requires std::is_enum_v<T>
  void print(T value) {
    os << nameOf(value);
  }
  template <class Tag, class Rep>
  void print(Number<Tag, Rep> number) {
    os << number.value;
  }
  void print(Time time) { os << time.count() << " us"; }
  void print(const Command& command) { os << '"' << command.bytes() << '"'; }
  void print(const ServerSet& servers) { list(servers, "{}"); }
  void print(const Configuration& configuration) {
    print(configuration.voters);
    if (configuration.isJoint()) os << " and ", print(configuration.nextVoters);
    if (!configuration.learners.empty()) os << " learners ", print(configuration.learners);
  }
  // A command that says no more than `index^term` is left out.
  void print(const Entry& entry) {
    const std::string name = place(first, entry.term);
    os << name;
    if (entry.type == EntryType::Noop) {
      os << " no-op";
    } else if (entry.type == EntryType::Configuration) {
      os << " configuration ";
      print(decode(entry.command));
    } else if (entry.command.bytes() != name) {
      os << ' ';
      print(entry.command);
    }
    ++first;
  }
  void print(const Entries& entries) { list(entries, "[]"); }
  void print(const Log& log) {
    if (log.baseIndex() > Index{0}) os << "after " << place(log.baseIndex(), log.baseTerm()) << ' ';
    first = log.baseIndex() + 1;
    print(log.from(first));
  }
  template <class T>
  void print(const std::vector<T>& all) {
    list(all, "[]");
  }
  template <class T>
  void print(const std::optional<T>& value) {
    value ? print(*value) : void(os << '-');
  }
  template <class T>
  void print(const Rare<T>& value) {
    value ? print(*value) : void(os << '-');
  }
  template <class... T>
  void print(const std::variant<T...>& value) {
    std::visit([&](const auto& held) { print(held); }, value);
  }
  void print(const Effects::More& more) { print(*more.operator->()); }
  template <class Any>
  void print(const OneOf<Any>& value) {
    value.visit([&](const auto& held) { print(held); });
  }
  void print(const Server& server) {
    os << "Server{";
    print(static_cast<const Figure2&>(server));
    os << "  ";
    print(static_cast<const Extensions&>(server));
    os << '}';
  }
  template <PlainStruct T>
  void print(const T& value) {
    os << fullNameOf<T>() << '{';
    const char* gap = "";
    const std::string_view* name = fieldNames<T>.data();
    const auto field = [&](const auto& its, const auto& atFirst) {
      const bool said = !std::is_same_v<decltype(its), const Settings&> && !(its == atFirst);
      if (said) {
        os << std::exchange(gap, "  ") << *name << ' ';
        first = firstIn(value);
        print(its);
      }
      ++name;
    };
    const T fresh{};
    withFields(value, [&](const auto&... its) {
      withFields(fresh, [&](const auto&... atFirst) { (field(its, atFirst), ...); });
    });
    os << '}';
  }

  template <class List>
  void list(const List& all, const char* brackets) {
    os << brackets[0];
    const char* gap = "";
    for (const auto& each : all) {
      os << std::exchange(gap, " ");
      print(each);
    }
    os << brackets[1];
  }
};

}  // namespace

Entry entryAt(Index index, Term term) {
  return {.term = term, .command = std::string_view(place(index, term))};
}

template <class T>
  requires(placeOf<T, Printed> < std::variant_size_v<Printed>)
void PrintTo(const T& value, std::ostream* os) {
  Printer{*os}.print(value);
}

template <class Variant>
struct Printers;
template <class... T>
struct Printers<std::variant<T...>> {
  static constexpr std::tuple<void (*)(const T&, std::ostream*)...> all{&PrintTo<T>...};
};
template struct Printers<Printed>;

}  // namespace raft
