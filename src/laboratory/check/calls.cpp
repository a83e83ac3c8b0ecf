#include <algorithm>
#include <format>
#include <limits>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "check/dialect.h"
#include "check/reading.h"
#include "check/times.h"
#include "text/text.h"

namespace raft::check {
namespace {

using linear::Function;
using linear::Outcome;
using linear::ValueId;

// A small compressed file may hold gigabytes of blanks or of other lines.
constexpr std::uint64_t longestGap = 100'000'000;
constexpr const char* gapTooLong =
    "no operation of a client comes within 100 MB: expected a history; remove its other lines";

// The unit that the name or the form of a time tells, or nothing.
std::string_view unitOf(const Field& time) {
  if (time.value->kind == Form::Kind::Tagged || time.value->text.contains(':')) return "dates";
  const std::string name = plainName(time.name->text);
  for (const std::string_view unit : {"ns", "us", "ms"}) {
    if (name.ends_with(unit)) return unit;
  }
  return {};
}

// Whether a field without a role is named like the reading of a clock: "wall_time", "t_ns".
bool mayBeClock(const Field& field) {
  if (field.role != Role::Other || isZero(field.value)) return false;
  const std::string name = plainName(field.name->text);
  const auto isPart = [&](std::string_view part) { return name.contains(part); };
  constexpr std::string_view parts[] = {"time", "stamp",   "clock", "wall",   "mono",
                                        "unix", "elapsed", "nano",  "micros", "millis"};
  constexpr std::string_view names[] = {"now", "date", "ns", "us", "ms", "tns", "tus", "tms"};
  return (std::ranges::any_of(parts, isPart) || std::ranges::contains(names, name)) &&
         !isPart("timeout") && !isPart("deadline") && timeOfEvent(*field.value);
}

class CallReader {
 public:
  CallReader(Bytes& bytes, const HistoryOptions& options, MistakeList& mistakes)
      : bytes_(bytes), options_(options), mistakes_(mistakes) {}

  Calls read() {
    Records records(bytes_);
    std::uint64_t count = 0;
    try {
      bytes_.allow(longestGap, gapTooLong);
      while (const std::optional<Form> record = records.next()) {
        if (bytes_.interrupted()) break;
        ++count;
        const std::uint64_t before = calls_.all.size() + events_;
        take(*record);
        if (calls_.all.size() + events_ != before) bytes_.allow(longestGap, gapTooLong);
        // Check after each call, because a single one may be large.
        calls_.tooLarge = options_.bytes != 0 && bytes() > options_.bytes;
        if (calls_.tooLarge || mistakes_.isFull()) break;
      }
    } catch (const Unreadable& e) {
      const auto& [at, message] = e.mistake;
      if (bytes_.wrong().empty() && !bytes_.interrupted()) {
        mistakes_.add(at, "{}{}", message, e.isAtEnd ? records.cutOff() : "");
        return std::move(calls_);
      }
    }
    if (bytes_.interrupted() || calls_.tooLarge) return std::move(calls_);
    if (!bytes_.wrong().empty()) {
      mistakes_.add(bytes_.at(), "{}", bytes_.wrong());
    } else if (mistakes_.count() == 0 && count == 0) {
      mistakes_.add(bytes_.at(), "the history is empty: expected {}", anOperation);
    } else if (mistakes_.count() == 0 && calls_.processes.empty()) {
      mistakes_.add(records.at(),
                    "the history ends here, and no process in it is a client: expected a number or "
                    "a name as \"process\" (a keyword, as Jepsen's :nemesis, is not a process)");
    }
    if (mistakes_.count() == 0) finish();
    return std::move(calls_);
  }

 private:
  static constexpr std::uint32_t none = 0xffffffff;
  // A source of calls without overlap: a process, or one of its calls if it numbers them.
  struct Caller {
    std::uint32_t process = none;  // it is not a client
    std::uint32_t open = none;     // call
    bool misread = false;          // its latest record has a mistake
    bool isApart = false;          // as in the Request of the open call
  };

  std::uint64_t bytes() const {
    // Both the calls and the new history are in memory for a while.
    const std::uint64_t made = calls_.all.size() * (sizeof(linear::Operation) + sizeof(Told));
    return made + calls_.values.bytes() + names_.bytes() + callers_.size() * 64 +
           linear::bytesOf(calls_.all, calls_.others, calls_.times, calls_.indices, times_);
  }

