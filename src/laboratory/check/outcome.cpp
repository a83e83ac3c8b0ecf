#include "check/outcome.h"

#include <algorithm>
#include <ranges>
#include <string>
#include <string_view>
#include <utility>

#include "text/text.h"

namespace raft::check {
namespace {

using Kind = Form::Kind;
using linear::Function;

constexpr std::pair<Ending, std::string_view> endingWords[] = {
    {Ending::Done,
     "ok okay success succeeded successful done complete completed committed applied acked "
     "acknowledged"},
    {Ending::Absent, "notfound keynotfound errnokey nokey nosuchkey errnotfound"},
    {Ending::Mismatch, "mismatch errversion casfailed casmismatch preconditionfailed"},
    {Ending::Failed, "fail failed failure rejected refused aborted denied notapplied"},
    {Ending::Unknown,
     "unknown info indeterminate ambiguous uncertain maybe errmaybe pending incomplete timeout "
     "timedout crashed"},
};
// Parts of an error's text which show that the client gave up waiting.
constexpr std::string_view signsOfNoAnswer =
    "timeout timedout deadline cancel unknown indeterminate ambiguous maybe";
constexpr std::string_view signsOfAbsence =
    "notfound nokey nosuchkey notexist missingkey keyerror redisnil";
constexpr std::string_view signsOfMismatch = "match compar precondition differ casfail";
// What else an error may miss or find different: "leader not found", "term mismatch".
constexpr std::string_view signsOfCluster =
    "leader term host route member peer quorum session shard";
// Parts of names.
constexpr std::string_view signsOfSwap = "swap match equal updat chang modif replac writ store";
constexpr std::string_view signsOfRemoval = "delet remov exist";
constexpr std::string_view signsOfOutcome =
    "status outcome result verdict err fail succe unknown indeterm timeout timedout abort reject "
    "commit applied acked cancel exception";

// Whether `fits` holds for one of the words, which have blanks between them.
template <class Predicate>
bool anyWord(std::string_view words, Predicate fits) {
  return std::ranges::any_of(std::views::split(words, ' '), [&](const auto& word) {
    return fits(std::string_view(word.begin(), word.end()));
  });
}
bool isOneOf(std::string_view text, std::string_view words) {
  return anyWord(words, [&](std::string_view word) { return text == word; });
}
bool containsOneOf(std::string_view text, std::string_view words) {
  return anyWord(words, [&](std::string_view word) { return text.contains(word); });
}

bool isEmpty(const Form& form) {
  return form.kind == Kind::Nil || (form.kind == Kind::String && form.text.empty());
}

std::uint8_t flagOf(Role role) {
  return role == Role::Succeeded ? 1 : role == Role::Applied ? 2 : 4;
}

// The fields of a record, by what they say.
struct Evidence {
  const Field* done = nullptr;
  const Field* unknown = nullptr;
  const Field* failed = nullptr;
  const Field* denied = nullptr;  // "ok": false, which does not say why
  const Field* unswapped = nullptr;
  const Field* error = nullptr;
  const Field* empty = nullptr;      // "status": null
  std::optional<Ending> found = {};  // Absent or Mismatch
  std::uint8_t flags = 0;            // as in Success

  void add(const Field& field, Function function) {
    if (isEmpty(*field.value)) {
      if (field.role == Role::Status || field.role == Role::Succeeded) empty = &field;
    } else if (field.role == Role::Status) {
      addStatus(field);
    } else if (field.role == Role::Error) {
      addError(field);
    } else {
      addFlag(field, function);
    }
  }

  void addStatus(const Field& field) {
    const Form& value = *field.value;
    const auto code = text::parseCount(value.text).value_or(0);  // an HTTP status
    const auto ending = code / 100 == 2 ? Ending::Done : endingOfWord(value);
    if (ending == Ending::Done) {
      done = &field;
    } else if (ending == Ending::Unknown) {
      unknown = &field;
    } else if (ending == Ending::Failed) {
      failed = &field;
    } else if (ending) {
      found = ending;
    } else if (isOneOf(plainName(value.text), "error err")) {
      if (!error) error = &field;
    } else {
      unreadable(value.at, "{} found as {}: expected an outcome: ok, fail or unknown",
                 value.called(), text::quoted(field.name->text));
    }
  }

  void addError(const Field& field) {
    const auto ending = endingOfWord(*field.value);
    if (ending == Ending::Absent || ending == Ending::Mismatch) {
      found = ending;
    } else if (ending != Ending::Done &&
               !isOneOf(plainName(field.value->text), "false 0 nil <nil> none null")) {
      error = &field;
    }
  }

  void addFlag(const Field& field, Function function) {
    const std::optional<bool> truth = truthOf(*field.value);
    if (!truth) {
      unreadable(field.value->at, "{} found as {}: expected true or false", field.value->called(),
                 text::quoted(field.name->text));
    }
    const Role role = field.role;
    if (role == Role::Succeeded || (role == Role::Applied && function != Function::Read) ||
        (role == Role::Swapped && function == Function::CompareAndSet)) {
      (*truth ? done : role == Role::Swapped ? unswapped : denied) = &field;
      if (*truth) flags |= flagOf(role);
    }
    if (role == Role::Failed && *truth) denied = &field;
    if (role == Role::Rejected && *truth) failed = &field;
    if (role == (*truth ? Role::Unknown : Role::Returned)) unknown = &field;
  }

