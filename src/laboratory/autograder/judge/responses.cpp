// The rules about responses to RPCs, and about the state that must survive a crash.
#include <algorithm>
#include <format>

#include "autograder/judge/judge.h"
#include "autograder/words.h"
#include "raft/fields.h"

namespace raft::autograder {
namespace {

using RpcKind = Rpc::Kind;

std::uint64_t acknowledgedBy(const Rpc& request, const Rpc& response) {
  return response.matchIndex.value_or(request.logIndex + request.entries.size());
}

// Calls visit(request, response) for each granted vote and each success that the step has sent.
// Requires that the messages have the paper's form.
void forEachAcceptance(const Record& record, const Step& step, auto visit) {
  if (step.cause != Step::Cause::Message) return;
  const std::optional<Rpc>& request = record.lineOf(record.messages[step.message]).rpc;
  for (const Line& line : step.effectiveLines()) {
    const auto* sent = std::get_if<SendLine>(&line);
    if (request && sent && sent->rpc && sent->rpc->accepted) visit(*request, *sent->rpc);
  }
}

}  // namespace

std::string Judge::formatErrorOf(const Step& step, const SendLine& line) const {
  if (!line.rpc) return {};
  const Rpc& rpc = *line.rpc;
  constexpr std::array names = {"A RequestVote", "A RequestVoteResponse", "An AppendEntries",
                                "An AppendEntriesResponse"};
  static_assert(std::size(names) == enumeratorCount<Rpc::Kind>);
  const std::string name = names.at(static_cast<std::size_t>(rpc.kind));
  if (!rpc.formatError.empty()) return name + " " + rpc.formatError;
  if (rpc.kind == RpcKind::RequestVote) return {};
  if (rpc.kind == RpcKind::AppendEntries) {
    // The first leader shows how the program numbers entries. A later mismatch is a bug of the
    // program, not another format.
    const auto first = std::ranges::find_if(
        terms_, [](const auto& each) { return each.second.leaderLog != nullptr; });
    const bool isFirst = first != terms_.end() && first->first == rpc.term;
    if (!isFirst || !step.after.log || step.after.term != rpc.term) return {};
    const Terms& log = *step.after.log;
    const bool fits = rpc.logIndex + rpc.entries.size() <= log.size() &&
                      (rpc.logIndex == 0 || log[rpc.logIndex - 1] == rpc.logTerm);
    return fits ? "" : name + " does not fit its sender's `log`, whose first entry has index 1";
  }
  const Message* message = received(step);
  const RpcKind requestKind =
      rpc.kind == RpcKind::VoteResponse ? RpcKind::RequestVote : RpcKind::AppendEntries;
  if (message && message->from == line.to) {
    const std::optional<Rpc>& request = record_.lineOf(*message).rpc;
    if (request && request->kind == requestKind) return {};
  }
  return name + " does not leave in the step of its request";
}

void Judge::checkResponses(const Step& step) {
  if (!record_.paperMessages) return;
  for (const Line& line : step.answer.lines) {
    const auto* sent = std::get_if<SendLine>(&line);
    if (sent && formatError_.empty()) formatError_ = formatErrorOf(step, *sent);
  }
  if (!formatError_.empty()) return;
  forEachAcceptance(record_, step, [&](const Rpc& request, const Rpc& response) {
    const ServerId requester = received(step)->from;
    const bool isVote = request.kind == RpcKind::RequestVote;
    const std::uint64_t term = step.before.term.value_or(response.term);
    if (request.term < term) {
      reportViolation(
          rule::oldTerm, {step.server, requester},
          std::format("{}, in term {}, {} {} of term {}.", step.server, term,
                      isVote ? "voted for the candidate" : "accepted a request of the leader",
                      requester, request.term),
          "Refuse requests of older terms.");
    }
    if (!isVote && !step.linesBeforeCrash) checkSuccess(step, requester, request, response);
  });
}

void Judge::checkSuccess(const Step& step, ServerId leader, const Rpc& request,
                         const Rpc& response) {
  const TermFacts& facts = terms_[request.term];
  if (!step.after.log || !facts.leaderLog) return;
  const Terms& own = *step.after.log;
  const Terms& theirs = *facts.leaderLog;
  const std::uint64_t claimed = acknowledgedBy(request, response);
  const std::size_t same = commonLength(own, theirs);
  if (claimed <= same || (same == theirs.size() && facts.mayBeLonger)) return;
  const auto say = [&](const std::string& sentence, const Advice& advice) {
    reportViolation(rule::success, {step.server, leader}, nameOf(step.server) + " " + sentence,
                    advice);
  };
  const std::uint64_t shown = request.logIndex + request.entries.size();
  const bool isEmpty = request.entries.empty();
  if (same >= shown) {
    say(std::format("acknowledged {}, but the request showed only {} to be its leader's.",
                    entriesOrNone(claimed), shown),
        "Acknowledge only up to the last entry of the request.");
  } else if (same < request.logIndex) {
    const std::size_t at = std::min({request.logIndex, own.size(), theirs.size()});
    const std::string but =
        same < at ? std::format("its entry {} is of term {}, and its leader's of term {}", same + 1,
                                own[same], theirs[same])
                  : "it has " + entriesOrNone(own.size());
    say(std::format("{} after entry {}, but {}.",
                    isEmpty ? "said yes to a heartbeat" : "accepted entries", request.logIndex,
                    but),
        isEmpty
            ? Advice("Refuse a request unless entry `prevLogIndex` has the term `prevLogTerm`. "
                     "A heartbeat is checked like any request.")
            : Advice("Refuse a request unless entry `prevLogIndex` has the term `prevLogTerm`."));
  } else if (same < std::min(own.size(), theirs.size())) {
    say(std::format("kept entry {} of term {}, where its leader sent one of term {}.", same + 1,
                    own[same], theirs[same]),
        "The leader's entry wins: delete the conflicting entry and all after it.");
  } else {
    say(std::format("acknowledged {}, but has {}.", entriesOrNone(claimed),
                    entriesOrNone(own.size())),
        "Append the entries of a request before you acknowledge them.");
  }
}

void Judge::trackDurableState(const Step& step) {
  const ReportedState& after = step.after;
  ServerHistory& history = historyOf(step.server);
  DurableState& durable = history.durable;
  const bool sendsToOthers = std::ranges::any_of(
      step.sent, [&](std::uint64_t id) { return record_.messages[id].to != step.server; });
  if (sendsToOthers && !step.linesBeforeCrash && after.term) {
    durable.term = *after.term;
    durable.votedFor = after.votedFor.value_or(0) == ServerId(0) ? 0 : history.vote.candidate;
    durable.votedInCrashedStep = false;
    durable.vote = history.vote;
  }
  if (!record_.paperMessages || !formatError_.empty()) return durable.acknowledged.clear();
  if (after.log) durable.acknowledged.resize(commonLength(durable.acknowledged, *after.log));
  forEachAcceptance(record_, step, [&](const Rpc& request, const Rpc& response) {
    const ServerId requester = received(step)->from;
    if (request.kind == RpcKind::RequestVote) {
      // A granted vote that is not in the state may be a pre-vote.
      if (!step.linesBeforeCrash || after.term != request.term || after.votedFor != requester)
        return;
      durable.term = request.term;
      durable.votedFor = requester;
      durable.votedInCrashedStep = true;
    } else if (after.log) {
      const std::size_t count = std::min(acknowledgedBy(request, response), after.log->size());
      if (count <= durable.acknowledged.size()) return;
      durable.acknowledged = *after.log;
      durable.acknowledged.resize(count);
      durable.acknowledgedInCrashedStep = step.linesBeforeCrash.has_value();
    }
  });
}

// Checks each part of the state in the first step that reports it after a restart.
void Judge::checkRestored(const Step& step) {
  const ReportedState& after = step.after;
  const ServerId server = step.server;
  const DurableState& durable = historyOf(server).durable;
  if (after.term && !step.before.term) {
    const ServerId vote = after.votedFor.value_or(durable.votedFor);
    const bool lostVote = durable.votedFor != ServerId(0) && vote != durable.votedFor &&
                          !terms_[durable.term].mayHaveLed.contains(vote);
    if (*after.term < durable.term || (*after.term == durable.term && lostVote)) {
      const std::string voted =
          std::format("{} voted for {} in term {}", server, durable.votedFor, durable.term);
      if (durable.votedInCrashedStep) {
        return reportViolation(
            rule::storedFirst, {server},
            voted + ", crashed right after it sent its vote, and restarted without it.",
            "Store first, then answer.");
      }
      return reportViolation(
          rule::stored, {server},
          lostVote ? voted + ", and restarted without that vote."
                   : std::format("{} sent a message in term {}, and restarted in term {}.", server,
                                 durable.term, *after.term),
          "Store `currentTerm` and `votedFor` whenever they change, and read them at a "
          "start.");
    }
  }
  if (!after.log || step.before.log) return;
  const std::size_t kept = commonLength(durable.acknowledged, *after.log);
  if (kept == durable.acknowledged.size()) return;
  reportViolation(
      rule::storedFirst, {server},
      std::format("{} acknowledged {}, {}and restarted with {}.", server,
                  entriesOrNone(durable.acknowledged.size()),
                  durable.acknowledgedInCrashedStep ? "crashed right after that line, " : "",
                  kept == 0 && !after.log->empty() ? "others" : entriesOrNone(kept)),
      durable.acknowledgedInCrashedStep
          ? Advice("Store first, then answer.")
          : Advice("Store the log whenever it changes, and read it at a start."));
}

}  // namespace raft::autograder