  // A record has at most one mistake, which is thrown as Unreadable.
  void take(const Form& record) {
    Caller* caller = nullptr;
    try {
      Fields fields(record);
      if (isMark(record, fields)) return;
      if (isWhole(record, fields)) return takeWhole(record, fields);
      caller = callerOf(record, fields);
      if (caller->process == none) return expectNoClient(fields);
      takeEvent(*caller, record, fields);
      dialect_.noteNames(fields);
      caller->misread = false;
    } catch (const Unreadable& e) {
      if (caller) caller->misread = true;
      if (!e.mistake.message.empty()) mistakes_.add(e.mistake.at, "{}", e.mistake.message);
    }
  }

  // The checker skips what is no client's, so that must not be an operation on the object.
  void expectNoClient(Fields& fields) const {
    const Form& process = *fields.read(Role::Process);
    if (plainName(process.text).contains("nemesis")) return;
    const Form* const type = fields.read(Role::Type);
    const Form* const function = fields.read(Role::Function);
    const bool calls = function ? isWord(*function) && findWord(options_.model, function->text)
                                : fields.has(Role::Input) || fields.has(Role::Value);
    if (!calls || (type && eventTypeOf(*type) == EventType::Info)) return;
    unreadable(process.at,
               "{} is not a client, but this is a client's operation: expected a number or a "
               "string as the process",
               process.called());
  }

  void finish() {
    try {
      dialect_.finish(calls_.notes, calls_.warnings);
    } catch (const Unreadable& e) {
      mistakes_.add(e.mistake.at, "{}", e.mistake.message);
    }
    // Any history fits if nothing returns.
    if (!times_.empty() && !hasReturn_ && dialect_.hasUnreadFields()) {
      mistakes_.add({calls_.all[0].told.callLine, 1},
                    "no operation has a time of return: expected it as \"return\"");
    }
    orderWhole();
  }

  // Whether a record is a whole operation, with the times of its call and of its return. Events may
  // have times of their own.
  bool isWhole(const Form& record, Fields& fields) const {
    const Field* const type = fields.find(Role::Type);
    if (events_ != 0) return !type && record.findAny({"call", "Call"});
    const auto event = type ? eventTypeOf(*type->value) : std::nullopt;
    return (fields.has(Role::Call) || fields.has(Role::Return)) && event != EventType::Call &&
           event != EventType::Return;
  }

  [[noreturn]] static void lacks(const Form& record, std::string_view name,
                                 std::string_view expected) {
    const bool json = !record.items.empty() && record.items[0].kind == Form::Kind::String;
    unreadable(record.at, "this operation has no {}: expected {}",
               json ? std::format("\"{}\"", name) : std::format(":{}", name), expected);
  }

  static std::string wordOf(const Form& form, std::string_view expected) {
    if (!isWord(form)) unreadable(form.at, "{} found here: expected {}", form.called(), expected);
    return form.text.starts_with(":") ? form.text.substr(1) : form.text;
  }

  const Word& functionOf(const Form& form) {
    const std::string word = wordOf(form, "the name of a function");
    if (const Word* known = findWord(options_.model, word)) return *known;
    // Report a function only once, even if it has many calls.
    const bool isNew = unknown_.insert(word).second;
    unreadable(form.at, "{}", isNew ? whyNoFunction(options_.model, word) : "");
  }

  // The caller of a process that does not number its calls.
  Caller& clientOf(const Form& name) {
    const ValueId id = valueOf(name, names_);
    Caller& caller = callers_.try_emplace(id).first->second;
    if (caller.process == none && !isNemesis(name) && name.kind != Form::Kind::Nil) {
      caller.process = static_cast<std::uint32_t>(calls_.processes.size());
      const bool string = name.kind == Form::Kind::String;
      calls_.processes.push_back(string ? name.text : names_.tell(id, linear::never));
    }
    return caller;
  }

  Caller* callerOf(const Form& record, Fields& fields) {
    // Porcupine's events have an id, and need no client.
    const Field* const type = fields.find(Role::Type);
    const bool isPorcupines = type && (type->value->kind == Form::Kind::Boolean ||
                                       plainName(type->value->text) == "call");
    pairsById_ = pairsById_ || (isPorcupines && fields.has(Role::Id));
    const Form* number = fields.read(Role::OpId);
    if (!number && pairsById_) number = fields.read(Role::Id);
    const Form* const given = fields.read(Role::Process);
    if (!given && !pairsById_) lacks(record, "process", "the number of a client");
    const Form& name = given ? *given : firstClient_;
    Caller& client = clientOf(name);
    if (!number) return &client;
    const ValueId both[] = {valueOf(name, names_), valueOf(*number, names_)};
    return &callers_.try_emplace(names_.list(both), client.process).first->second;
  }

