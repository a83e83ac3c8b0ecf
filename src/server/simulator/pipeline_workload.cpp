// Each pipeline has its own keys, so its replies follow from its commands, up to the first that a
// fault has hit. Its counters must also end as those replies say.
#include <algorithm>
#include <array>
#include <deque>
#include <set>

#include "simulator/workload.h"

namespace raft::simulator {
namespace {

constexpr std::array<const char*, 2> pipelineDatabases = {"0", "5"};

// What the keys of one pipeline hold, in each of those databases.
struct PipelineKeys {
  std::string counter;
  std::string list = counter + ":list";
  std::size_t database = 0;
  std::array<int, 2> counts = {};
  std::array<std::deque<std::string>, 2> jobs = {};
  std::set<std::string> popped = {};
};

// Some commands, and a check of the reply to the last, which also takes their effect.
struct Piece {
  Commands commands;
  std::function<bool(PipelineKeys&, const RespReply&)> fits;
  const char* counter = "pipelined commands";
};

bool isPlanned(const RespReply& reply) {
  return reply.errorCode() == "NOPERM" || reply.text.starts_with("ERR unknown command") ||
         reply.text.starts_with("EXECABORT Transaction discarded because of previous errors") ||
         reply.text.contains("does not support in scripts");
}

bool hasCounted(PipelineKeys& keys, const RespReply& reply) {
  return reply.text == std::to_string(++keys.counts.at(keys.database));
}

bool hasRead(const PipelineKeys& keys, const RespReply& reply) {
  const int count = keys.counts.at(keys.database);
  return reply.text == (count == 0 ? "" : std::to_string(count));
}

// A job may return if its member was in trouble.
bool hasPopped(PipelineKeys& keys, const RespReply& reply) {
  std::deque<std::string>& jobs = keys.jobs.at(keys.database);
  if (reply.kind == RespReply::Kind::Null) return jobs.empty();
  if (!keys.popped.insert(poppedIn(reply)).second) return true;
  if (jobs.empty() || jobs.front() != poppedIn(reply)) return false;
  jobs.pop_front();
  return true;
}

auto inTransaction(auto fits) {
  return [fits](PipelineKeys& keys, const RespReply& reply) {
    return !reply.elements.empty() && fits(keys, reply.elements.back());
  };
}

std::vector<Piece> singlePieces(const PipelineKeys& own, std::size_t database, std::string job) {
  const auto selects = [database](PipelineKeys& keys, const RespReply& reply) {
    keys.database = database;
    return reply.text == "OK";
  };
  const auto pushes = [job](PipelineKeys& keys, const RespReply& reply) {
    keys.jobs.at(keys.database).push_back(job);
    return !reply.isError();
  };
  return {{{{"INCR", own.counter}}, hasCounted},
          {{{"GET", own.counter}}, hasRead},
          {{{"EVAL", "return redis.call('GET', KEYS[1])", "1", own.counter}}, hasRead},
          {{{"SELECT", pipelineDatabases.at(database)}}, selects},
          {{{"RPUSH", own.list, job, job + "b"}, {"RPOP", own.list}}, pushes},
          {{{"BLPOP", own.list, "0.02"}}, hasPopped, "pipelined pops"}};
}

std::vector<Piece> transactionPieces(const PipelineKeys& own, std::size_t database) {
  const Words multi = {"MULTI"};
  const Words exec = {"EXEC"};
  const Words count = {"INCR", own.counter};
  const Words watch = {"WATCH", own.counter};
  const Words select = {"SELECT", pipelineDatabases.at(database)};
  const auto countsThere = [database](PipelineKeys& keys, const RespReply& reply) {
    keys.database = database;
    return hasCounted(keys, reply);
  };
  const auto countsOnce = [](PipelineKeys& keys, const RespReply& reply) {
    ++keys.counts.at(keys.database);
    return reply.kind == RespReply::Kind::Null;
  };
  const auto countsTwice = [](PipelineKeys& keys, const RespReply& reply) {
    ++keys.counts.at(keys.database);
    return hasCounted(keys, reply);
  };
  const auto aborts = [](PipelineKeys&, const RespReply& it) {
    return it.errorCode() == "EXECABORT";
  };
  const char* done = "pipelined transactions";
  const char* aborted = "pipelined transactions aborted";
  return {
      {{multi, count, exec}, inTransaction(hasCounted), done},
      {{multi, {"GET", own.counter}, exec}, inTransaction(hasRead), done},
      {{multi, select, count, exec}, inTransaction(countsThere), done},
      {{count, watch, multi, count, exec}, inTransaction(countsTwice), done},
      {{watch, count, multi, count, exec}, countsOnce, aborted},
      {{multi, count, {"NOSUCH"}, exec}, aborts, aborted},
      {{multi, select, count, {"EVAL", "redis.call('WAIT', 0, 0)", "0"}, exec}, aborts, aborted}};
}

class Pipelines final : public Workload {
 public:
  explicit Pipelines(World& world) : world_(world) {
    world.insist({{"ACL", "SETUSER", "piper", "on", ">pw", "~pipe:*", "+@all"}});
  }

