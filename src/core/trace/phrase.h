// Sentences as patterns, so that the code shows each as a reader sees it.
//
//   const Phrase say(names);
//   say("votes for % in term %", candidate, term)      "votes for A in term 2"
//   say("% {has|have} it", holders)                    {one|many} follows the gap before it
//   say("refuse[s] [its|their] vote")                  [one|many] follows the subject: `many`
//
// A pattern can also name fields of structs, and choose between texts by their values:
//
//   say.of("asks $from{again? again} for {its vote|their votes}", {votesRequested})
//   say.of("{why=forged?$from did not send it|round?it is of round $round|it is late}", …)
//
// The first alternative whose condition is true counts. A field alone is true unless it is false,
// 0, empty or absent. `why=forged` is true if the text of the field is "forged".
#pragma once
#include <algorithm>
#include <concepts>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "raft/fields.h"
#include "trace/notation.h"

namespace raft::trace {

void aPatternNeedsAGapForEachArgument();  // not constexpr: the compiler stops here

// A literal with a % for each argument.
template <class... Args>
struct Pattern {
  template <class Text>
    requires std::convertible_to<const Text&, std::string_view>
  consteval Pattern(const Text& literal) : text(literal) {
    if (std::ranges::count(text, '%') != sizeof...(Args)) aPatternNeedsAGapForEachArgument();
  }
  std::string_view text;
};

// The text of a value.
struct Gap {
  Gap() = default;
  Gap(std::string reads) : text(std::move(reads)), holds(!text.empty()) {}
  Gap(const char* reads) : Gap(std::string(reads)) {}
  Gap(std::string reads, bool isMany, bool isSo)
      : text(std::move(reads)), many(isMany), holds(isSo) {}
  std::string text;
  bool many = false;   // for {one|many}
  bool holds = false;  // as a condition
};
// Named values that are not fields.
using Texts = std::vector<std::pair<std::string_view, Gap>>;

template <class T>
inline constexpr bool isCounter = false;  // a Term, an Index …
template <class Tag, class Rep>
inline constexpr bool isCounter<Number<Tag, Rep>> = true;

class Phrase {
 public:
  explicit Phrase(const Names& names, bool many = false) : names_(names), many_(many) {}
  const Names& names() const { return names_; }

  template <class... Args>
  std::string operator()(Pattern<std::type_identity_t<Args>...> pattern,
                         const Args&... args) const {
    const std::initializer_list<Gap> gaps = {gap(args)...};
    return fill(pattern.text, {.next = gaps.begin()});
  }

  // The text of the value. Returns nothing for a type without a text of its own.
  template <class T>
  auto gap(const T& value) const {
    if constexpr (std::same_as<T, ServerSet>) {
      return Gap{names_.of(value), value.size() > 1, !value.empty()};
    } else if constexpr (std::same_as<T, std::vector<ServerSet>>) {
      std::string out;
      for (const ServerSet& each : value) out += (out.empty() ? "" : " | ") + names_.of(each);
      return Gap{out};
    } else if constexpr (std::same_as<T, ServerId>) {
      return Gap{names_.of(value), false, true};
    } else if constexpr (std::same_as<T, Duration> || std::same_as<T, Time>) {
      return Gap{text(value), false, true};
    } else if constexpr (std::same_as<T, Command>) {
      return Gap{commandText(value), false, !value.bytes().empty()};
    } else if constexpr (std::same_as<T, Message>) {
      return Gap{std::string(messageName(value)), false, true};
    } else if constexpr (std::same_as<T, Envelope>) {
      return Gap{messageText(value.message, names_)};
    } else if constexpr (std::same_as<T, Configuration>) {
      return Gap{configurationText(value, names_), false, true};
    } else if constexpr (std::same_as<T, bool>) {
      return Gap{value ? "yes" : "no", false, value};
    } else if constexpr (std::is_enum_v<T>) {
      return Gap{std::string(nameOf(value)), false, true};
    } else if constexpr (std::integral<T>) {
      return Gap{text(static_cast<std::uint64_t>(value)), value != 1, value != 0};
    } else if constexpr (std::convertible_to<const T&, std::string_view>) {
      return Gap{std::string(value), false, true};
    } else if constexpr (requires { value.has_value(); }) {
      if constexpr (!std::is_void_v<decltype(gap(*value))>) {  // no pattern names it
        Gap out = value ? gap(*value) : Gap{names_.of(std::optional<ServerId>())};
        out.holds = value.has_value();
        return out;
      }
    } else if constexpr (std::same_as<T, Term>) {
      return gap(names_.shown(value).value);
    } else if constexpr (isCounter<T>) {
      return gap(value.value);
    }
  }
  // The fields that a pattern can name: those of a plain struct, or named texts. Keeps a reference.
  class Fields {
   public:
    template <class T>
    Fields(const T& all)
        : all_(&all), find_([](const void* all, std::string_view name, const Phrase& say) {
            return say.find(*static_cast<const T*>(all), name);
          }) {}

   private:
    friend Phrase;
    const void* all_;
    std::optional<Gap> (*find_)(const void* all, std::string_view name, const Phrase& say);
  };
  // Takes each field from the first struct that has it, directly or in one of its fields. Requires
  // that each gap finds one. A condition without its field is false.
  std::string of(std::string_view pattern, const std::vector<Fields>& fields) const {
    return fill(pattern, {.fields = &fields});
  }
  struct Cited {
    std::string text;
    std::string sections = {};  // of its last citation
  };
  // As of(), for a pattern with citations: "it is late <§5.1>" reads "it is late (§5.1)". An empty
  // citation prints nothing, and cancels the one before.
  Cited citing(std::string_view pattern, const std::vector<Fields>& fields) const;

 private:
  struct Source {  // the values for the gaps
    const Gap* next = nullptr;
    const std::vector<Fields>* fields = nullptr;
    bool many = false;  // the previous gap
  };

  std::optional<Gap> find(const Texts& all, std::string_view name) const;
  template <PlainStruct T>
  std::optional<Gap> find(const T& all, std::string_view name) const {
    std::optional<Gap> found;
    eachField(all, [&](std::string_view field, const auto& value) {
      if constexpr (!std::is_void_v<decltype(gap(value))>) {
        if (field == name) found = gap(value);
      }
    });
    eachField(all, [&](std::string_view, const auto& value) {
      if constexpr (PlainStruct<std::remove_cvref_t<decltype(value)>>) {
        if (!found) found = find(value, name);
      }
    });
    return found;
  }
  std::optional<Gap> field(std::string_view name, const Source& source) const;
  std::string_view chosen(std::string_view alternatives, bool many, const Source& source) const;
  std::string fill(std::string_view pattern, Source source) const;
  // Without `sections`, a < is plain text.
  std::string fill(std::string_view pattern, Source source, std::string* sections) const;

  const Names& names_;
  bool many_;
};

// The fields of the message's RPC.
Phrase::Fields fieldsOf(const Message& message);

}  // namespace raft::trace