  void takeEvent(Caller& caller, const Form& record, Fields& fields) {
    if (!times_.empty()) {
      unreadable(record.at,
                 "this record is a call or a response alone, and those above have both in one: "
                 "expected one kind in a file");
    }
    const Form* const form = fields.read(Role::Type);
    if (!form) lacks(record, "type", "invoke, ok, fail or info, or times as call and return");
    const std::optional<EventType> type = eventTypeOf(*form);
    if (!type) {
      const std::string word = wordOf(*form, "the type of an event: invoke, ok, fail or info");
      unreadable(
          form->at, "{} is not a type of event{}", text::quoted(word),
          text::suggestion(word, {"invoke", "ok", "fail", "info"}, "invoke, ok, fail or info"));
    }
    const std::uint32_t event = events_;
    if (type == EventType::Call) {
      called(caller, record, dialect_.requestOf(fields));
    } else {
      responded(caller, record, fields, *type);
    }
    if (events_ == event) return;
    noteTime(fields, type == EventType::Call ? Role::Call : Role::Return);
    const Form* const index = record.find("index");
    note(calls_.indices, index ? timestampOf(*index) : std::nullopt);
  }

  const Field* timeIn(Fields& fields, Role ownTime) {
    if (const Field* own = fields.find(ownTime)) return own;
    if (const Field* time = fields.find(Role::Time)) return time;
    // Only a call can name the clock, because a response may also have a duration.
    for (const Field& field : fields.all) {
      if (!clock_ && ownTime == Role::Call && mayBeClock(field)) clock_ = field.name->text;
      if (field.name->text == clock_) return &field;
    }
    return nullptr;
  }

  void noteTime(Fields& fields, Role ownTime) {
    const Field* const field = timeIn(fields, ownTime);
    const std::optional<Timestamp> time = field ? timeOfEvent(*field->value) : std::nullopt;
    if (field && !time) lookAtForeignTime(*field->value);
    note(calls_.times, time);
  }

  // Gives the latest event its time or its index.
  void note(std::vector<Timestamp>& all, std::optional<Timestamp> time) const {
    if (!time && all.empty()) return;
    all.resize(events_, std::numeric_limits<Timestamp>::quiet_NaN());
    if (time) all.back() = *time;
  }

  // Of the other notations, only dates that begin with the year rise as texts do.
  void lookAtForeignTime(const Form& time) {
    const std::string& text = time.text;
    if (text.empty()) return;
    const std::string before = std::exchange(foreignTime_, text);
    const bool isDate = text.find_first_not_of("0123456789") == 4 && text.find_first_of("-/") == 4;
    if (before.empty() || before == text || (isDate && before < text)) return;
    calls_.doubts.add(Doubt::Kind::Open, time.at,
                      "its time may be before that of the line above: expected a number or "
                      "such as 2030-01-31T14:05:00Z, or no times");
  }

  void called(Caller& caller, const Form& record, const Request& request) {
    if (!request.function) lacks(record, "f", "the function that is called");
    const Form& name = *request.function;
    if (caller.open != none && !caller.misread) {
      const Told& open = calls_.all[caller.open].told;
      unreadable(record.at,
                 "process {} calls {} while its {} of line {} is not answered: expected "
                 "its response first, or an op_id that tells its calls apart",
                 calls_.processes[caller.process], name.text, open.function, open.callLine);
    }
    const Word& word = functionOf(name);
    caller.open = static_cast<std::uint32_t>(calls_.all.size());
    caller.isApart = request.isApart;
    add(caller.process, word, record, request).call = events_++;
  }

