#include "simulator/queue_kinds.h"

namespace raft::simulator {
namespace {

Words scriptWithJob(const char* text) { return {"EVAL", text, "0", "JOB"}; }

QueueKind listFromLeft() {
  return {
      .pushes = {{"RPUSH", "queue", "JOB"},
                 scriptWithJob("redis.call('RPUSH', 'new', ARGV[1]) "
                               "redis.call('LMOVE', 'new', 'queue', 'LEFT', 'RIGHT')"),
                 scriptWithJob("if redis.call('RPUSHX', 'queue', ARGV[1]) > 0 then return end "
                               "redis.call('RPUSH', 'new', ARGV[1]) "
                               "redis.call('RENAME', 'new', 'queue')")},
      .pops = {{"BLPOP", "queue", "SECONDS"}, {"BLMPOP", "SECONDS", "2", "none", "queue", "LEFT"}},
      .waiting = "return redis.call('LRANGE', 'queue', 0, -1)"};
}

QueueKind listFromRight() {
  return {
      .pushes = {{"LPUSH", "queue", "JOB"},
                 scriptWithJob("redis.call('LPUSH', 'new', ARGV[1]) "
                               "redis.call('RPOPLPUSH', 'new', 'queue')")},
      .pops = {{"BRPOP", "none", "queue", "SECONDS"}, {"BLMPOP", "SECONDS", "1", "queue", "RIGHT"}},
      .waiting = R"(
            local jobs = {}
            for i = 1, redis.call('LLEN', 'queue') do
              jobs[i] = redis.call('LINDEX', 'queue', -i)
            end
            return jobs)"};
}

QueueKind withMoves(QueueKind list, Commands moves) {
  list.pops = std::move(moves);
  list.removal = {"LREM", "moved", "0", "JOB"};
  list.taken = "return redis.call('LRANGE', 'moved', 0, -1)";
  return list;
}

QueueKind lowestScores() {
  return {
      .pushes = {scriptWithJob("redis.call('ZADD', 'queue', redis.call('INCR', 'n'), ARGV[1])")},
      .pops = {{"BZPOPMIN", "queue", "SECONDS"}, {"BZMPOP", "SECONDS", "1", "queue", "MIN"}},
      .waiting = "return redis.call('ZRANGE', 'queue', 0, -1)"};
}

QueueKind highestScores() {
  return {
      .pushes = {scriptWithJob("redis.call('ZINCRBY', 'queue', redis.call('DECR', 'n'), ARGV[1])")},
      .pops = {{"BZPOPMAX", "queue", "SECONDS"}, {"BZMPOP", "SECONDS", "1", "queue", "MAX"}},
      .waiting = "return redis.call('ZREVRANGE', 'queue', 0, -1)"};
}

QueueKind consumerGroup() {
  return {.pushes = {{"XADD", "queue", "*", "job", "JOB"}},
          .pops = {{"XREADGROUP", "GROUP", "all", "worker", "COUNT", "1", "BLOCK", "MILLIS",
                    "STREAMS", "queue", ">"}},
          .waiting = R"(
            local lastDelivered = redis.call('XINFO', 'GROUPS', 'queue')[1][8]
            local jobs = redis.call('XRANGE', 'queue', '(' .. lastDelivered, '+')
            for i, entry in ipairs(jobs) do jobs[i] = entry[2][2] end
            return jobs)",
          .removal = {"XACK", "queue", "all", "ID"},
          .taken = R"(
            local jobs = redis.call('XPENDING', 'queue', 'all', '-', '+', 1000)
            for i, it in ipairs(jobs) do
              jobs[i] = redis.call('XRANGE', 'queue', it[1], it[1])[1][2][2]
            end
            return jobs)",
          .setUp = {"EVAL", "redis.pcall('XGROUP', 'CREATE', 'queue', 'all', 0, 'MKSTREAM')", "0"}};
}

}  // namespace

std::vector<QueueKind> queueKinds() {
  return {listFromLeft(),
          withMoves(listFromLeft(), {{"BLMOVE", "queue", "moved", "LEFT", "LEFT", "SECONDS"}}),
          listFromRight(),
          withMoves(listFromRight(), {{"BRPOPLPUSH", "queue", "moved", "SECONDS"},
                                      {"BLMOVE", "queue", "moved", "RIGHT", "RIGHT", "SECONDS"}}),
          lowestScores(),
          highestScores(),
          consumerGroup()};
}

}  // namespace raft::simulator
