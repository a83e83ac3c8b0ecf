// Takes a question apart, for event_question.cpp.
#pragma once
#include <algorithm>
#include <string>
#include <vector>

#include "scenario/language/event_question.h"
#include "scenario/language/event_words.h"
#include "scenario/language/phrase.h"

namespace raft::scenario::event_question {

inline constexpr std::size_t maxWords = 60;
// What follows them is a second clause, or a comparison. The question is about the first.
inline constexpr std::string_view conjunctions =
    "although though when after before while if instead rather but because since despite than "
    "until during";

inline bool isDigit(char c) { return '0' <= c && c <= '9'; }

// Takes a question apart: servers, entry, term and time go to `event`, all other words to `words`.
class Reader {
 public:
  Reader(std::string_view text, const Cast& cast) : in_(text), cast_(cast) {
    for (std::size_t count = 0; !in_.atEnd() && count < maxWords; ++count) {
      if (count != 0 && isAtSecondClause()) break;
      if (!takeCommand() && !takeNumbered() && !takeServer()) takeWord();
    }
    rest = in_.rest();
    const ServerSet subject = subject_;
    event.agent = event.passive ? byAgent_ : subject;
    event.patient = event.passive ? subject | object_ : object_ | byAgent_;
  }

  bool hasPresentTense() const {
    return words.size() > 1 && isAmong("is are do does has have can", words[1]);
  }
  // "Why is the commit index 0?" has no verb but "is", so it asks about a state.
  bool namesNoDeed() const {
    const auto isDeed = [](const std::string& word) { return word.ends_with("ing"); };
    return words.size() > 1 && isAmong("is are", words[1]) && !event.passive &&
           std::ranges::none_of(words, isDeed);
  }

  // The words of its form that no past event accounts for: "Should A crash?" does not ask why it
  // did. The answer about a given entry also tells what can still become of it.
  std::vector<std::string> unreadForm() const {
    std::vector<std::string> out;
    const bool asksCause = !words.empty() && isAmong("why how", words[0]);
    for (const std::string& word : words) {
      if (!event.thing && isAmong(asksCause ? "should" : "can could will would should where", word))
        out.push_back(word);
    }
    if (!rest.empty()) out.emplace_back(rest);
    return out;
  }

  Occurred event;
  std::vector<std::string> words;  // in small letters
  std::string stranger;            // a word that stands where a server's name would
  std::string_view rest;           // the second clause

 private:
  bool isAtSecondClause() const {
    const std::string word = lowered(in_.peek());
    if (word == "without") return in_.peek(1) != "waiting";  // as in the story of pipelining
    return isAmong(conjunctions, word) || (isAmong("and ,", word) && in_.peek(1) == "not");
  }
  bool hasOnlyFillers() const {
    return std::ranges::all_of(words,
                               [](const auto& its) { return isFiller(its) || its == "not"; });
  }

  // A command of the file, which may have several words.
  bool takeCommand() {
    const auto isNext = [&](const std::string& command) { return in_.accept(command); };
    const auto& all = cast_.commands.all();
    const std::size_t begin = in_.position();
    const auto found = std::ranges::find_if(all, isNext);
    const std::string_view word = in_.peek();
    if (found != all.end() && !isFiller(*found) && !serverCalled(*found)) {
      noteCommand(*found);
      return true;
    }
    in_.backTo(begin);
    const bool isOfClient = word.size() > 3 && word[0] == 'c' && isDigit(word[1]);  // c1.1
    if (found != all.end() || !(isOfClient || word.find_first_of("=^") != word.npos)) return false;
    const std::optional<EntryPattern> named = parseThing(in_.take()).value;
    if (!named || (!isOfClient && named->command &&
                   std::ranges::count(all, commandCalled(*named->command)) == 0)) {
      event.reading.unread.emplace_back(word);
    }
    if (named && named->index) thing() = *named;
    if (named && !named->index) noteCommand(commandCalled(named->command.value_or("")));
    return true;
  }
  // The replaced command counts if there are two: "replace X with Y", "Y replaces X".
  void noteCommand(const std::string& command) {
    const bool followsVerb = !words.empty() && !isFiller(words.back());
    if (!event.thing || !event.thing->command || followsVerb) thing().command = command;
  }
  // People do not mind the case of a command.
  std::string commandCalled(const std::string& word) const {
    const auto& all = cast_.commands.all();
    const auto found = std::ranges::find(all, lowered(word), lowered);
    return found == all.end() ? word : *found;
  }
  EntryPattern& thing() {
    words.emplace_back("entry");
    return event.thing ? *event.thing : event.thing.emplace();
  }