  Call& add(std::uint32_t process, const Word& word, const Form& record, const Request& request) {
    Call& call = calls_.all.emplace_back();
    call.process = process;
    call.function = word.function;
    call.argument = told(request.value);
    if (request.key) call.key = valueOf(*request.key, calls_.values);
    const bool isPair = request.value && request.value->items.size() == 2 && request.expected &&
                        request.expected->items.empty();
    if (word.function == Function::CompareAndSet && request.expected && request.value && !isPair) {
      const ValueId both[] = {told(request.expected), call.argument};
      call.argument = calls_.values.list(both);
    }
    const bool skipsCondition =
        word.function == Function::CompareAndSet
            ? isPair && told(request.expected) != told(&request.value->items[0])
            : !isQuestion(word.function);
    if (request.hasCondition && skipsCondition) {
      calls_.doubts.add(Doubt::Kind::Open, request.expected->at,
                        "the model would not compare this value: expected a cas with one old and "
                        "one new value, or no such field");
    }
    if (word.function == Function::Write && request.version) {
      call.expected = told(request.version);
      calls_.conditional = true;
    }
    call.told = {.function = word.text, .callLine = record.at.line};
    call.at = request.value ? request.value->at : record.at;
    return call;
  }

  void responded(Caller& caller, const Form& record, Fields& fields, EventType type) {
    const Form* name = fields.read(Role::Function);
    const std::string word = name ? wordOf(*name, "the name of a function") : std::string();
    const std::string& process = calls_.processes[caller.process];
    if (caller.open == none) {
      if (caller.misread) return;
      unreadable(record.at,
                 "process {} gets a response, {}{}, and has called nothing: expected its "
                 "call, of the type invoke, above",
                 process,
                 type == EventType::Return ? "return" : plainName(fields.read(Role::Type)->text),
                 word.empty() ? "" : " of " + word);
    }
    Call& call = calls_.all[caller.open];
    if (!word.empty() && word != call.told.function &&
        findWord(options_.model, word) != findWord(options_.model, call.told.function)) {
      unreadable(name->at, "process {} gets the response of {}, and has called {} in line {}",
                 process, word, call.told.function, call.told.callLine);
    }
    caller.open = none;
    const Form* const key = type == EventType::Info ? nullptr : fields.read(Role::Key);
    if (key && valueOf(*key, calls_.values) != call.key) {
      unreadable(record.at,
                 "process {} is answered for the key {}, and has called {} on {} in line {}",
                 process, calls_.values.tell(valueOf(*key, calls_.values)), call.told.function,
                 calls_.values.tell(call.key), call.told.callLine);
    }
    const Reply reply = replyOf(fields, type, call, caller.isApart);
    call.isOkEvent = type == EventType::Ok;
    answer(call, record, reply);
    if (reply.ending != Ending::Unknown || !reply.others.empty()) call.response = events_++;
  }

  Reply replyOf(Fields& fields, EventType type, const Call& call, bool isApart) {
    if (type == EventType::Ok) return dialect_.replyOfOk(fields, call.function);
    if (type == EventType::Fail) return dialect_.replyOfFail(fields, call.function);
    if (type != EventType::Info) return dialect_.replyOf(fields, askedBy(call, isApart), true);
    const bool isEcho = told(fields.read(Role::Value)) == call.argument;
    return dialect_.replyOfInfo(fields, call.function, isEcho);
  }

  Asked askedBy(const Call& call, bool isApart) const {
    const bool isString = calls_.values.isString(call.argument);
    return {call.function, isApart, isString ? calls_.values.text(call.argument) : ""};
  }

  void answer(Call& call, const Form& record, const Reply& reply) {
    if (reply.ending == Ending::Unknown && reply.others.empty()) return;
    // The value of a compare-and-set may also say that it found another value.
    const bool no = call.function == Function::CompareAndSet && reply.ending == Ending::Done &&
                    reply.value && reply.value->kind == Form::Kind::Boolean &&
                    reply.value->text == "false";
    call.ending = no ? Ending::Mismatch : reply.ending;
    call.outcome = call.ending == Ending::Done ? Outcome::Ok : Outcome::Unknown;
    call.success = reply.success;
    call.result = told(reply.value);
    if (isQuestion(call.function)) call.version = told(reply.version);
    // As in Knossos, the response may complete its call.
    if (call.isOkEvent && call.function == Function::Write && call.argument == linear::untold) {
      call.argument = call.result;
    }
    call.endLine = record.at.line;
    if (reply.ending != Ending::Unknown) call.told.responseLine = record.at.line;
    const auto place = static_cast<std::uint32_t>(&call - calls_.all.data());
    for (const OtherEnding& other : reply.others) {
      calls_.others.push_back({other.doubt, other.ending, place});
    }
  }

  // Without the tag that jepsen.independent gives to [key value].
  ValueId told(const Form* value) {
    if (!value) return linear::untold;
    if (value->kind == Form::Kind::Tagged && value->text.ends_with("independent.Tuple")) {
      calls_.tuples = true;
      value = &value->items[0];
    }
    return valueOf(*value, calls_.values);
  }