  // Requires that no field says "done" beside this one.
  void expectAlone(const Field& other) const {
    if (!done) return;
    unreadable(other.name->at,
               "{} says that this operation was not done, and {} that it was: expected one outcome",
               text::quoted(other.name->text), text::quoted(done->name->text));
  }

  Ended endingOfError() const {
    expectAlone(*error);
    if (endingOfWord(*error->value) == Ending::Failed) return {Ending::Failed};
    if (containsOneOf(plainName(error->value->text), signsOfNoAnswer)) return {Ending::Unknown};
    const Ending other = findingIn(*error->value);
    return denied ? Ended{Ending::Failed, denied, other} : Ended{Ending::Unknown, error, other};
  }

  Ended endingOfFailure() const {
    expectAlone(*failed);
    const Ending other = error ? findingIn(*error->value) : Ending::Failed;
    if (other != Ending::Failed) return {Ending::Failed, error, other};
    // Go writes "swapped": false for any failure.
    if (unswapped && !error && failed->role == Role::Status) {
      return {Ending::Failed, unswapped, Ending::Mismatch};
    }
    return {Ending::Failed};
  }

  Ended endingOfDenial(Function function) const {
    // The request of a compare-and-set may succeed while its comparison does not.
    const bool isCompared = function == Function::CompareAndSet && done;
    if (isCompared && (flags & flagOf(Role::Swapped)) == 0) return {Ending::Mismatch};
    expectAlone(*denied);
    return {Ending::Failed, denied, findingOf(function)};
  }
};

}  // namespace

bool Success::hasSwapped() const { return (flags & flagOf(Role::Swapped)) != 0; }

std::optional<Ending> endingOfWord(const Form& word) {
  if (!isWord(word)) return std::nullopt;
  const std::string plain = plainName(word.text);
  for (const auto& [ending, words] : endingWords) {
    if (isOneOf(plain, words)) return ending;
  }
  return std::nullopt;
}

Ended endingOf(std::span<Field* const> fields, Function function) {
  Evidence says;
  for (Field* const field : fields) {
    if (field->role < Role::Status) continue;
    field->isRead = true;
    says.add(*field, function);
  }
  if (says.unknown) {
    says.expectAlone(*says.unknown);
    return {Ending::Unknown};
  }
  if (says.found) return {.ending = *says.found, .success = {.isStated = true}};
  if (says.failed) return says.endingOfFailure();
  if (says.error) return says.endingOfError();
  if (says.denied) return says.endingOfDenial(function);
  if (says.unswapped) return {Ending::Mismatch};
  if (says.empty && !says.done) return {Ending::Unknown, says.empty};
  return {.success = {says.done != nullptr, says.flags}};
}

Ending findingOf(Function function) {
  return isQuestion(function) || function == Function::Delete ? Ending::Absent : Ending::Mismatch;
}

Ending findingIn(const Form& error) {
  // Jepsen's tests write [:key-does-not-exist "a text"].
  const std::string text = plainName(error.items.empty() ? error.text : error.items[0].text);
  if (containsOneOf(text, signsOfCluster) && !containsOneOf(text, "key value"))
    return Ending::Failed;
  if (text == "404" || containsOneOf(text, signsOfAbsence)) return Ending::Absent;
  const bool differs = isOneOf(text, "409 412") || containsOneOf(text, signsOfMismatch);
  return differs ? Ending::Mismatch : Ending::Failed;
}

bool deniesChange(const Field& field, Function function) {
  if (field.role != Role::Other || truthOf(*field.value) != false) return false;
  const std::string name = plainName(field.name->text);
  return function == Function::CompareAndSet
             ? field.value->kind == Kind::Boolean && containsOneOf(name, signsOfSwap)
             : function == Function::Delete && containsOneOf(name, signsOfRemoval);
}

bool confirmsRemoval(const Field& field, Function function) {
  return function == Function::Delete && field.role == Role::Other &&
         truthOf(*field.value) == true &&
         containsOneOf(plainName(field.name->text), signsOfRemoval);
}

bool isDetail(const Field& field) {
  return isOneOf(plainName(field.name->text), "retried isretry forwarded cached local final");
}

bool isErrorStatus(const Form& status) {
  const auto code = text::parseCount(status.text).value_or(0);
  return (code >= 400 && code < 600) || isOneOf(plainName(status.text), "error err");
}

bool mayTellOutcome(const Field& field) {
  const Form& value = *field.value;
  const std::string name = plainName(field.name->text);
  if (value.kind == Kind::Map) {
    return std::ranges::any_of(Fields(value).all, [](const Field& inner) {
      return (inner.role >= Role::Status && !isEmpty(*inner.value)) || mayTellOutcome(inner);
    });
  }
  // Other numbers are counts and times: "commit_index", "timeout_ms".
  if (value.kind == Kind::Number) {
    return name.ends_with("code") || name.ends_with("status") || name == "errno" || name == "rc";
  }
  if (isEmpty(value)) return false;
  const bool isBad = endingOfWord(value).value_or(Ending::Done) != Ending::Done ||
                     isOneOf(plainName(value.text), "error lost dropped");
  return isBad || containsOneOf(name, signsOfOutcome);
}

}  // namespace raft::check
