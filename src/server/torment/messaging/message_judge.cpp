#include "torment/messaging/message_judge.h"

#include <algorithm>
#include <format>
#include <map>

#include "text/text.h"
#include "torment/history.h"

namespace raft::torment {
namespace message_judge {
namespace {

using Mistake = std::optional<std::string>;
using MessageId = std::size_t;  // the messages of a publication have consecutive ones
constexpr std::size_t notReceived = std::string::npos;

struct Sent {
  const Publication* publication = nullptr;
  const Message* message = nullptr;
  Duration happenedBy = Duration::max();  // the acknowledgement or first receipt, if there is any

  Duration begin() const { return publication->call.begin; }
};

// What one subscription has received.
struct Stream {
  const Subscription* subscription = nullptr;
  std::vector<MessageId> ids = {};
  std::vector<std::size_t> places = {};  // in `ids`, for each message

  bool has(MessageId id) const { return places[id] != notReceived; }
  bool wants(const Message& message) const {
    return std::ranges::count(subscription->channels, message.channel) != 0;
  }
};

class Judge {
 public:
  explicit Judge(const MessageHistory& history) : history_(history) {
    for (const Publication& publication : history.publications) {
      for (const Message& message : publication.messages) {
        ids_[message.text] = sent_.size();
        sent_.push_back({&publication, &message});
        if (publication.call.isDone()) sent_.back().happenedBy = publication.call.end;
      }
    }
  }

  Mistake run() {
    for (const Subscription& subscription : history_.subscriptions) {
      if (Mistake mistake = addStream(subscription)) return about(streams_.back(), *mistake);
    }
    for (const Stream& stream : streams_) {
      Mistake mistake = checkRealTime(stream);
      if (!mistake) mistake = checkGaps(stream);
      if (!mistake) mistake = checkAtomicity(stream);
      for (const Stream& other : streams_) {
        if (!mistake) mistake = compare(stream, other);
      }
      if (mistake) return about(stream, *mistake);
    }
    return std::nullopt;
  }

 private:
  static std::string about(const Stream& stream, const std::string& mistake) {
    return std::format("The subscription {} {}", whereAndWhen(stream.subscription->call), mistake);
  }

  std::string nameOf(MessageId id) const {
    const Sent& sent = sent_[id];
    return std::format("{} on {}, published {}", sent.message->text, sent.message->channel,
                       whereAndWhen(sent.publication->call));
  }

  static std::string timeOf(const Stream& stream, MessageId id) {
    return secondsOf(stream.subscription->receipts[stream.places[id]].time);
  }

  Mistake addStream(const Subscription& subscription) {
    Stream& stream = streams_.emplace_back(Stream{&subscription});
    stream.places.assign(sent_.size(), notReceived);
    for (const auto& [message, time] : subscription.receipts) {
      const auto found = ids_.find(message.text);
      if (found == ids_.end() || *sent_[found->second].message != message) {
        return std::format("got {} on {} at {}, which nobody published.",
                           text::quoted(message.text), text::quoted(message.channel),
                           secondsOf(time));
      }
      const MessageId id = found->second;
      if (const char* const why = whyNotDue(stream, id)) {
        return std::format("got {}, at {}, although {}.", nameOf(id), secondsOf(time), why);
      }
      stream.places[id] = stream.ids.size();
      stream.ids.push_back(id);
      sent_[id].happenedBy = std::min(sent_[id].happenedBy, time);
    }
    return std::nullopt;
  }

  const char* whyNotDue(const Stream& stream, MessageId id) const {
    const Call& call = sent_[id].publication->call;
    if (call.outcome == linear::Outcome::NotDone) return "that call was refused";
    if (!stream.wants(*sent_[id].message)) return "it did not ask for that channel";
    if (stream.has(id)) return "it had got it before";
    if (call.isDone() && call.end < stream.subscription->call.begin) return "it began later";
    return nullptr;
  }

  Mistake checkRealTime(const Stream& stream) const {
    if (stream.ids.empty()) return std::nullopt;
    MessageId latest = stream.ids.front();  // so far, by the beginning of its call
    for (const MessageId id : stream.ids) {
      if (sent_[id].happenedBy < stream.subscription->call.begin) {
        return std::format("got {}, although it began after another had got that at {}.",
                           nameOf(id), secondsOf(sent_[id].happenedBy));
      }
      if (sent_[id].happenedBy < sent_[latest].begin()) {
        return std::format("is out of order: it got {}, before {}, which had happened by {}.",
                           nameOf(latest), nameOf(id), secondsOf(sent_[id].happenedBy));
      }
      if (sent_[id].begin() > sent_[latest].begin()) latest = id;
    }
    return std::nullopt;
  }

