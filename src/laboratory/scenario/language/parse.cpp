// Servers, links, entries and faults as phrases.
#include "scenario/language/parse.h"

#include <algorithm>

#include "scenario/language/phrase.h"
#include "scenario/language/vocabulary.h"

template class raft::OneOf<raft::scenario::AnyCondition>;

namespace raft::scenario {

Target Phrase::target() {
  const bool article = accept("the");
  const std::string_view name = peek();
  const bool isRole = !article || (name != "a" && name != "one");
  if (const auto* role = isRole ? word(vocabulary::targets) : nullptr) {
    if (role->one == "all") accept("servers");
    return {.kind = role->means};
  }
  const auto server = std::ranges::find(cast_.servers, name);
  if (server != cast_.servers.end()) {
    take();
    return serverAlone(server - cast_.servers.begin() + 1);
  }
  if (std::ranges::count(cast_.named, name) != 0) {
    return {.kind = Target::Kind::Named, .name = std::string(take())};
  }
  if (atEnd()) {
    fail(article ? "'the' is not enough to name a server" : "a server is missing here");
  } else if (name == "follower") {
    fail("'follower' could be several: expected 'a follower' or 'followers'");
  } else {
    std::string said(name);
    if (said == "a" && !peek(1).empty()) said.append(" ").append(peek(1));
    fail("there is no server '{}'{}", said, suggestion(said, cast_.words(), orList(cast_.words())));
  }
  return {};
}

Who Phrase::who() {
  if (acceptAny({"nobody", "none", "no one", "no server"})) {
    return {.each = Who::Each::None, .targets = {Target{}}};
  }
  if (acceptAny({"anybody", "somebody", "any server", "a server", "one server"})) {
    return {.each = Who::Each::Any, .targets = {Target{}}};
  }
  Who out{.targets = {target()}};
  std::string_view joint;  // "and" or "or"
  for (;;) {
    const bool comma = accept(",");
    const std::string_view word = accept("and") ? "and" : accept("or") ? "or" : "";
    if (!comma && word.empty()) break;
    if (comma && !word.empty() && out.targets.size() == 1) {
      fail("a server is missing after the comma: expected A, B and C, or A and C");
    }
    if (!joint.empty() && !word.empty() && word != joint) {
      fail("'and' and 'or' are mixed here: use one of them");
    }
    if (!word.empty()) joint = word;
    out.targets.push_back(target());
  }
  const Target::Kind only = out.targets[0].kind;
  const bool oneOfThem = out.targets.size() == 1 &&
                         (only == Target::Kind::AFollower || only == Target::Kind::ACandidate);
  if (joint == "or" || oneOfThem) out.each = Who::Each::Any;
  return out;
}

bool meansSeveral(const Target& target) {
  using enum Target::Kind;
  return target.kind == All || target.kind == Others || target.kind == Followers ||
         target.kind == Candidates;
}

bool plural(const Who& who) {
  return who.each == Who::Each::All && (who.targets.size() > 1 || meansSeveral(who.targets[0]));
}

Condition affirmed(Condition event) {
  auto& [who, verb, role, message, other, thing] = *event.what.as<Happens>();
  if (who.each == Who::Each::None) who.each = Who::Each::Any;
  if (other && other->each == Who::Each::None) other->each = Who::Each::Any;
  event.negated = false;
  return event;
}

bool isDeniedEvent(const Condition& condition) {
  return condition.what.is<Happens>() && affirmed(condition) != condition;
}

bool isOthers(const std::vector<Target>& targets) {
  return std::ranges::count(targets, Target::Kind::Others, &Target::kind) != 0;
}

std::vector<std::string> Cast::words() const {
  std::vector<std::string> out;
  for (const std::string& server : servers) {
    const bool again = std::ranges::count(out, server) != 0;
    // Do not suggest a name that was refused.
    if (out.size() < 9 && !again && wrongName(server).empty()) out.push_back(server);
  }
  out.insert(out.end(), named.begin(), named.end());
  out.insert(out.end(), roles.begin(), roles.end());
  return out;
}

Cast castOf(const Scenario& scenario) {
  Cast out{.servers = scenario.names, .clients = scenario.clients.size()};
  out.commands.add(scenario);
  out.commands.admitAll();  // a question may be about a new command
  for (const Step& step : scenario.steps) {
    if (step.as) out.named.push_back(*step.as);
    for (const Action& action : step.actions) {
      if (const auto* naming = action.what.as<NameServers>()) {
        out.named.push_back(naming->name);
      }
      if (const auto* proposal = action.what.as<Propose>()) {
        for (const std::string& command : proposal->commands) out.commands.add(command);
      }
    }
  }
  return out;
}

std::string wrongName(std::string_view name) {
  const std::string expected = "expected a letter, then letters, digits, '_' or '-'";
  if (name.empty()) return "a name is missing here: " + expected;
  if (name.find_first_not_of(signsOfNames) != name.npos || !letters.contains(name[0])) {
    return filled("'{}' cannot be a name: {}", name, expected);
  }
  if (name.size() > 20) {
    return filled("'{}' is too long for a name: expected at most 20 letters", name);
  }
  static constexpr std::string_view reserved[] = {
      "leader",   "follower",  "followers", "candidate", "candidates", "all",    "others",
      "the",      "and",       "or",        "nobody",    "none",       "client", "anybody",
      "somebody", "everybody", "everyone",  "no",        "is",         "are",    "one",
      "there",    "entry",     "otherwise", "any"};
  if (std::ranges::count(reserved, name) == 0) return {};
  return filled("'{}' cannot be a name: it is a word of the language", name);
}

Parsed<Target> parseTarget(std::string_view text, const Cast& cast) {
  Phrase in(text, cast);
  return in.alone(in.target(), "the server");
}

Parsed<Who> parseWho(std::string_view text, const Cast& cast) {
  Phrase in(text, cast);
  return in.alone(in.who(), "the servers");
}

Parsed<std::vector<Target>> parseTargets(std::string_view text, const Cast& cast) {
  const auto [who, wrong] = parseWho(text, cast);
  if (!who) return {{}, wrong};
  const bool drawn = who->targets.size() == 1 && !meansSeveral(who->targets[0]);
  if (who->each == Who::Each::All || (who->each == Who::Each::Any && drawn)) return {who->targets};
  const bool mayBeDrawn = std::ranges::count(cast.roles, "a follower") != 0;
  return Wrong("'{}' is ambiguous: expected servers, such as A and B{}", text,
               mayBeDrawn ? ", or 'a follower', which the seed draws" : "");
}

Parsed<Arrow> parseArrow(std::string_view text, const Cast& cast) {
  const std::size_t arrow = text.find("->");
  if (arrow == text.npos) {
    return Wrong("'{}' is not a link: expected two servers, A -> B or A <-> B", text);
  }
  const bool bothWays = text.substr(0, arrow).ends_with('<');
  const auto [from, wrongFrom] = parseTargets(text.substr(0, arrow - bothWays), cast);
  const auto [to, wrongTo] = parseTargets(text.substr(arrow + 2), cast);
  if (!from || !to) return {{}, from ? wrongTo : wrongFrom};
  return {Arrow{.from = *from, .to = *to, .bothWays = bothWays}};
}

namespace {

void means(std::string_view text, EntryPattern& out) {
  out.noop = text == "no-op";
  if (!out.noop && !text.empty()) out.command = std::string(text);
}

// An entry in the story's notation, "3^2 (no-op)". Nothing for other texts.
std::optional<Parsed<EntryPattern>> inNotation(std::string_view text) {
  const std::string_view place = text.substr(0, text.find(' '));
  const std::size_t power = std::min(place.find('^'), place.size());
  const std::optional<std::uint64_t> index = parseCount(place.substr(0, power));
  const std::optional<std::uint64_t> term =
      parseCount(place.substr(std::min(power + 1, place.size())));
  if (!index || !term) return std::nullopt;
  if (*index == 0 || *term == 0) {
    return Wrong("'{}' is not an entry: indexes and terms of entries begin at 1", place);
  }
  std::string_view meaning = trimmed(text.substr(place.size()));
  if (meaning.starts_with('(') && meaning.ends_with(')')) {
    meaning = meaning.substr(1, meaning.size() - 2);
  }
  EntryPattern out{.index = Index(*index), .term = Term(*term)};
  if (meaning != "configuration") means(meaning, out);
  return {{out}};
}

Wrong inTermZero(std::string_view entry) {
  return {"'{}' is of term 0, which has no leader: expected 1 or more", entry};
}

}  // namespace

Parsed<EntryPattern> parseThing(std::string_view text) {
  text = trimmed(text);
  if (const std::optional<Parsed<EntryPattern>> entry = inNotation(text)) return *entry;
  EntryPattern out;
  Tokens words(text);
  words.acceptAny({"the", "an", "a"});
  if (!words.accept("entry")) {
    means(words.rest() == "no-op" ? "no-op" : text, out);
    return {out};
  }
  out.index = Index(parseCount(words.take()).value_or(0));
  if (out.index == Index(0)) {
    return Wrong("expected an index after 'entry', 1 or more: '{}'", text);
  }
  if (words.acceptAny({"of term", "in term"})) {
    const std::optional<std::uint64_t> term = parseCount(words.take());
    if (!term) return Wrong("expected a term's number at the end of '{}'", text);
    if (*term == 0) return inTermZero(text);
    out.term = Term(*term);
  }
  if (words.atEnd()) return {out};
  return Wrong("expected nothing after the entry, not '{}'", words.rest());
}

Parsed<EntryPattern> parseEntry(std::string_view text) {
  text = trimmed(text);
  if (text.empty()) {
    return Wrong("an entry is missing here: expected a term, such as 1 or 1 SetX=10");
  }
  if (const std::optional<Parsed<EntryPattern>> entry = inNotation(text)) return *entry;
  EntryPattern out;
  const std::string_view first = text.substr(0, text.find(' '));
  if (const std::optional<std::uint64_t> term = parseCount(first)) {
    if (*term == 0) return inTermZero(text);
    out.term = Term(*term);
    text = trimmed(text.substr(first.size()));
  }
  means(text, out);
  return {out};
}

Parsed<DiskAction> parseDisk(std::string_view text) {
  using enum DiskAction::Verb;
  Tokens in(text);
  DiskAction out;
  // Takes "write" or "3 writes", after `every` also "3rd write". Returns 0 for other words.
  const auto writes = [&](bool every) -> std::uint64_t {
    if (in.accept("write")) return 1;
    std::string_view number = in.take();
    const std::size_t end = std::min(number.find_first_not_of(digits), number.size());
    if (every && isAmong("st nd rd th", number.substr(end))) number = number.substr(0, end);
    const bool ends = every ? in.accept("write") : in.acceptAny({"writes", "write"});
    return ends ? parseCount(number).value_or(0) : 0;
  };
  bool lasts = false;
  bool right = true;
  if (in.accept("stalls")) {
    lasts = true;
  } else if (in.accept("works")) {
    out.verb = Mend;
  } else if (in.accept("is lost")) {
    out.verb = Lose;
  } else if (in.accept("flips a bit of entry")) {
    out = {.verb = FlipBit, .entry = parseCount(in.take()).value_or(0)};
    right = out.entry > Index(0);
  } else if (in.accept("fails its next")) {
    out = {.verb = Fail, .failing = {.next = writes(false)}};
    right = out.failing.next > 0;
  } else if (in.acceptAny({"fails every", "fails each"})) {
    out = {.verb = Fail, .failing = {.every = writes(true)}};
    right = out.failing.every > 0;
    lasts = true;
  } else {
    right = false;
  }
  if (right && lasts && in.accept("for")) {
    const Parsed<Duration> span = parseDuration(in.rest());
    if (!span.value) return {{}, span.wrong};
    if (*span.value == Duration(0)) return Wrong("expected a time above 0, not '{}'", in.rest());
    out.span = span.value;
  } else if (!right || !in.atEnd()) {
    return Wrong(
        "a disk has no fault '{}'; expected one of: stalls, stalls for 1 s, works, fails its next "
        "write, fails its next 3 writes, fails every write, fails every 3rd write, flips a bit of "
        "entry 2 or is lost",
        text);
  }
  return {out};
}

std::string textOf(const DiskAction& action) {
  const std::string span = action.span ? " for " + durationText(*action.span) : "";
  const auto& [next, every, until] = action.failing;
  switch (action.verb) {
    case DiskAction::Verb::Stall: return "stalls" + span;
    case DiskAction::Verb::Mend: return "works";
    case DiskAction::Verb::Lose: return "is lost";
    case DiskAction::Verb::FlipBit: return filled("flips a bit of entry {}", action.entry);
    case DiskAction::Verb::Fail: break;
  }
  if (next == 1) return "fails its next write";
  if (next > 1) return filled("fails its next {} writes", next);
  if (every == 1) return "fails every write" + span;
  const char* const endings[] = {"th", "st", "nd", "rd"};
  const bool special = every % 10 <= 3 && every % 100 / 10 != 1;
  return filled("fails every {}{} write{}", every, endings[special ? every % 10 : 0], span);
}

Parsed<std::int32_t> parseDrift(std::string_view text) {
  std::string_view share = trimmed(text);
  const bool fast = share.ends_with("fast");
  const bool slow = share.ends_with("slow");
  const std::optional<std::uint32_t> drift =
      parsePercent(share.substr(0, fast || slow ? share.size() - 4 : 0)).value;
  if (!drift || (!fast && !slow)) {
    return Wrong("expected how a clock drifts, such as 5 % fast or 0.1 % slow, not '{}'", text);
  }
  const auto size = static_cast<std::int32_t>(*drift);
  if (size <= sim::Clock::mostDrift) return {fast ? size : -size};
  return Wrong("'{}' is too much for a clock: expected at most 90 %", text);
}

std::string driftText(std::int32_t drift) {
  return percent(std::abs(drift)) + (drift < 0 ? " slow" : " fast");
}

Parsed<sim::Carriage> parseCarriage(std::string_view text) {
  Tokens in(text);
  if (in.accept("is lost") && in.atEnd()) return {sim::Carriage{.lost = trace::Lost::Chance}};
  if (!in.accept("takes")) {
    return Wrong(
        "'{}' is not a message outcome; expected `is lost`, `takes 40 ms` or `takes 2 ms and its "
        "copy 40 ms`",
        text);
  }
  constexpr std::string_view copies = " and its copy ";
  const std::string_view rest = in.rest();
  const std::size_t copy = rest.find(copies);
  const auto [latency, wrong] = parseDuration(rest.substr(0, copy));
  if (!latency) return {{}, wrong};
  if (copy == rest.npos) return {sim::Carriage{.latency = *latency}};
  const auto [second, wrongCopy] = parseDuration(rest.substr(copy + copies.size()));
  if (!second) return {{}, wrongCopy};
  return {sim::Carriage{.latency = *latency, .copyLatency = *second}};
}

std::string textOf(const sim::Carriage& carriage) {
  if (carriage.lost) return "is lost";
  const std::string out = "takes " + durationText(carriage.latency);
  return carriage.copyLatency ? out + " and its copy " + durationText(*carriage.copyLatency) : out;
}

Parsed<MessageFate> parseMessageFate(std::string_view text) {
  using enum MessageFate::Kind;
  Tokens in(text);
  const std::uint64_t number = in.accept("message") ? parseCount(in.take()).value_or(0) : 0;
  const auto later = [&](MessageFate::Kind kind) -> Parsed<MessageFate> {
    const auto [time, wrong] = parseDuration(in.rest());
    if (!time) return {{}, wrong};
    return {MessageFate{number, kind, *time}};
  };
  if (number != 0) {
    if (in.accept("arrives in")) return later(Arrives);
    if (in.accept("gets a copy that arrives in")) return later(GetsCopy);
    const bool isLost = in.accept("is lost");
    if ((isLost || in.accept("arrives now")) && in.atEnd()) {
      return {MessageFate{number, isLost ? IsLost : Arrives}};
    }
  }
  return Wrong(
      "'{}' is not a change of a message; expected its number on the link, as in `message 3 is "
      "lost`, `message 3 arrives now`, `message 3 arrives in 1 s` or `message 3 gets a copy that "
      "arrives in 40 ms`",
      text);
}

std::string textOf(const MessageFate& fate) {
  using enum MessageFate::Kind;
  const std::string which = filled("message {} ", fate.number);
  if (fate.kind == IsLost) return which + "is lost";
  if (fate.kind == GetsCopy) return which + "gets a copy that arrives in " + durationText(fate.in);
  return which + (fate.in == Duration(0) ? "arrives now" : "arrives in " + durationText(fate.in));
}

}  // namespace raft::scenario
