#include "simulator/user_judge.h"

#include <algorithm>
#include <format>

namespace raft::simulator {
namespace {

bool surelyPrecedes(const Call& first, const Call& second) {
  return first.isDone() && first.end < second.begin;
}

bool mayPrecede(const Call& first, const Call& second) {
  return first.outcome != linear::Outcome::NotDone && !surelyPrecedes(second, first);
}

// The rights whose grant, or whose revocation, may be in force at some time of the call.
Rights possibleRights(const UserHistory& history, Rights UserChange::* effect, const Call& call) {
  Rights all = 0;
  for (const UserChange& change : history.changes) {
    if (!mayPrecede(change.call, call)) continue;
    Rights lasting = change.*effect;
    for (const UserChange& later : history.changes) {
      if (surelyPrecedes(change.call, later.call) && surelyPrecedes(later.call, call))
        lasting &= ~(later.grants | later.revokes);
    }
    all |= lasting;
  }
  return all;
}

}  // namespace

bool mustBeDenied(const UserHistory& history, const UserAttempt& attempt) {
  const auto endsLogin = [&](const UserChange& change) {
    return change.deletes && surelyPrecedes(attempt.login, change.call) &&
           surelyPrecedes(change.call, attempt.call);
  };
  return (attempt.needs & ~possibleRights(history, &UserChange::grants, attempt.call)) != 0 ||
         std::ranges::any_of(history.changes, endsLogin);
}

bool mustPass(const UserHistory& history, const UserAttempt& attempt) {
  const auto mayEndLogin = [&](const UserChange& change) {
    return change.deletes && mayPrecede(attempt.login, change.call) &&
           mayPrecede(change.call, attempt.call);
  };
  return (attempt.needs & possibleRights(history, &UserChange::revokes, attempt.call)) == 0 &&
         std::ranges::none_of(history.changes, mayEndLogin);
}

std::optional<std::string> judgeUser(const UserHistory& history) {
  for (const UserAttempt& attempt : history.attempts) {
    if (attempt.isDenied ? mustPass(history, attempt) : mustBeDenied(history, attempt)) {
      return std::format(
          "{}{}{}, after a login {}", attempt.what,
          attempt.isDenied ? " is denied despite its rights " : " passes without a right ",
          whereAndWhen(attempt.call), whereAndWhen(attempt.login));
    }
  }
  return std::nullopt;
}

}  // namespace raft::simulator