  std::string gapBefore(const Stream& stream, MessageId missing, MessageId later) const {
    return std::format("has a gap: it never got {}, but at {} it got the later {}.",
                       nameOf(missing), timeOf(stream, later), nameOf(later));
  }

  Mistake checkGaps(const Stream& stream) const {
    for (MessageId id = 0; id < sent_.size(); ++id) {
      const Sent& sent = sent_[id];
      const bool isDue =
          stream.wants(*sent.message) && sent.begin() > stream.subscription->call.end;
      if (!isDue || stream.has(id)) continue;
      const auto later = std::ranges::find_if(
          stream.ids, [&](MessageId other) { return sent_[other].begin() > sent.happenedBy; });
      if (later != stream.ids.end()) return gapBefore(stream, id, *later);
    }
    return std::nullopt;
  }

  // The messages of one call follow each other, unless the connection ends between them.
  Mistake checkAtomicity(const Stream& stream) const {
    for (const MessageId id : stream.ids) {
      const Publication& publication = *sent_[id].publication;
      const MessageId first = ids_.at(publication.messages.front().text);
      std::vector<MessageId> due;
      for (std::size_t i = 0; i < publication.messages.size(); ++i) {
        if (stream.wants(publication.messages[i])) due.push_back(first + i);
      }
      const auto rank = static_cast<std::size_t>(std::ranges::find(due, id) - due.begin());
      const std::size_t place = stream.places[id];
      const bool lacksPrevious = rank > 0 && (place == 0 || stream.ids[place - 1] != due[rank - 1]);
      const bool lacksNext = rank + 1 < due.size() && place + 1 < stream.ids.size() &&
                             stream.ids[place + 1] != due[rank + 1];
      if (lacksPrevious || lacksNext) {
        return std::format("got {}, at {}, but not {} just {} it, which the same call published.",
                           nameOf(id), timeOf(stream, id),
                           sent_[due[lacksPrevious ? rank - 1 : rank + 1]].message->text,
                           lacksPrevious ? "before" : "after");
      }
    }
    return std::nullopt;
  }

  // Another subscriber shows the order of calls that overlap, which their times cannot.
  Mistake compare(const Stream& stream, const Stream& other) const {
    std::optional<MessageId> previous;
    std::optional<MessageId> skipped;
    for (const MessageId id : other.ids) {
      if (!stream.has(id)) {
        const bool isDue = previous || sent_[id].begin() > stream.subscription->call.end;
        if (!skipped && isDue && stream.wants(*sent_[id].message)) skipped = id;
        continue;
      }
      if (skipped) {
        return std::format("{} That is their order for the subscription {}.",
                           gapBefore(stream, *skipped, id), whereAndWhen(other.subscription->call));
      }
      if (previous && stream.places[id] < stream.places[*previous]) {
        return std::format("got {}, before {}. The subscription {} got them the other way round.",
                           nameOf(id), nameOf(*previous), whereAndWhen(other.subscription->call));
      }
      previous = id;
    }
    return std::nullopt;
  }

  const MessageHistory& history_;
  std::vector<Sent> sent_ = {};
  std::map<std::string, MessageId> ids_ = {};  // by the text
  std::vector<Stream> streams_ = {};
};

}  // namespace
}  // namespace message_judge

std::optional<std::string> judgeMessages(const MessageHistory& history) {
  return message_judge::Judge(history).run();
}

std::string linesOf(const MessageHistory& history) {
  const auto wordsOf = [](const Message& message) {
    return text::printable(message.text + " on " + message.channel);
  };
  std::string lines;
  for (const Publication& publication : history.publications) {
    std::vector<std::string> messages(publication.messages.size());
    std::ranges::transform(publication.messages, messages.begin(), wordsOf);
    lines +=
        std::format("publish {}: {}\n", whereAndWhen(publication.call), text::andList(messages));
  }
  for (const Subscription& subscription : history.subscriptions) {
    lines += std::format("subscription {}: {}\n", whereAndWhen(subscription.call),
                         text::andList(subscription.channels));
    for (const auto& [message, time] : subscription.receipts) {
      lines += std::format("  {}: {}\n", secondsOf(time), wordsOf(message));
    }
  }
  return lines;
}

}  // namespace raft::torment