  // "entry 2", "term 3", "at 243 ms".
  bool takeNumbered() {
    const std::string word = lowered(in_.peek());
    const std::optional<std::uint64_t> number = parseCount(in_.peek(1));
    if (isAmong("at by around", word)) return takeTime();
    if (!number || !isAmong("entry index term", word)) return false;
    const bool isOfEntry = isTermOfEntry();
    if (word != "term") thing().index = Index(*number);
    if (word == "term") (isOfEntry ? thing().term : event.term) = Term(*number);
    // "Advance to term 2" is about the term; "win in term 2" only says when.
    const bool saysWhen = !words.empty() && isAmong("in of for", words.back()) && !hasOnlyFillers();
    if (word == "term" && !saysWhen && !isOfEntry) words.emplace_back("term");
    in_.backTo(in_.position() + 2);
    return true;
  }
  // "an entry from term 1" and "the term 1 entry" name the entry's term, not that of the event.
  bool isTermOfEntry() const {
    constexpr std::string_view nouns = "entry entries command commands no-op noop";
    if (isAmong(nouns, lowered(in_.peek(2)))) return true;
    return words.size() > 1 && isAmong("of from with", words.back()) &&
           isAmong(nouns, words[words.size() - 2]);
  }
  bool takeTime() {
    for (const std::size_t length : {2U, 1U}) {
      const std::string text = filled("{} {}", in_.peek(1), length == 2 ? in_.peek(2) : "");
      const std::optional<Duration> time = parseDuration(trimmed(text)).value;
      if (!time || in_.peek(length).empty()) continue;
      // People leave out the fraction of a millisecond that the story shows.
      event.until = Time(0) + *time + std::chrono::microseconds(text.contains('.') ? 0 : 999);
      in_.backTo(in_.position() + 1 + length);
      return true;
    }
    return false;
  }

  std::optional<ServerId> serverCalled(std::string_view name) const {
    const auto& all = cast_.servers;
    auto found = std::ranges::find(all, name);
    if (found == all.end() && !isFiller(name)) found = std::ranges::find(all, name, lowered);
    if (found == all.end()) return std::nullopt;
    return ServerId(static_cast<std::uint32_t>(found - all.begin()) + 1);
  }
  // "a" is server A in "why did a step down", and an article in "why did a follower crash".
  bool isServerA() const {
    const std::string next = lowered(in_.peek(1));
    const bool isNoun = isAmong(
        "leader follower candidate client server node new second third split message heartbeat "
        "command snapshot read write link partition majority learner term quorum log cluster "
        "committed crashed slow stale network minority no-op lease session",
        next);
    const bool followsAuxiliary = !hasSubject_ && !words.empty() && isFiller(words.back());
    const bool isDefined = followsAuxiliary && words[0] == "what" &&
                           isAmong("what is", words.back()) && !next.ends_with("ing");
    return in_.peek() == "a" && (next.empty() || (followsAuxiliary && !isNoun && !isDefined));
  }
  bool takeServer() {
    std::string name(in_.peek());
    for (const std::string_view possessive : {"'s", "’s"}) {
      if (name.ends_with(possessive)) name.resize(name.size() - possessive.size());
    }
    const bool isA = name == "a" && (name != in_.peek() || isServerA());
    std::optional<ServerId> server = serverCalled(isA ? "A" : name);
    const std::uint64_t number = name == "server" ? parseCount(in_.peek(1)).value_or(0) : 0;
    if (!server && 0 < number && number <= cast_.servers.size()) {
      server = ServerId(static_cast<std::uint32_t>(number));
      in_.take();
    }
    if (!server) return false;
    in_.take();
    if (subject_.contains(*server)) {
      words.emplace_back("itself");
      return true;
    }
    const std::string_view before = words.empty() ? std::string_view() : words.back();
    const bool continuesList = last_ && isAmong("and or ,", before);
    const bool isObject = hasSubject_ || (isAmong("for to from on", before) && !isAboutFate());
    if (!continuesList) last_ = before == "by" ? &byAgent_ : isObject ? &object_ : &subject_;
    last_->insert(*server);
    hasSubject_ = true;
    return true;
  }
  // "What happened to A" has its subject behind a preposition.
  bool isAboutFate() const {
    return words.size() > 1 && words[words.size() - 2].starts_with("happen");
  }

