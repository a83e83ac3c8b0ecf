#include "redis/store.h"

#include <chrono>
#include <utility>

#include "redis/request.h"

namespace raft::redis {

namespace {

constexpr std::string_view snapshotMagic = "RLSTORE1";  // the digit is the format's version
// Plain commands stop here, so that one client's pipeline holds up neither others nor heartbeats.
constexpr std::size_t enoughAnswerBytes = std::size_t{256} << 10;
constexpr std::uint64_t enoughWork = 10'000'000;
// An entry may have the requests of hundreds of clients, and nothing else happens while it runs.
constexpr std::uint64_t enoughWorkOfAnEntry = 4 * enoughWork;
constexpr std::uint64_t workOfAnInstruction = 40;

// Builds the answer to one request.
class Answer {
 public:
  explicit Answer(const RequestHeader& header)
      : protocol_(header.protocol), limit_(header.limits.replyBytes) {}

  // `write` gets a Reply, and writes one.
  void add(const auto& write) {
    const std::size_t place = beginReply(bytes_);
    Reply reply(bytes_, protocol_, limit_ - std::min<std::uint64_t>(limit_, place + dropped_));
    write(reply);
    if (reply.isCut()) {
      dropped_ += bytes_.size() - place;
      bytes_.resize(place);
      Reply(bytes_, protocol_)
          .error("ERR the command has run, but its reply passes the limit of " +
                 std::to_string(limit_) + " bytes (--max-reply)");
    }
    endReply(bytes_, place);
  }

  // `run` gets the command's row and a Reply.
  void add(Args args, const auto& run) {
    const auto command = resolve(args);
    add([&](Reply& reply) { command ? run(**command, reply) : reply.error(command.error()); });
  }

  std::uint64_t written() const { return bytes_.size() + dropped_; }
  bool isLongEnough() const { return written() >= std::min(enoughAnswerBytes, limit_ / 8); }
  std::string take() { return std::move(bytes_); }

 private:
  Protocol protocol_;
  std::uint64_t limit_;
  std::string bytes_ = {};
  std::uint64_t dropped_ = 0;  // of replies that were cut; writing them was work, too
};

std::string answerToNoRequest() {
  Answer answer(RequestHeader{});
  answer.add([](Reply& reply) { reply.error("ERR this member cannot read the request"); });
  return answer.take();
}

bool mayNeedMemory(RequestReader& request) {
  bool may = false;
  for (Args args = request.next(); !args.empty() && !may; args = request.next()) {
    const auto command = resolve(args);
    may = command && (*command)->has(Command::DenyOom);
  }
  request.rewind();
  return may;
}

// Adds the first reply of a transaction, and returns whether its commands run.
bool beginTransaction(RequestReader& request, const Database& data, Answer& answer) {
  const bool isRefused = isFull(data, request.header().limits) && mayNeedMemory(request);
  const bool hasChanged = std::ranges::any_of(request.header().watches, [&](const Watch& watch) {
    return data.keys.hasChanged(watch.key, watch.revision, watch.existed);
  });
  answer.add([&](Reply& reply) {
    if (!isRefused) return hasChanged ? reply.nullArray() : reply.ok();
    reply.error("EXECABORT Transaction discarded because of: " + std::string(outOfMemory));
  });
  return !isRefused && !hasChanged;
}

}  // namespace

std::string Store::apply(const Context& context, std::string_view bytes) {
  if (std::exchange(entry_, context.index) != context.index) workOfEntry_ = 0;
  if (workOfEntry_ >= enoughWorkOfAnEntry) return {};
  std::optional<RequestReader> request = RequestReader::open(bytes);
  if (!request) return answerToNoRequest();
  const RequestHeader& header = request->header();
  Run run = {.limits = header.limits, .random = {.seed = context.seed}};
  data_.keys.advance(std::chrono::floor<std::chrono::milliseconds>(context.time).count(),
                     run.random.next());
  Answer answer(header);
  if (header.isTransaction && !beginTransaction(*request, data_, answer)) return answer.take();
  for (Args args = request->next(); !args.empty(); args = request->next()) {
    answer.add(args, [&](const Command& command, Reply& reply) {
      execute(command, Call{args, reply, data_, run}, header.isTransaction);
    });
    if (header.isTransaction) continue;
    run.work += workOfAnInstruction * std::exchange(run.scriptInstructions, 0);
    if (answer.isLongEnough() || run.work >= enoughWork) break;
  }
  workOfEntry_ += run.work + (workOfAnInstruction * run.scriptInstructions) + answer.written();
  return answer.take();
}

std::optional<std::string> Store::read(std::string_view bytes, Millis clock,
                                       std::uint64_t seed) const {
  std::optional<RequestReader> request = RequestReader::open(bytes);
  if (!request) return answerToNoRequest();
  Run run = {.limits = request->header().limits, .random = {.seed = seed}};
  Answer answer(request->header());
  for (Args args = request->next(); !args.empty(); args = request->next()) {
    answer.add(args, [&](const Command& command, Reply& reply) {
      execute(command, Query{args, reply, data_, run});
    });
    if (std::max<Millis>(clock, 0) >= run.holdsUntil) return std::nullopt;
    if (answer.isLongEnough() || run.work >= enoughWork) break;
  }
  return answer.take();
}

void Store::Frozen::save(SnapshotSink& sink) const {
  sink.write(snapshotMagic);
  keys.save(sink);
  scripts.save(sink);
}

bool Store::load(SnapshotSource& source) {
  return source.read(snapshotMagic.size()) == snapshotMagic && data_.keys.load(source) &&
         data_.scripts.load(source) && source.left() == 0;
}

}  // namespace raft::redis
