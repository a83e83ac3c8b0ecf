#include "redis/lua/lua.h"

#include <clocale>
#include <utility>
#include <vector>

#include "redis/lua/compiled_scripts.h"
#include "redis/lua/compiler.h"
#include "redis/lua/library.h"
#include "redis/lua/mutable_ranges.h"
#include "redis/lua/string_hash.h"
#include "redis/lua/unsupported.h"

namespace raft::redis::lua {
namespace {

// A state with the libraries. It is never closed: it owns nothing outside its heap.
class Interpreter {
 public:
  explicit Interpreter(MachineVersion version)
      : version_(version), state_(lua_newstate(BlockTracker::allocate, &tracker_)) {
    hashStringsAs(version);
    lua_gc(state_, LUA_GCSTOP, 0);
    checkLayout(state_);
    openLibraries(state_, version);
    heap_.saveImage();
    stringBuckets_ = stringBuckets();
    mutableRanges_ = tracker_.findMutableRanges(state_);
    heap_.restoreImage();
    hashStringsAsLua();
  }

  MachineVersion version() const { return version_; }
  Heap& heap() { return heap_; }
  lua_State* state() const { return state_; }
  CompiledScripts& compiledScripts() { return compiledScripts_; }

  void reset() {
    compiledScripts_.endRun(state_);
    stringBuckets() == stringBuckets_ ? heap_.restoreImage(mutableRanges_) : heap_.restoreImage();
  }

 private:
  std::uint32_t stringBuckets() const { return layout::threadOf(state_).strings->size; }

  MachineVersion version_;
  Heap heap_;
  BlockTracker tracker_{heap_};
  lua_State* state_;
  std::uint32_t stringBuckets_ = 0;  // in the image
  std::vector<Heap::Range> mutableRanges_;
  CompiledScripts compiledScripts_;
};

// Resets the interpreter when the scope ends. Within it, the thread has the C locale, since Lua
// compares strings, classifies bytes and formats numbers by the locale.
class InterpreterScope {
 public:
  explicit InterpreterScope(Interpreter& interpreter) : interpreter_(interpreter) {
    static const locale_t cLocale = newlocale(LC_ALL_MASK, "C", nullptr);
    previousLocale_ = uselocale(cLocale);
    hashStringsAs(interpreter.version());
  }
  ~InterpreterScope() {
    uselocale(previousLocale_);
    hashStringsAsLua();
    interpreter_.reset();
  }
  InterpreterScope(const InterpreterScope&) = delete;
  InterpreterScope& operator=(const InterpreterScope&) = delete;