  void takeWord() {
    const std::string_view written = in_.take();
    std::string word = lowered(written);
    if (word.size() > 1 && std::string_view(".:;!?").contains(word.back())) word.pop_back();
    const bool isDenied =
        word.ends_with("n't") ||
        isAmong("didnt doesnt wasnt isnt cant hasnt havent arent werent dont wont couldnt wouldnt",
                word);
    if (word.ends_with("n't")) word.resize(word.size() - 3);
    if (word.ends_with("'s")) word.resize(word.size() - 2);
    if (isDenied && word.ends_with("nt")) word.resize(word.size() - 2);
    if (isDenied && isAmong("ca wo", word)) word = "can";
    noteGrammar(word);
    if (looksLikeName(written) && !words.empty() && !isKnown(word) && !isKey(written))
      stranger = written;
    if (word == "no-op" || word == "noop") thing().noop = true;
    for (const std::string_view name : messagesCalled(word)) event.messages.push_back(name);
    // "get" is a verb of its own only before a noun: "get a vote", but "get elected".
    const std::string next = lowered(in_.peek());
    const bool receives = isAmong("get gets got getting", word) && !isParticiple(next);
    const bool ceases = isAmong("stop stops stopped", word) && next.ends_with("ing") &&
                        !isAmong("being leading waiting accepting", next);
    words.push_back(receives ? "receive" : ceases ? "not" : word);
    if (isDenied) words.emplace_back("not");
  }
  bool looksLikeName(std::string_view word) const {
    const bool hasCapital = 'A' <= word[0] && word[0] <= 'Z';
    const bool isShort = word.size() == 1 || (word.size() == 2 && isDigit(word[1]));
    if (hasSubject_) return hasCapital && isShort && word != "X";  // X is a common key
    return hasCapital || (isShort && !isDigit(word[0]) && hasOnlyFillers());
  }
  bool isKnown(const std::string& word) const {
    return isFiller(word) || topicsAt({&word, 1}).words != 0 ||
           std::ranges::count(cast_.named, word) != 0 || isAmong("raft i", word);
  }
  bool isKey(std::string_view word) const {
    return word.starts_with("Set") || cast_.commands.keyInOtherCase(word) ||
           cast_.commands.keyInOtherCase(lowered(word));
  }
  static bool isParticiple(std::string_view word) {
    return word.ends_with("ed") ||
           isAmong("lost sent cut told thrown overwritten written chosen made stuck", word);
  }
  void noteGrammar(std::string_view word) {
    if (isAmong("is are was were be been get gets got", word)) mayBePassive_ = true;
    if (mayBePassive_ && isParticiple(word)) event.passive = true;
    if (word == "first") event.first = true;
    if (hasSubject_ || !hasOnlyFillers()) return;
    const bool isNew = !words.empty() && isAmong("new no", words.back());
    if (isAmong("leader leaders", word) && !isNew) event.role = RoleName::Leader;
    if (isAmong("follower followers", word)) event.role = RoleName::Follower;
    if (isAmong("candidate candidates", word)) event.role = RoleName::Candidate;
    // "leader A" names its subject after all.
    if (event.role && serverCalled(in_.peek())) event.role.reset();
    // In "who did A vote for", the subject is still to come.
    const bool isWho = word == "who" && !isAmong("did does do has didn't", lowered(in_.peek()));
    hasSubject_ =
        event.role || isWho || isAmong("nobody anybody anyone everyone they client", word);
  }

  Tokens in_;
  const Cast& cast_;
  ServerSet subject_ = {};
  ServerSet object_ = {};
  ServerSet byAgent_ = {};     // the servers after "by" in a passive clause
  ServerSet* last_ = nullptr;  // the set above that has the latest name
  bool hasSubject_ = false;
  bool mayBePassive_ = false;
};

}  // namespace raft::scenario::event_question
