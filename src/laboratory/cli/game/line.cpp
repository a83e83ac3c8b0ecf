#include "cli/game/line.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <ranges>
#include <span>

#include "cli/game/advice.h"
#include "cli/game/words.h"
#include "scenario/language/event_question.h"
#include "text/text.h"

namespace raft::cli::game {
namespace line {
namespace {

using scenario::isAmong;
using scenario::lowered;
using scenario::Parsed;
using scenario::Wrong;
using enum Verb;

struct Spellings {
  Verb verb;
  std::string_view first;      // before the servers; a second word may also follow them
  std::string_view last = {};  // after the servers, as in "A fails"
};

// The first that fits counts, so phrases precede their first words.
constexpr Spellings spellings[] = {
    {Stop, "shut down,take down,bring down,turn off,power off,take offline"},
    {Start, "bring back,bring up,bring online,turn on,power on,wake up"},
    {TimeOut, "time out,start election,trigger election,force election,new election,make leader"},
    {Isolate, "cut off"},
    {Wait, "send heartbeat,send heartbeats"},
    {Mend,
     "fix,end partition,remove partition,stop partition,undo partition,restore network,restore "
     "link"},
    {Stop, "stop,crash,kill,fail,shutdown,halt,down",
     "suddenly stops responding,stops responding,fails,crashes,stops,dies,down,fail,crash"},
    {Start, "start,recover,revive,resume,unpause,unfreeze,restore,boot,up",
     "recovers,starts,resumes,returns,back,up"},
    {Restart, "restart,reboot", "restarts,reboots"},
    {Pause, "pause,freeze,suspend,hang", "pauses,freezes,hangs"},
    {TimeOut, "timeout,time-out,elect,election,campaign", "times out,out,timeout"},
    {Partition, "partition,split"},
    {Isolate, "isolate"},
    {Cut, "cut,disconnect,block,unlink"},
    {Mend, "heal,mend,reconnect,connect,rejoin,join,unpartition,unblock,repair,merge,link"},
    {Step, "disk,wipe,network,message,drop,lose,loss,suspect,transfer,snapshot"},
    {Send, "send,propose,submit"},
    {Write, "set,put,write,store,append,cas,delete,del,unset"},
    {Wait, "wait,sleep,run,advance,tick,step,skip,continue,heartbeat,heartbeats"},
    {Status,
     "status,state,votes,log,logs,info,ls,list,servers,nodes,cluster,values,term,terms,dump"},
    {Get, "get,read,query"},
    {Show, "show,print"},
    {Ask, "why,who,what,what's,when,where,which,how,is,are,was,did,does,has,can,explain"},
    {Undo, "undo,back"},
    {History, "history,moves"},
    {Save, "save"},
    {Load, "load,open"},
    {Help, "help,h,?,commands"},
    {Quit, "quit,exit,q,bye"},
};

std::vector<std::string> phrasesIn(std::string_view list) {
  std::vector<std::string> out;
  for (const auto part : std::views::split(list, ',')) out.emplace_back(part.begin(), part.end());
  return out;
}

// The words of `text` without the first one that is `word`. Nothing if there is none.
std::optional<std::string> without(std::string_view word, const std::string& text) {
  const std::size_t at = (" " + lowered(text) + " ").find(scenario::filled(" {} ", word));
  if (at == std::string::npos) return std::nullopt;
  return text.substr(0, at) + text.substr(std::min(text.size(), at + word.size()));
}

// "x=1", "Set X = 1" and "SetX 1", but not "send x=1".
bool isWrite(std::string_view text) {
  const auto [word, rest] = splitWord(text);
  const bool isSet = word.starts_with("set") && word.size() > 3 && !rest.empty();
  return word.contains('=') || isSet || rest.starts_with('=') ||
         isAmong(":= += -=", rest.substr(0, 2));
}

std::optional<Clause> withLeadingVerb(const std::string& text) {
  if (isWrite(text)) return Clause{Write, text};
  auto [word, rest] = splitWord(text);
  if (word.size() > 1 && std::string_view(":.!?").contains(word.back())) word.pop_back();
  for (const Spellings& each : spellings) {
    for (const std::string& phrase : phrasesIn(each.first)) {
      const auto [verb, particle] = splitWord(phrase);
      const std::optional<std::string> left = particle.empty() ? rest : without(particle, rest);
      if (verb != word || !left) continue;
      // In "send 100 heartbeats", the number is no time.
      if (phrase.contains("heartbeat") && text::parseCount(text::trimmed(*left)))
        return Clause{Wait, text};
      if (particle == "partition") return Clause{Mend, rest};
      const bool isWhole =
          each.verb == Write || each.verb == Step || each.verb == Status || each.verb == Ask;
      return Clause{each.verb, isWhole ? text : std::string(text::trimmed(*left))};
    }
  }
  if (word.starts_with("get") && rest.empty()) return Clause{Get, text.substr(3)};  // GetX
  return std::nullopt;
}

// "A fails", "the leader goes down".
std::optional<Clause> withTrailingVerb(std::string text) {
  if (text.ends_with('.')) text.pop_back();
  if (text.starts_with("A ") &&
      isAmong("follower leader candidate", splitWord(text.substr(2)).first))
    text[0] = 'a';
  for (const Spellings& each : spellings) {
    for (const std::string& phrase : phrasesIn(each.last)) {
      if (!lowered(text).ends_with(" " + phrase)) continue;
      const auto [servers, extra] =
          splitAt(text.substr(0, text.size() - phrase.size()), "is goes comes");
      if (withoutWords(extra, "now again").empty()) return Clause{each.verb, servers};
    }
  }
  return std::nullopt;
}

// Nothing without a verb that is known.
std::optional<Clause> withVerb(const std::string& typed) {
  const std::string text = unquoted(typed);
  const auto [word, rest] = splitWord(text);
  std::optional<Clause> after = rest.empty() ? std::nullopt : withLeadingVerb(rest);
  const bool announcesWrite =
      isAmong("client client: command cmd request replicate commit sends writes", word);
  if (announcesWrite && !isWrite(text)) {
    if (after && (after->verb == Write || after->verb == Send)) return after;
    return isAmong("sends writes command", splitWord(rest).first) ? withVerb(rest) : std::nullopt;
  }
  if (isAmong("leader network", lowered(text))) return Clause{Status};
  if (isAmong("reset", lowered(text)) || lowered(text) == "new game") return Clause{Undo, "all"};
  if (std::optional<Clause> clause = withLeadingVerb(text)) return clause;
  if (isAmong("please let simulate", word) ||
      (isAmong("a the", word) && rest.starts_with("client")))
    return withVerb(rest);
  if (text.ends_with('?')) return Clause{text.contains(' ') ? Ask : Show, text};
  return withTrailingVerb(text);
}

// "A split vote" takes two actions, and a fault "for 1s" three.
std::vector<Clause> expanded(const Clause& clause) {
  if (clause.verb == Partition && isAmong("vote votes", lowered(clause.rest)))
    return {{Stop, "leader"}, {TimeOut, "all"}};
  const std::size_t time = clause.rest.find(" for ");
  const bool isOfServer = clause.verb == Stop || clause.verb == Pause;
  const bool isOfNetwork = clause.verb == Partition || clause.verb == Isolate || clause.verb == Cut;
  if (time == std::string::npos || !(isOfServer || isOfNetwork)) return {clause};
  const std::string servers = clause.rest.substr(0, time);
  return {{.verb = clause.verb, .rest = servers, .isTemporary = true},
          {Wait, clause.rest.substr(time + 1)},
          {EndFault}};
}

std::optional<std::string> misspeltVerb(const std::string& text) {
  const std::vector<std::string> verbs = {"send",  "get",    "stop",    "start",     "restart",
                                          "pause", "resume", "isolate", "partition", "cut",
                                          "mend",  "heal",   "wait",    "timeout",   "status",
                                          "why",   "undo",   "save",    "help",      "quit"};
  return text::nearest(splitWord(afterWords(text, "please let not")).first, verbs);
}

Wrong unknownVerb(const std::string& text) {
  const std::optional<std::string> verb = misspeltVerb(text);
  const std::string guess = verb ? "; did you mean '" + *verb + "'?" : "";
  return {"{}", withHelp(text::quoted(text) + " is no action" + guess, text)};
}

// The words and separators of a line, up to a comment. Double quotes hold a word together.
std::vector<std::string_view> tokensOf(std::string_view line) {
  std::vector<std::string_view> tokens;
  std::size_t begin = 0;
  bool isQuoted = false;
  for (std::size_t i = 0; i <= line.size(); ++i) {
    const char c = i < line.size() ? line[i] : ' ';
    if (c == '"') isQuoted = !isQuoted && line.find('"', i + 1) != line.npos;
    if (isQuoted || !std::string_view(" \t;,&").contains(c)) continue;
    if (line.substr(begin, i - begin) == "#") break;
    if (i > begin) tokens.push_back(line.substr(begin, i - begin));
    if (c != ' ' && c != '\t') tokens.push_back(line.substr(i, 1));
    begin = i + 1;
  }
  return tokens;
}

std::string textOf(std::span<const std::string_view> tokens) {
  return tokens.empty() ? "" : std::string(tokens.front().begin(), tokens.back().end());
}

bool isJoiner(std::string_view token) { return isAmong("; , & and then", lowered(token)); }

// Whether the clause `sofar` ends, because `next` begins another. `isJoined`: by a comma or "and".
bool beginsClause(const std::string& sofar, const std::string& next, bool isJoined) {
  const std::optional<Clause> own = withVerb(sofar);
  const std::optional<Clause> other = isJoined ? withVerb(next) : withLeadingVerb(unquoted(next));
  if (!own || !other || lowered(next) == "leader") return false;
  const std::string written = own->verb == Send ? own->rest : own->verb == Write ? sofar : "";
  const bool isComplete = written.contains('=') && !written.ends_with('=');
  if (own->verb == Ask || own->verb == Save || (own->verb == Send && !isComplete)) return false;
  if (isJoined) return other->verb != Step || own->verb != Step;
  // Without a separator, any word might belong to the value.
  return isComplete &&
         (other->verb == Write ? next.contains('=') : next.contains(' ') && !other->rest.empty());
}

}  // namespace
}  // namespace line

std::pair<std::string, std::string> splitWord(std::string_view text) {
  text = text::trimmed(text);
  const std::string_view word = text.substr(0, text.find_first_of(" \t"));
  return {scenario::lowered(word), std::string(text::trimmed(text.substr(word.size())))};
}

std::string unquoted(std::string_view text) {
  text = text::trimmed(text);
  using Quotes = std::pair<std::string_view, std::string_view>;
  for (const auto& [open, close] :
       {Quotes{"\"", "\""}, {"'", "'"}, {"`", "`"}, {"“", "”"}, {"‘", "’"}}) {
    if (text.starts_with(open) && text.size() > open.size() &&
        text.find(close, open.size()) == text.size() - close.size())
      return std::string(text.substr(open.size(), text.size() - open.size() - close.size()));
  }
  return std::string(text);
}

std::optional<Verb> nearestVerb(const std::string& text) {
  using namespace line;
  for (const std::string& word : wordsIn(text + " " + misspeltVerb(text).value_or(""))) {
    std::optional<Clause> clause = withLeadingVerb(word);
    if (!clause) clause = withTrailingVerb("A " + word);
    if (clause && (clause->verb != Ask || word == text)) return clause->verb;
  }
  return std::nullopt;
}

scenario::Parsed<std::vector<Clause>> clausesOf(std::string_view line) {
  using namespace line;
  if (!text::isUtf8(line)) return Wrong("the line has invalid bytes: expected UTF-8");
  const std::vector<std::string_view> all = tokensOf(line);
  std::span<const std::string_view> tokens = all;
  if (!tokens.empty() && tokens[0] == ">") tokens = tokens.subspan(1);  // copied with its prompt
  std::vector<Clause> clauses;
  while (true) {
    const auto begin = std::ranges::find_if_not(tokens, isJoiner);
    const bool isLater = std::ranges::count(tokens.begin(), begin, "then", lowered) != 0;
    tokens = {begin, tokens.end()};
    if (tokens.empty()) return {clauses};
    std::size_t size = 1;
    for (; size < tokens.size() && tokens[size] != ";"; ++size) {
      constexpr std::size_t longestVerb = 5;  // in tokens: "Node A suddenly stops responding"
      const std::span<const std::string_view> rest = tokens.subspan(size);
      const auto next = std::ranges::find_if_not(rest, isJoiner);
      const auto end = std::find_if(
          next, next + std::min<std::ptrdiff_t>(longestVerb, rest.end() - next), isJoiner);
      if (next == rest.end() || std::ranges::count(rest.begin(), next, ";") != 0) break;
      if (beginsClause(textOf(tokens.first(size)), textOf({next, end}), next != rest.begin()))
        break;
    }
    const std::optional<Clause> clause = withVerb(textOf(tokens.first(size)));
    if (!clause) return unknownVerb(textOf(tokens.first(size)));
    const std::size_t first = clauses.size();
    std::ranges::move(expanded(*clause), std::back_inserter(clauses));
    clauses[first].isLater = isLater;
    tokens = tokens.subspan(size);
  }
}

}  // namespace raft::cli::game