 private:
  Interpreter& interpreter_;
  locale_t previousLocale_;
};

int compileOnly(lua_State* state) {
  compile(state);
  return 0;
}

void setGlobalArray(lua_State* state, const char* name, Args words) {
  lua_createtable(state, static_cast<int>(words.size()), 0);
  int index = 0;
  for (const std::string_view word : words) {
    pushString(state, word);
    lua_rawseti(state, -2, ++index);
  }
  lua_setglobal(state, name);
}

// The message handler of the script: it records the line of an uncaught error.
int recordErrorLine(lua_State* state) {
  lua_Debug frame = {};
  for (int level = 1; level <= 4 && lua_getstack(state, level, &frame) != 0; ++level) {
    lua_getinfo(state, "l", &frame);
    if (frame.currentline <= 0) continue;
    Sandbox::of(state).errorLine = frame.currentline;
    break;
  }
  return 1;
}

// Writes the error on top of the stack.
void writeError(lua_State* state, Reply& reply) {
  constexpr const char* unknownError = "ERR unknown error";
  Sandbox& sandbox = Sandbox::of(state);
  const bool isReply = lua_istable(state, -1);
  if (!isReply) {
    pushAsString(state, -1);
  } else if (pushField(state, -1, "err") != LUA_TSTRING) {
    sandbox.errorSize != ErrorSize::Actual ? sandbox.pushAtFixedPrice(state, unknownError)
                                           : lua_pushstring(state, unknownError);
  }
  const std::string_view text = stringAt(state, -1);
  charge(state, price::scan(2 * countedErrorBytes(text.size(), sandbox.errorSize)));
  std::string error = (isReply ? "" : "ERR ") + std::string(text);
  if (sandbox.errorLine > 0) {
    error.append(" script: ").append(sandbox.script.sha).append(", on @user_script:");
    error.append(std::to_string(sandbox.errorLine)).append(".");
  }
  reply.error(error, text.size());
}

// Takes the CompiledScripts as its Lua argument, and leaves the reply in Sandbox::text.
int compileAndRun(lua_State* state) {
  Sandbox& sandbox = Sandbox::of(state);
  sandbox.random = {.seed = sandbox.call.request.random.next()};
  lua_pushcfunction(state, recordErrorLine);
  static_cast<CompiledScripts*>(lua_touserdata(state, 1))->push(state);
  setGlobalArray(state, "KEYS", sandbox.script.keys);
  setGlobalArray(state, "ARGV", sandbox.script.arguments);
  const bool hasFailed = lua_pcall(state, 0, 1, -2) != 0;
  sandbox.charge(1);
  sandbox.text.clear();
  const Reply& outer = sandbox.call.reply;
  Reply reply(sandbox.text, outer.protocol(),
              sandbox.call.request.limits.replyBytes + outer.largest().extraRoom(),
              sandbox.errorSize);
  hasFailed ? writeError(state, reply) : popAsReply(state, reply);
  stopIfUnsupportedLeaves(sandbox);
  sandbox.countedBytes = reply.countedBytes();
  if (reply.isTruncated()) {
    sandbox.call.request.notePassed(PassedLimit::Reply);
    sandbox.text = "-ERR the script's reply is larger than --max-reply: return less\r\n";
    sandbox.countedBytes = countedErrorBytes(sandbox.text.size(), sandbox.errorSize);
  }
  return 0;
}

// Notes the limit. From version 3 on, the store replaces this error with one of its own.
std::string limitError(Limit exceeded, RequestState& request) {
  request.notePassed(exceeded == Limit::Memory ? PassedLimit::ScriptMemory
                                               : PassedLimit::Instructions);
  const Limits& limits = request.limits;
  std::string error = "ERR the script ";
  if (exceeded == Limit::Memory) {
    error += "allocates more than " + std::to_string(std::min(limits.scriptBytes, maxHeapBytes)) +
             " bytes: make it smaller, or raise --script-memory.";
  } else {
    error +=
        request.scriptInstructions > 0 ? "and those before it in the transaction take" : "takes";
    error += " more than " + std::to_string(limits.scriptInstructions) +
             " instructions: make it shorter, or raise --script-instructions.";
  }
  return error;
}

struct Outcome {
  bool hasCompiled = false;
  std::optional<std::string> error = {};  // from the compiler or a limit
  std::string reply = {};
  std::uint64_t countedBytes = 0;  // the size of the reply
};

// An interpreter keeps nothing that a script can see, so all stores of a thread can share one.
Interpreter& interpreterOfThread(MachineVersion version) {
  thread_local std::optional<Interpreter> interpreter;
  if (interpreter && interpreter->version() == version) return *interpreter;
  return interpreter.emplace(version);
}

Outcome runInFreshState(Interpreter& interpreter, lua_CFunction function, const Script& script,
                        const Call& call) {
  const std::uint64_t limit = call.request.limits.scriptInstructions;
  const std::uint64_t before = call.request.scriptInstructions;
  if (before >= limit) return {.error = limitError(Limit::Instructions, call.request)};
  const InterpreterScope scope(interpreter);
  Sandbox sandbox(interpreter.state(), interpreter.heap(), limit - before, script, call);
  const int status = sandbox.protect(function, &interpreter.compiledScripts());
  Outcome outcome = {.hasCompiled = sandbox.hasCompiled,
                     .reply = std::move(sandbox.text),
                     .countedBytes = sandbox.countedBytes};
  if (sandbox.exceededLimit() != Limit::None) {
    outcome.error = limitError(sandbox.exceededLimit(), call.request);
    if (sandbox.hasCompiled) outcome.error->append(" Its writes so far remain.");
  } else if (status != 0) {
    outcome.error = "ERR Error compiling script (new function): ";
    outcome.error->append(stringAt(interpreter.state(), -1).substr(0, maxCompileErrorBytes));
  }
  call.request.scriptInstructions += sandbox.spent();
  return outcome;
}

bool runAndReply(Interpreter& interpreter, const Script& script, const Call& call) {
  const Outcome outcome = runInFreshState(interpreter, compileAndRun, script, call);
  outcome.error ? call.reply.error(*outcome.error)
                : call.reply.raw(outcome.reply, outcome.countedBytes);
  return outcome.hasCompiled;
}

}  // namespace

std::optional<std::string> checkSyntax(std::string_view source, const Call& call) {
  Interpreter& interpreter = interpreterOfThread(call.request.version);
  return runInFreshState(interpreter, compileOnly, {.source = source}, call).error;
}

bool run(const Script& script, const Call& call) {
  return runAndReply(interpreterOfThread(call.request.version), script, call);
}

bool isFresh(MachineVersion version) { return interpreterOfThread(version).heap().equalsImage(); }

bool runInNewInterpreter(const Script& script, const Call& call) {
  Interpreter interpreter(call.request.version);
  return runAndReply(interpreter, script, call);
}

}  // namespace raft::redis::lua