  void start() override {
    for (const bool isNamed : {false, false, true}) {
      Client& client = world_.newClient();
      client.isResult = isPlanned;
      client.repeat(200ms, [this, &client, isNamed] { send(client, isNamed); });
    }
  }

  void judge() override {
    for (const PipelineKeys& keys : finished_) {
      for (std::size_t database = 0; database < pipelineDatabases.size(); ++database) {
        const RespReply count =
            world_.insist({{"SELECT", pipelineDatabases.at(database)}, {"GET", keys.counter}})
                .reply;
        if (!hasRead({.counter = {}, .database = database, .counts = keys.counts}, count))
          world_.timeline.fail(keys.counter + " has another count than its replies told");
      }
    }
  }

 private:
  std::vector<Piece> drawPieces(const PipelineKeys& keys, bool isNamed) {
    const auto isDenied = [](PipelineKeys&, const RespReply& it) {
      return it.errorCode() == "NOPERM";
    };
    std::vector<Piece> pieces;
    for (std::uint64_t left = 2 + world_.timeline.random.below(10); left > 0; --left) {
      const std::size_t database = world_.timeline.random.below(pipelineDatabases.size());
      std::vector<Piece> choice = singlePieces(keys, database, world_.newValue());
      choice.append_range(transactionPieces(keys, database));
      if (isNamed) choice.push_back({{{"INCR", "foreign"}}, isDenied, "pipelined denials"});
      pieces.push_back(world_.timeline.oneOf(choice));
    }
    return pieces;
  }

  void send(Client& client, bool isNamed) {
    const PipelineKeys keys = {"pipe:" + world_.newValue()};
    const std::vector<Piece> pieces = drawPieces(keys, isNamed);
    Commands commands = {{"SELECT", "0"}};
    if (isNamed) commands.insert(commands.begin(), {"AUTH", "piper", "pw"});
    const std::size_t first = commands.size();
    for (const Piece& piece : pieces) commands.append_range(piece.commands);
    client.call(commands, [this, &client, keys, pieces, first](const Answer& answer) {
      if (!check(client, keys, pieces, answer.replies, first)) client.leave(Departure::Close);
    });
  }

  // Returns false if a fault has hit the pipeline.
  bool check(const Client& client, PipelineKeys keys, const std::vector<Piece>& pieces,
             const std::vector<RespReply>& replies, std::size_t next) {
    const auto hasFailed = [](const RespReply& it) { return it.isError() && !isPlanned(it); };
    const std::size_t sound = std::ranges::find_if(replies, hasFailed) - replies.begin();
    for (const Piece& piece : pieces) {
      next += piece.commands.size();
      if (next > sound) return false;
      if (!client.expect(piece.fits(keys, replies[next - 1]), replies[next - 1])) return false;
      ++world_.timeline.counters[piece.counter];
    }
    finished_.push_back(std::move(keys));
    if (finished_.size() > 5) finished_.pop_front();
    return true;
  }

  World& world_;
  std::deque<PipelineKeys> finished_ = {};  // the last few
};

}  // namespace

std::unique_ptr<Workload> pipelineWorkload(World& world) {
  return std::make_unique<Pipelines>(world);
}

}  // namespace raft::simulator
