#include "torment/messaging/queue_judge.h"

#include <algorithm>
#include <format>
#include <map>
#include <utility>

#include "text/text.h"

namespace raft::torment {
namespace queue_judge {
namespace {

using linear::Outcome;
using Mistake = std::optional<std::string>;

struct Job {
  const Push* push = nullptr;
  const Pop* taker = nullptr;
  bool isInSecondList = false;  // at the end

  bool isMissing() const { return taker == nullptr && !isInSecondList; }
};

// A job that only a pop without a reply can explain, which must have begun before `until`.
struct Absence {
  const Push* push = nullptr;
  Duration until = {};
  std::string sentence = {};
};

// Gives each absence a pop of its own, and returns the first for which none is left. The earliest
// absence takes the pop that ends first: later ones can use any pop that it could, but for its end.
Mistake firstUnexplained(std::vector<Absence> absences, std::vector<const Pop*> pops) {
  const auto lastEffectOf = [](const Pop* pop) {
    return pop->call.end + (pop->isReturned ? Duration() : maxPopDelay);
  };
  std::ranges::stable_sort(absences, {}, &Absence::until);
  std::ranges::stable_sort(pops, {}, lastEffectOf);
  for (const Absence& absence : absences) {
    const auto found = std::ranges::find_if(pops, [&](const Pop* pop) {
      return pop->call.begin <= absence.until && lastEffectOf(pop) >= absence.push->call.begin;
    });
    if (found == pops.end()) return absence.sentence;
    pops.erase(found);
  }
  return std::nullopt;
}

class Judge {
 public:
  explicit Judge(const QueueHistory& history) : history_(history), pops_(history.pops) {
    for (const Push& push : history.pushes) jobs_[push.job].push = &push;
    // The final read counts as one pop after another.
    Duration time = history.finalRead.end;
    for (const std::string& job : history.waiting) {
      time += Duration(1);
      pops_.push_back({{history.finalRead.server, time, time}, job});
    }
  }

  QueueVerdict run() {
    Mistake mistake = matchDeliveries();
    if (!mistake) mistake = matchSecondList();
    if (!mistake) mistake = checkRemovals();
    if (!mistake) mistake = checkLosses();
    if (!mistake) mistake = checkOrder();
    if (mistake) return {std::format("In {}, {}", history_.name, *mistake)};
    QueueVerdict verdict;
    for (const auto& [name, job] : jobs_) {
      verdict.delivered += job.taker != nullptr && !isFinalRead(*job.taker) ? 1 : 0;
      verdict.lostWithReplies += job.isMissing() && job.push->call.isDone() ? 1 : 0;
    }
    return verdict;
  }

 private:
  bool isFinalRead(const Pop& pop) const { return &pop >= pops_.data() + history_.pops.size(); }
  std::string finalRead() const { return "the final read " + whereAndWhen(history_.finalRead); }
  std::string nameOf(const Pop& pop) const {
    return isFinalRead(pop) ? finalRead() : "the pop " + whereAndWhen(pop.call);
  }

  Mistake checkPushed(const std::string& name, const std::string& finder) const {
    const auto job = jobs_.find(name);
    if (job == jobs_.end()) {
      return std::format("{} got {}, which nobody pushed.", finder, text::quoted(name));
    }
    if (job->second.push->call.outcome != Outcome::NotDone) return std::nullopt;
    return std::format("{} got the job {}, although its push {} was refused.", finder, name,
                       whereAndWhen(job->second.push->call));
  }

  Mistake matchDeliveries() {
    for (const Pop& pop : pops_) {
      if (!pop.job) continue;
      if (Mistake mistake = checkPushed(*pop.job, nameOf(pop))) return mistake;
      if (const Pop* const other = std::exchange(jobs_[*pop.job].taker, &pop)) {
        return std::format("the job {} is duplicated: {} got it, and so did {}.", *pop.job,
                           nameOf(*other), nameOf(pop));
      }
    }
    return std::nullopt;
  }

