// Calls on their way to the leader, and what the leader does with them. A leader's own calls take
// the same way, without a connection.
#include <algorithm>
#include <utility>

#include "node/running_node.h"
#include "raft/wire.h"

namespace raft::node {

namespace {

constexpr std::uint64_t mostQuestions = 100'000;
constexpr std::uint64_t mostReads = maxWaitingBytes / bytesOfACall;
// Finding the calls that are late takes a look at all of them, so it happens only so often.
constexpr Duration expiryPause = std::chrono::milliseconds(5);

std::unexpected<Error> refuse(const Reason& why) { return notDone(why.code, why.text); }

std::unexpected<Error> overloaded() {
  return notDone(Error::Code::Overloaded, "Too many calls wait at this member. Try again later.");
}

}  // namespace

// Why this member takes no more calls.
Reason RunningNode::refusal() const {
  return {Error::Code::Stopped,
          sentenceOf(event::Stopped{stoppedBecause_.code, stoppedBecause_.text})};
}

void RunningNode::propose(std::string command, Time deadline, Callback<std::string> done) {
  if (phase_ != Phase::Running) return done(refuse(refusal()));
  if (command.size() > maxCommandBytes) {
    return done(
        notDone(Error::Code::TooLarge, words("The command has ", command.size(),
                                             " bytes, and the limit is ", maxCommandBytes, ".")));
  }
  if (!log_.problem().empty()) return done(refuse(whyNotWriting()));
  if (proposals_.bytes() + command.size() > maxWaitingBytes) return done(overloaded());
  proposals_.add(std::move(command), deadline, std::move(done));
}

void RunningNode::read(Time deadline, Callback<> done) {
  if (phase_ != Phase::Running) return done(refuse(refusal()));
  if (reads_.size() >= mostReads) return done(overloaded());
  reads_.add(deadline, std::move(done));
}

void RunningNode::add(std::string address, Time deadline, Callback<ServerId> done) {
  if (phase_ != Phase::Running) return done(refuse(refusal()));
  if (!isPrintableAddress(address)) {
    return done(notDone(Error::Code::BadAddress, "An address is HOST:PORT."));
  }
  wishes_.add(std::move(address), deadline, std::move(done));
}

void RunningNode::remove(ServerId id, Time deadline, Callback<> done) {
  if (phase_ != Phase::Running) return done(refuse(refusal()));
  wishes_.remove(id, deadline, [done = std::move(done)](const Result<ServerId>& result) {
    done(result ? Result<>() : Result<>(std::unexpected(result.error())));
  });
  tickAt_ = askAgainAt_ = {};
}

void RunningNode::transfer(std::optional<ServerId> to, Time deadline, Callback<ServerId> done) {
  if (phase_ != Phase::Running) return done(refuse(refusal()));
  if (to && !ServerSet::canHold(*to)) {
    return done(notDone(Error::Code::NoSuchMember, words("There is no member ", *to, ".")));
  }
  wishes_.transfer(to.value_or(0), deadline, std::move(done));
  tickAt_ = askAgainAt_ = {};
}

Time RunningNode::nextExpiry() const {
  const Time first =
      std::min({proposals_.nextDeadline(), reads_.nextDeadline(), wishes_.nextDeadline()});
  return std::max(first, expiredAt_ + expiryPause);
}

void RunningNode::expireCalls(Time now, const Reason& why) {
  expiredAt_ = host_.now();
  proposals_.expire(now, why);
  reads_.expire(now, why);
  wishes_.expire(now, why, settings_.names);
}

RunningNode::Route RunningNode::route() const {
  const std::optional<ServerId> leader = server_.leader();
  if (!leader) return {};
  if (*leader == server_.id) return {.term = server_.currentTerm};
  const LinkId link = links_.to(*leader);
  return link == 0 ? Route{} : Route{server_.currentTerm, link};
}

// A connection loses nothing until it closes, and a leader drops nothing until its term is over. So
// calls are sent again only when the route changes.
void RunningNode::forward() {
  const Route now = route();
  const bool again = now.term != route_.term || now.link != route_.link;
  route_ = now;
  if (!route_.exists() || !isActive()) return;
  if (again) askAgainAt_ = {};
  proposals_.send(server_.id, roster_.starts, again,
                  [this](const machine::Request& batch) { submit(batch); });
  const std::optional<std::uint64_t> ticket = reads_.ask(again);
  if (!ticket) return;
  if (route_.link != 0) return links_.send(route_.link, AskReadIndex{route_.term, *ticket});
  confirm(0, *ticket);
  if (applier_.isFree()) reads_.serve(applier_.lastApplied());  // a single voter needs no answers
}

bool RunningNode::submit(const machine::Request& request) {
  if (!route_.exists()) return false;
  const std::string bytes = wire::bytesOf(request);
  if (route_.link == 0) {
    append(bytes);
  } else {
    links_.send(route_.link, Forward{route_.term, bytes});
  }
  return true;
}

bool RunningNode::askToHandOver(ServerId to) {
  if (leads(route_.term)) handOver(to);
  if (route_.link != 0) links_.send(route_.link, HandOver{route_.term, to});
  return route_.exists();
}

bool RunningNode::leads(Term term) const {
  return server_.isLeader() && server_.currentTerm == term;
}

// Returns false if too much waits already. It keeps the request even then, and the sender's
// connection closes.
bool RunningNode::append(std::string_view request) {
  const auto time = static_cast<std::uint64_t>(std::max(host_.wallTime(), Duration(0)).count());
  toPropose_.emplace_back(wire::bytesOf(machine::Stamped{time, random_.next(), request}));
  bytesToPropose_ += request.size() + bytesOfACall;
  return bytesToPropose_ <= maxWaitingBytes;
}

// During a transfer, or with too much uncommitted, the entries wait for a later turn.
void RunningNode::proposeAppended() {
  if (toPropose_.empty()) return;
  if (server_.isLeader()) {
    if (server_.as<Leader>()->beyond.transfer) return;
    step(Propose{toPropose_});
    if (effects_.proposed && std::holds_alternative<TooMuchUncommitted>(*effects_.proposed)) return;
  }
  toPropose_.clear();
  bytesToPropose_ = 0;
}

// Returns false if too many questions wait.
bool RunningNode::confirm(LinkId link, std::uint64_t ticket) {
  if (link != 0 && questions_.size() >= mostQuestions) return false;
  questions_.push_back({server_.lastRead + 1, link, ticket});  // the step may answer it already
  step(Read{});
  return true;
}

void RunningNode::answerQuestions(const Effects& effects) {
  const ReadId ended = std::max(effects.more->readable, effects.more->readsLost);
  for (; !questions_.empty() && questions_.front().id <= ended; questions_.pop_front()) {
    const Question& question = questions_.front();
    if (question.id > effects.more->readable) continue;
    if (question.link == 0) reads_.noteAnswer(question.ticket, server_.commitIndex);
    links_.send(question.link, ReadIndex{question.ticket, server_.commitIndex});
  }
}

// Requires a leader.
void RunningNode::handOver(ServerId to) {
  if (server_.as<Leader>()->beyond.transfer) return;
  const std::optional<ServerId> next = to == ServerId{0} ? bestSuccessor(server_, links_) : to;
  // A transfer to a member that is down would only stop all commands for a while.
  if (!next || links_.to(*next) == 0) return;
  proposeAppended();
  step(TransferLeadership{*next});
}

}  // namespace raft::node
