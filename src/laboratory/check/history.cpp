#include "check/history.h"

#include <algorithm>
#include <format>

#include "check/fields.h"
#include "check/reading.h"
#include "text/text.h"

namespace raft::check {

const std::vector<ModelEntry> modelEntries = [] {
  using enum linear::ObjectKind;
  return std::vector<ModelEntry>{
      {"register", "register", Register, true, {"read", "write", "get", "put"}},
      {"cas-register",
       "compare-and-set register",
       Register,
       true,
       {"read", "write", "cas", "get", "put"}},
      {"kv",
       "key-value store",
       KeyValue,
       true,
       {"read", "write", "cas", "get", "put", "append", "delete"}},
      {"log", "log", Log, true, {"read", "append"}},
      {"versioned-register",
       "versioned register",
       Versioned,
       false,
       {"read", "write", "cas", "get", "put"}},
      {"counter", "counter", Counter, false, {"read", "add"}},
      {"set", "set", Set, false, {"read", "add", "remove"}},
      {"mutex", "mutex", Mutex, false, {"acquire", "release"}},
      {"fifo-queue", "queue", Queue, false, {"enqueue", "dequeue"}},
      {"unordered-queue", "unordered queue", Bag, false, {"enqueue", "dequeue"}},
      {"multi-register", "set of registers", Registers, false, {"txn"}},
  };
}();

const ModelEntry* modelNamed(std::string_view flag) {
  return &*std::ranges::find(modelEntries, flag, &ModelEntry::flag);
}

namespace {

const std::vector<Word> functionWords = [] {
  using enum linear::Function;
  return std::vector<Word>{
      {"read", Read},       {"write", Write},     {"cas", CompareAndSet}, {"get", Read},
      {"put", Write},       {"append", Append},   {"delete", Delete},     {"add", Add},
      {"remove", Remove},   {"acquire", Acquire}, {"release", Release},   {"enqueue", Enqueue},
      {"dequeue", Dequeue}, {"txn", Transact},
  };
}();

}  // namespace

bool isFunctionName(const Form& form) {
  return isWord(form) && std::ranges::any_of(modelEntries, [&](const ModelEntry& model) {
           return findWord(&model, form.text) != nullptr;
         });
}

const Word* findWord(const ModelEntry* model, std::string_view spelled) {
  std::string text = plainName(spelled);
  if (text == "set") text = "put";
  if (text == "del") text = "delete";
  if (text == "compareandset" || text == "compareandswap") text = "cas";
  const bool isKnown = std::ranges::any_of(modelEntries, [&](const ModelEntry& each) {
    return (model ? &each == model : each.byItself) && std::ranges::contains(each.functions, text);
  });
  return isKnown ? &*std::ranges::find(functionWords, text, &Word::text) : nullptr;
}

std::string whyNoFunction(const ModelEntry* model, const std::string& word) {
  std::vector<std::string> flags;
  for (const ModelEntry& each : modelEntries) {
    if (std::ranges::contains(each.functions, plainName(word)))
      flags.push_back("--model " + each.flag);
  }
  if (!flags.empty()) {
    return std::format("{} is not a function of {}: {} judges it", text::quoted(word),
                       model ? "--model " + model->flag : "a register, a key-value store or a log",
                       text::orList(flags));
  }
  std::vector<std::string> known;
  for (const Word& each : functionWords) {
    if (findWord(model, each.text)) known.push_back(each.text);
  }
  if (const std::optional<std::string> near = text::nearest(word, known)) {
    return std::format("there is no function {}; did you mean '{}'?", text::quoted(word), *near);
  }
  return std::format(
      "no model has a function {}: expected {}, or a model of your own (docs/checking.md, "
      "\"Another object\")",
      text::quoted(word), text::orList(known));
}

HistoryRead readHistory(Bytes& bytes, const HistoryOptions& options) {
  MistakeList mistakes(bytes);
  Calls calls = readCalls(bytes, options, mistakes);
  HistoryRead out{.interrupted = bytes.interrupted()};
  out.tooLarge = mistakes.count() == 0 && calls.tooLarge;
  if (mistakes.count() == 0 && !out.interrupted && !out.tooLarge) {
    out.history = meaningOf(std::move(calls), options, mistakes);
  }
  if (mistakes.count() != 0) out.history.reset();
  out.mistakes = mistakes.take();
  return out;
}

std::string History::labelOf(const linear::Operation& operation, std::uint32_t most) const {
  using linear::Function;
  const auto tell = [&](linear::ValueId value) { return " " + values.tell(value, most); };
  std::string out(toldOf(operation).function);
  switch (operation.function) {
    case Function::Transact:
      // The steps of the response include those of the call.
      return out + tell(operation.result == linear::untold ? operation.argument : operation.result);
    case Function::Read:
      if (operation.argument != linear::nil) out += tell(operation.argument);
      break;
    case Function::Delete:
    case Function::Acquire:
    case Function::Release:
    case Function::Dequeue: break;
    case Function::CompareAndSet: out += tell(operation.expected); [[fallthrough]];
    default: out += tell(operation.argument); break;
  }
  if (operation.function == Function::Write && operation.expected != linear::nil) {
    out += " if v" + values.tell(operation.expected);
  }
  if (operation.outcome == linear::Outcome::Mismatch) return out + "→no";
  if (operation.result != linear::untold) out += "→" + values.tell(operation.result, most);
  return operation.version == linear::untold ? out : out + " v" + values.tell(operation.version);
}

}  // namespace raft::check