  Mistake matchSecondList() {
    for (const std::string& name : history_.moved) {
      if (Mistake mistake = checkPushed(name, finalRead())) return mistake;
      Job& job = jobs_[name];
      const bool isWaiting = job.taker != nullptr && isFinalRead(*job.taker);
      if (std::exchange(job.isInSecondList, true) || isWaiting) {
        return std::format("the job {} is duplicated: {} has it twice.", name, finalRead());
      }
    }
    return std::nullopt;
  }

  Mistake checkRemovals() const {
    if (!history_.isReliable) return std::nullopt;
    for (const Pop& pop : history_.pops) {
      if (!pop.job) continue;
      const bool isThere = jobs_.at(*pop.job).isInSecondList;
      const Outcome outcome = pop.removal.outcome;
      const std::string begin = std::format("{} moved the job {}. Its LREM {}", nameOf(pop),
                                            *pop.job, whereAndWhen(pop.removal));
      if (outcome == Outcome::Mismatch) return begin + " did not find it exactly once.";
      if (outcome == Outcome::Ok && isThere) {
        return std::format("{} removed it, but {} has it.", begin, finalRead());
      }
      if (outcome == Outcome::NotDone && !isThere) {
        return std::format("{} was refused, but {} lacks it.", begin, finalRead());
      }
    }
    return std::nullopt;
  }

  std::vector<const Pop*> popsWithoutReply() const {
    std::vector<const Pop*> found;
    for (const Pop& pop : pops_) {
      if (pop.call.outcome == Outcome::Unknown) found.push_back(&pop);
    }
    return found;
  }

  static std::string lossOf(const Push& push) {
    return std::format("the job {} is lost: its push {} was acknowledged", push.job,
                       whereAndWhen(push.call));
  }

  Mistake checkLosses() const {
    std::vector<const Pop*> pops = popsWithoutReply();
    std::erase_if(pops, [&](const Pop* pop) { return pop->isReturned || history_.isReliable; });
    const char* const excuse =
        history_.isReliable ? "" : " No pop of unknown outcome is left that could have taken it.";
    std::vector<Absence> absences;
    for (const Push& push : history_.pushes) {
      if (!push.call.isDone() || !jobs_.at(push.job).isMissing()) continue;
      absences.push_back({&push, history_.finalRead.end,
                          std::format("{}, no consumer got it, and {} lacks it.{}", lossOf(push),
                                      finalRead(), excuse)});
    }
    return firstUnexplained(std::move(absences), std::move(pops));
  }

  // A pop that timed out has missed the pushes that its own member had acknowledged by this time.
  // That member has served two later ones while the pop waited. So it had the time to act on the
  // earlier ones, however slow the machine or the network is.
  Duration missedUntil(const Pop& pop) const {
    const Duration timedOut = std::min(pop.call.end, pop.call.begin + pop.timeout);
    std::vector<Duration> begins;
    for (const Push& push : history_.pushes) {
      const Call& call = push.call;
      if (call.isDone() && call.server == pop.call.server && call.end < timedOut) {
        begins.push_back(call.begin);
      }
    }
    std::ranges::sort(begins, std::greater());
    return begins.size() < 2 ? Duration::min() : begins[1] - maxWakeDelay;
  }

  // A pop that is done shows that the jobs which were pushed before these times had left the queue.
  struct Witness {
    const Pop* pop = nullptr;
    Duration anywhere = {};
    Duration atItsServer = Duration::min();
  };

  std::vector<Witness> witnesses() const {
    std::vector<Witness> all;
    for (const Pop& pop : pops_) {
      if (!pop.call.isDone()) continue;
      all.push_back(pop.job ? Witness{&pop, jobs_.at(*pop.job).push->call.begin}
                            : Witness{&pop, pop.call.begin, missedUntil(pop)});
    }
    std::ranges::stable_sort(all, {}, [](const Witness& each) { return each.pop->call.end; });
    return all;
  }

  std::string sentenceAbout(const Job& job, const Pop& passer) const {
    const Push& push = *job.push;
    std::string evidence = nameOf(passer) + " timed out";
    if (passer.job) {
      evidence = std::format("{} got {}, which was pushed later, {}", nameOf(passer), *passer.job,
                             whereAndWhen(jobs_.at(*passer.job).push->call));
    }
    if (job.taker == nullptr) return std::format("{}, but {}.", lossOf(push), evidence);
    return std::format(
        "the job {} {}: its push {} was acknowledged, but {}. Only then did {} get it.", push.job,
        passer.job ? "is out of order" : "lay there while a consumer waited",
        whereAndWhen(push.call), evidence, nameOf(*job.taker));
  }