  // An operation in one record, with the times of its call and its return.
  void takeWhole(const Form& record, Fields& fields) {
    if (events_ != 0) {
      unreadable(record.at,
                 "this operation has its call and its return in one, and those above do "
                 "not: expected one kind in a file");
    }
    // The times alone order the operations, so Porcupine needs no client either.
    const Form* const client = fields.read(Role::Process);
    const std::uint32_t process =
        clientOf(client && client->kind != Form::Kind::Nil ? *client : firstClient_).process;
    if (process == none) return expectNoClient(fields);
    Request request = dialect_.requestOf(fields);
    if (!request.function) lacks(record, "op", "the function that was called");
    const Word& word = functionOf(*request.function);
    const Form* const called = fields.read(Role::Call);
    const Form* const back = fields.read(Role::Return);
    if (!called) lacks(record, "call", "the time of its call");
    hasReturn_ = hasReturn_ || back;
    Times times(timeOfCall(*called), timeOfReturn(back));
    expectOneUnit(*fields.find(Role::Call));
    if (times.second != endless) expectOneUnit(*fields.find(Role::Return));
    Call& call = add(process, word, record, request);
    Reply reply = dialect_.replyOf(fields, askedBy(call, request.isApart), times.second != endless);
    if (word.function == Function::Read) findValueRead(call, request, reply);
    const bool wasSeen = reply.ending != Ending::Unknown && reply.ending != Ending::Failed;
    if (back && wasSeen && times.second < times.first) {
      unreadable(back->at, "this operation returns at {}, before its call", back->text);
    }
    if (times.second < times.first || (reply.ending == Ending::Unknown && reply.others.empty())) {
      times.second = endless;
    }
    // If the earliest possible return fits, every later one does.
    if (times.second == endless && !reply.others.empty()) times.second = times.first;
    times_.push_back(times);
    answer(call, record, reply);
  }

  void expectOneUnit(const Field& time) {
    const std::string_view unit = unitOf(time);
    if (unit_.empty()) unit_ = unit;
    if (unit.empty() || unit == unit_) return;
    unreadable(time.name->at, "this time is in {}, and an earlier one in {}: expected one unit",
               unit, unit_);
  }

  // A read may have its response in the field for written values, which then is no argument.
  static void findValueRead(Call& call, const Request& request, Reply& reply) {
    const bool isUnset =
        request.value && isZero(request.value) &&
        (request.value->kind == Form::Kind::String || (request.isApart && !reply.value));
    if (!reply.value && !isUnset) reply.value = request.value;
    if (reply.value == request.value || isUnset) call.argument = linear::untold;
  }

  // Sorts calls and returns by time. At equal times, calls come first, because the operations may
  // have overlapped.
  void orderWhole() {
    std::vector<std::tuple<Timestamp, bool, std::uint32_t>> events;
    for (std::uint32_t i = 0; i < times_.size(); ++i) {
      events.emplace_back(times_[i].first, false, i);
      if (times_[i].second != endless) events.emplace_back(times_[i].second, true, i);
    }
    std::ranges::sort(events);
    for (const auto& [when, returns, i] : events) {
      (returns ? calls_.all[i].response : calls_.all[i].call) = events_++;
    }
  }

  Bytes& bytes_;
  const HistoryOptions& options_;
  MistakeList& mistakes_;
  Calls calls_ = {};
  linear::Values names_ = {};  // of callers
  std::map<ValueId, Caller> callers_ = {};
  std::set<std::string> unknown_ = {};  // functions with a mistake already reported
  std::uint32_t events_ = 0;
  std::vector<Times> times_ = {};  // of whole operations
  bool hasReturn_ = false;         // one of them has a field for it
  bool pairsById_ = false;
  Dialect dialect_{calls_.doubts};
  const Form firstClient_ = {.kind = Form::Kind::Number, .text = "0"};
  std::optional<std::string> clock_ = {};  // the name of a field with times, if it has no role
  std::string foreignTime_ = {};           // the latest one that is no number and no date
  std::string_view unit_ = {};             // of the times, if their fields tell it
};

}  // namespace

Calls readCalls(Bytes& bytes, const HistoryOptions& options, MistakeList& mistakes) {
  return CallReader(bytes, options, mistakes).read();
}

}  // namespace raft::check
