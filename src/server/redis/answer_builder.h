// How the store writes the replies to one part of a request, within their limits.
#pragma once
#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

#include "redis/commands/command.h"
#include "redis/request.h"

namespace raft::redis {

class AnswerBuilder {
 public:
  // It appends to `bytes`, which must outlive it.
  AnswerBuilder(std::string& bytes, const RequestHeader& header, bool isTransaction,
                MachineVersion version)
      : bytes_(bytes),
        begin_(bytes.size()),
        protocol_(header.protocol),
        limit_(header.limits.replyBytes),
        version_(version),
        sharesLimit_(isTransaction || !limitsRepliesSingly(version)) {
    if (fitsLargestValue(version)) largest_ = {limit_ / 2, 2 * header.limits.requestBytes};
  }

  // Adds the reply that `write(Reply&)` writes, or an error if that exceeds the limit.
  void add(const auto& write) {
    lastBegin_ = bytes_.size();
    const std::size_t offset = beginReply(bytes_);
    written_ += offset - lastBegin_;
    Reply reply(bytes_, protocol_, room(), errorSizeIn(version_), largest_);
    write(reply);
    if (sharesLimit_) largest_ = reply.largest();
    written_ += reply.countedBytes();
    if (reply.isTruncated()) {
      bytes_.resize(offset);
      Reply instead(bytes_, protocol_, INT64_MAX, errorSizeIn(version_));
      const char* outcome = wasUnchanged_ ? "has taken nothing, since" : "has run, but";
      instead.error("ERR the command " + std::string(outcome) + " its reply passes the limit of " +
                    std::to_string(limit_) + " bytes (--max-reply)");
      written_ += instead.countedBytes();
    }
    endReply(bytes_, offset);
  }

  // Adds the reply that a command of this request writes.
  void add(RequestState& request, const auto& write) {
    add([&](Reply& reply) {
      write(reply);
      if (reply.isTruncated()) request.notePassed(PassedLimit::Reply);
      wasUnchanged_ = std::exchange(request.wasUnchanged, false);
    });
  }

  // Resolves the command, and adds the reply that `handle(spec, Reply&)` writes.
  void add(Args args, RequestState& request, const auto& handle) {
    const auto command = resolve(args, version_);
    add(request, [&](Reply& reply) {
      command ? handle(**command, reply) : reply.error(errorText(command.error(), args));
    });
  }

  // Puts the error for the limit in the place of the last reply, or of all of a transaction.
  void failAtLimit(const RequestState& request, bool isTransaction) {
    bytes_.resize(isTransaction ? begin_ : lastBegin_);
    const std::size_t offset = beginReply(bytes_);
    Reply(bytes_, protocol_)
        .error(limitErrorText(request.passedLimit, request.limits, isTransaction, version_,
                              request.unsupported));
    endReply(bytes_, offset);
  }

  // Makes room for so many replies like those that it has, up to the budget of an answer.
  void reserveTimes(std::size_t count) {
    if (begin_ == 0) bytes_.reserve(std::min(count * bytes_.size(), answerBudgetBytes));
  }

  std::uint64_t written() const { return written_; }
  std::uint64_t room() const {
    const std::uint64_t limit = limit_ + largest_.extraRoom();
    return sharesLimit_ ? limit - std::min(limit, written_) : limit;
  }
  // The replies to earlier parts count, too.
  bool isOverBudget() const {
    return begin_ + written() >= std::min(answerBudgetBytes, limit_ / answerBudgetDivisor);
  }
  std::string_view lastReply() const {
    std::string_view rest = std::string_view(bytes_).substr(lastBegin_);
    return takeReply(rest);
  }

 private:
  std::string& bytes_;
  std::uint64_t begin_;  // of this part's replies
  Protocol protocol_;
  std::uint64_t limit_;
  MachineVersion version_;
  bool sharesLimit_;  // among all replies
  LargestValue largest_ = {};
  std::uint64_t lastBegin_ = 0;  // where the last reply begins in `bytes_`
  std::uint64_t written_ = 0;    // counted bytes, with those of truncated replies: they were work
  bool wasUnchanged_ = false;    // the last command changed nothing
};

}  // namespace raft::redis