  std::optional<Absence> absenceOf(const Job& job, const std::vector<Witness>& all) const {
    const Call& push = job.push->call;
    const auto first = std::ranges::find_if(all, [&](const Witness& each) {
      return push.end < each.anywhere ||
             (push.server == each.pop->call.server && push.end <= each.atItsServer);
    });
    const bool isPassed = push.isDone() && first != all.end() &&
                          (job.taker == nullptr || first->pop->call.end < job.taker->call.begin);
    if (job.taker == nullptr && job.isInSecondList) {
      return Absence{
          job.push, isPassed ? first->pop->call.end : history_.finalRead.end,
          std::format("the job {} went to no consumer, but {} has it in the second list.",
                      job.push->job, finalRead())};
    }
    if (!isPassed) return absenceAtEnd(job);
    return Absence{job.push, first->pop->call.end, sentenceAbout(job, *first->pop)};
  }

  // A lost job uses up its pop. And that pop took the first job, so all earlier ones were away.
  std::optional<Absence> absenceAtEnd(const Job& job) const {
    const Push& push = *job.push;
    if (!push.call.isDone()) return std::nullopt;
    if (job.taker == nullptr) return Absence{&push, history_.finalRead.end, lossOf(push) + "."};
    if (!isFinalRead(*job.taker)) return std::nullopt;
    for (const auto& [name, later] : jobs_) {
      const Call& call = later.push->call;
      if (later.taker != nullptr || !call.isDone() || call.begin <= push.call.end) continue;
      return Absence{&push, history_.finalRead.end,
                     std::format("the job {} has left the queue, but {} still has the earlier {}.",
                                 name, finalRead(), push.job)};
    }
    return std::nullopt;
  }

  Mistake checkOrder() const {
    const std::vector<Witness> all = witnesses();
    std::vector<Absence> absences;
    for (const Push& push : history_.pushes) {
      const Job& job = jobs_.at(push.job);
      std::optional<Absence> absence = absenceOf(job, all);
      if (!absence) continue;
      // A move never gives its job back, so it explains none that was in the queue later.
      if (history_.isReliable && job.taker != nullptr) return absence->sentence;
      absences.push_back(std::move(*absence));
    }
    const Mistake mistake = firstUnexplained(std::move(absences), popsWithoutReply());
    if (!mistake) return std::nullopt;
    return *mistake + " No pop without a reply is left that could have taken it before.";
  }

  const QueueHistory& history_;
  std::vector<Pop> pops_;
  std::map<std::string, Job> jobs_ = {};
};

std::string resultOf(const Pop& pop, bool isReliable) {
  if (pop.isReturned && isReliable) return ": its client left, and any job is in the second list";
  if (pop.isReturned) return ": its client left, and any job went back";
  return pop.call.isDone() ? ": " + text::printable(pop.job.value_or("timed out")) : "";
}

}  // namespace
}  // namespace queue_judge

QueueVerdict judgeQueue(const QueueHistory& history) { return queue_judge::Judge(history).run(); }

std::string linesOf(const QueueHistory& history) {
  std::multimap<Duration, std::string> byTime;
  const auto add = [&](const char* what, const Call& call, const std::string& rest) {
    byTime.emplace(call.begin, std::format("{} {}{}\n", what, whereAndWhen(call), rest));
  };
  for (const Push& push : history.pushes) add("push", push.call, ": " + push.job);
  for (const Pop& pop : history.pops) {
    const std::string result = queue_judge::resultOf(pop, history.isReliable);
    add("pop", pop.call, result);
    if (history.isReliable && pop.job) add("LREM", pop.removal, result);
  }
  add("final read", history.finalRead,
      text::printable(std::format(": waiting are [{}], moved are [{}]",
                                  text::andList(history.waiting), text::andList(history.moved))));
  std::string lines;
  for (const auto& [time, line] : byTime) lines += line;
  return lines;
}

}  // namespace raft::torment
