// Lua 5.1's patterns (its manual, section 5.4.1), with a matcher that counts its steps.
#include <cstring>
#include <optional>
#include <utility>

#include "redis/lua/character_classes.h"
#include "redis/lua/library.h"

namespace raft::redis::lua {
namespace {

using Offset = std::uint64_t;
using MatchEnd = std::optional<Offset>;

class Matcher {
 public:
  // As in Lua 5.1, a pattern ends at a zero byte. ^ at its start anchors it, if it `mayAnchor`.
  Matcher(lua_State* state, std::string_view subject, std::string_view pattern, bool mayAnchor)
      : state_(state), subject_(subject), pattern_(pattern.substr(0, pattern.find('\0'))) {
    isAnchored_ = mayAnchor && pattern_.starts_with('^');
    if (isAnchored_) pattern_.remove_prefix(1);
  }

  bool isAnchored() const { return isAnchored_; }
  Offset begin() const { return begin_; }
  Offset end() const { return end_; }

  // Whether the pattern matches at this offset or, unless it is anchored, at a later one.
  bool search(Offset from) {
    MatchEnd end;
    for (begin_ = from; begin_ <= subject_.size(); ++begin_) {
      captureCount_ = 0;
      end = match(begin_, pattern_, 0);
      if (end || isAnchored_) break;
    }
    charge(state_, 3 + std::exchange(steps_, 0) / stepsPerInstruction);
    end_ = end.value_or(0);
    return end.has_value();
  }

  void pushMatch() const { pushString(state_, subject_.substr(begin_, end_ - begin_)); }

  // In a pattern without captures, the whole match stands for the first.
  void pushCapture(Offset number) const {
    if (number == 0 && captureCount_ == 0) return pushMatch();
    if (number >= captureCount_) return fail("invalid capture index");
    const Capture& capture = captures_[number];
    if (capture.size == unfinished) return fail("unfinished capture");
    if (capture.size != position) {
      return pushString(state_, subject_.substr(capture.begin, capture.size));
    }
    lua_pushinteger(state_, static_cast<lua_Integer>(capture.begin + 1));
  }

  // Returns how many it has pushed.
  int pushCaptures(Offset atLeast) const {
    const Offset count = std::max(captureCount_, atLeast);
    luaL_checkstack(state_, static_cast<int>(count), "too many captures");
    for (Offset i = 0; i < count; ++i) pushCapture(i);
    return static_cast<int>(count);
  }

 private:
  static constexpr std::uint64_t stepsPerInstruction = 4;
  // Special values of Capture::size: an unfinished capture, and a position capture `()`.
  static constexpr Offset unfinished = ~Offset{0};
  static constexpr Offset position = unfinished - 1;

  struct Capture {
    Offset begin;
    Offset size;
  };

  void fail(const char* message) const { luaL_error(state_, "%s", message); }

  void step(std::uint64_t count) {
    steps_ += count;
    if (steps_ >= 128) charge(state_, std::exchange(steps_, 0) / stepsPerInstruction);
  }

  // Consumes the pattern item that matches one byte, such as `a`, `%d` or `[a-z]`.
  std::string_view takeItem(std::string_view& pattern) {
    Offset size = pattern[0] == '%' ? 2 : 1;
    if (size > pattern.size()) fail("malformed pattern (ends with '%')");
    if (pattern[0] == '[') {
      size = pattern.starts_with("[^") ? 2 : 1;
      do {  // the first member may be a ]
        if (size < pattern.size()) size += pattern[size] == '%' ? 2U : 1U;
        if (size >= pattern.size()) fail("malformed pattern (missing ']')");
      } while (pattern[size] != ']');
      ++size;
    }
    step(size);
    const std::string_view item = pattern.substr(0, size);
    pattern.remove_prefix(size);
    return item;
  }

  bool matchesItem(char byte, std::string_view item) {
    step(item.size());
    const auto value = static_cast<unsigned char>(byte);
    if (item[0] == '%') return isInClass(value, item[1]);
    if (item[0] == '[') return isInSet(value, item.substr(1, item.size() - 2));
    return item[0] == '.' || item[0] == byte;
  }
  bool matchesItemAt(Offset at, std::string_view item) {
    return at < subject_.size() && matchesItem(subject_[at], item);
  }

  // Where the match of `pattern` ends, if it begins at `at`.
  MatchEnd match(Offset at, std::string_view pattern, int depth) {
    if (depth > maxPatternDepth) {
      Sandbox::of(state_).notePassed(PassedLimit::Nesting);
      fail("pattern too complex");
    }
    for (step(3); !pattern.empty(); step(1)) {
      if (pattern[0] == '(') return openCapture(at, pattern.substr(1), depth + 1);
      if (pattern[0] == ')') return closeCapture(at, pattern.substr(1), depth + 1);
      if (pattern == "$") return at == subject_.size() ? MatchEnd(at) : std::nullopt;
      const char escaped = pattern[0] == '%' && pattern.size() > 1 ? pattern[1] : ' ';
      if (escaped == 'b' || escaped == 'f' || (escaped >= '0' && escaped <= '9')) {
        pattern.remove_prefix(2);
        const MatchEnd end = escaped == 'b'   ? matchBalance(at, pattern)
                             : escaped == 'f' ? matchFrontier(at, pattern)
                                              : matchBackReference(at, escaped);
        if (!end) return end;
        at = *end;
        continue;
      }
      const std::string_view item = takeItem(pattern);
      const char quantifier = pattern.empty() ? ' ' : pattern[0];
      if (quantifier == '*' || quantifier == '+' || quantifier == '-') {
        return repeatItem(at, item, quantifier, pattern.substr(1), depth + 1);
      }
      if (quantifier == '?') {
        pattern.remove_prefix(1);
        if (!matchesItemAt(at, item)) continue;
        if (const MatchEnd end = match(at + 1, pattern, depth + 1)) return end;
      } else if (!matchesItemAt(at++, item)) {
        return std::nullopt;
      }
    }
    return at;
  }

  MatchEnd repeatItem(Offset at, std::string_view item, char quantifier, std::string_view rest,
                      int depth) {
    if (quantifier == '-') {
      do {
        if (const MatchEnd end = match(at, rest, depth)) return end;
      } while (matchesItemAt(at++, item));
      return std::nullopt;
    }
    Offset after = at;
    while (matchesItemAt(after, item)) ++after;
    for (++after; after-- > at + (quantifier == '+' ? 1 : 0);) {
      if (const MatchEnd end = match(after, rest, depth)) return end;
    }
    return std::nullopt;
  }

  MatchEnd openCapture(Offset at, std::string_view rest, int depth) {
    if (captureCount_ == captures_.size()) fail("too many captures");
    const bool isPosition = rest.starts_with(')');
    captures_[captureCount_++] = {at, isPosition ? position : unfinished};
    const MatchEnd end = match(at, rest.substr(isPosition ? 1 : 0), depth);
    if (!end) --captureCount_;
    return end;
  }

  MatchEnd closeCapture(Offset at, std::string_view rest, int depth) {
    for (Offset i = captureCount_; i-- > 0; step(1)) {
      if (captures_[i].size != unfinished) continue;
      captures_[i].size = at - captures_[i].begin;
      const MatchEnd end = match(at, rest, depth);
      if (!end) captures_[i].size = unfinished;
      return end;
    }
    fail("invalid pattern capture");
    return std::nullopt;
  }

  // %b()
  MatchEnd matchBalance(Offset at, std::string_view& pattern) {
    if (pattern.size() < 2) fail("unbalanced pattern");
    const char opening = pattern[0];
    const char closing = pattern[1];
    pattern.remove_prefix(2);
    if (at == subject_.size() || subject_[at] != opening) return std::nullopt;
    for (std::uint64_t unclosed = 1; ++at < subject_.size(); step(1)) {
      if (subject_[at] == closing) {
        if (--unclosed == 0) return at + 1;
      } else if (subject_[at] == opening) {
        ++unclosed;
      }
    }
    return std::nullopt;
  }

  // %f[set]
  MatchEnd matchFrontier(Offset at, std::string_view& pattern) {
    if (!pattern.starts_with('[')) fail("missing '[' after '%f' in pattern");
    const std::string_view set = takeItem(pattern);
    const char before = at == 0 ? '\0' : subject_[at - 1];
    const char after = at == subject_.size() ? '\0' : subject_[at];
    return !matchesItem(before, set) && matchesItem(after, set) ? MatchEnd(at) : std::nullopt;
  }

  // %1
  MatchEnd matchBackReference(Offset at, char digit) {
    const auto number = static_cast<Offset>(digit - '1');
    if (number >= captureCount_ || captures_[number].size == unfinished) {
      fail("invalid capture index");
      return std::nullopt;
    }
    const Capture& capture = captures_[number];
    if (capture.size == position) return std::nullopt;
    step(1 + capture.size / 16);
    const bool isThere =
        subject_.substr(at, capture.size) == subject_.substr(capture.begin, capture.size);
    return isThere ? MatchEnd(at + capture.size) : std::nullopt;
  }

  lua_State* state_;
  std::string_view subject_;
  std::string_view pattern_;
  bool isAnchored_ = false;
  Offset begin_ = 0;
  Offset end_ = 0;
  std::array<Capture, LUA_MAXCAPTURES> captures_ = {};
  Offset captureCount_ = 0;
  std::uint64_t steps_ = 0;
};

// The third argument of find() and match(), counted from 0.
Offset startOffset(lua_State* state, std::string_view subject) {
  const lua_Integer size = std::ssize(subject);
  const lua_Integer index = luaL_optinteger(state, 3, 1);
  return static_cast<Offset>(
      std::clamp<lua_Integer>(index < 0 ? size + index : index - 1, 0, size));
}

int pushRange(lua_State* state, Offset begin, Offset end) {
  lua_pushinteger(state, static_cast<lua_Integer>(begin + 1));
  lua_pushinteger(state, static_cast<lua_Integer>(end));
  return 2;
}

int pushNoMatch(lua_State* state) {
  lua_pushnil(state);
  return 1;
}

// The upvalues are the subject, the pattern, and the offset at which the search resumes.
int nextMatch(lua_State* state) {
  const std::string_view pattern = stringAt(state, lua_upvalueindex(2));
  charge(state, 2 * price::libraryCall + price::copy(pattern.size()));
  Matcher matcher(state, stringAt(state, lua_upvalueindex(1)), pattern, false);
  if (!matcher.search(static_cast<Offset>(lua_tointeger(state, lua_upvalueindex(3))))) return 0;
  lua_pushinteger(state, static_cast<lua_Integer>(std::max(matcher.end(), matcher.begin() + 1)));
  lua_replace(state, lua_upvalueindex(3));
  return matcher.pushCaptures(1);
}

// Adds the string or number on top of the stack, and pops it.
void addTop(luaL_Buffer& buffer) {
  const layout::Value value = layout::valueAt(buffer.L, -1);
  charge(buffer.L,
         value.type == LUA_TNUMBER ? price::formatNumber : 1 + price::copy(value.stringSize()));
  luaL_addvalue(&buffer);
}

void addTemplate(luaL_Buffer& buffer, const Matcher& matcher, std::string_view text) {
  charge(buffer.L, price::scan(text.size()));
  for (Offset i = 0; i < text.size(); ++i) {
    const bool isEscaped = text[i] == '%';
    const char byte = !isEscaped ? text[i] : ++i < text.size() ? text[i] : '\0';
    if (isEscaped && byte >= '0' && byte <= '9') {
      byte == '0' ? matcher.pushMatch() : matcher.pushCapture(static_cast<Offset>(byte - '1'));
      addTop(buffer);
    } else {
      luaL_addchar(&buffer, byte);
    }
  }
}

// The third argument of gsub() says what replaces the match.
void addReplacement(luaL_Buffer& buffer, const Matcher& matcher) {
  lua_State* state = buffer.L;
  if (lua_isstring(state, 3) != 0) return addTemplate(buffer, matcher, stringAt(state, 3));
  if (lua_isfunction(state, 3)) {
    lua_pushvalue(state, 3);
    lua_call(state, matcher.pushCaptures(1), 1);
  } else {
    matcher.pushCapture(0);
    Meter::of(state).chargeIndexing(state, layout::valueAt(state, 3), layout::valueAt(state, -1),
                                    false);
    lua_gettable(state, 3);
  }
  if (lua_toboolean(state, -1) == 0) {
    lua_pop(state, 1);
    matcher.pushMatch();
  } else if (lua_isstring(state, -1) == 0) {
    luaL_error(state, "invalid replacement value (a %s)", luaL_typename(state, -1));
  }
  addTop(buffer);
}

}  // namespace

int findPattern(lua_State* state) {
  const std::string_view subject = checkString(state, 1);
  const std::string_view pattern = checkString(state, 2);
  const Offset from = startOffset(state, subject);
  if (lua_toboolean(state, 4) != 0 ||
      std::strpbrk(lua_tostring(state, 2), "^$*+?.([%-") == nullptr) {
    const std::string_view rest = subject.substr(from);
    const auto* found =
        static_cast<const char*>(memmem(rest.data(), rest.size(), pattern.data(), pattern.size()));
    const Offset skipped =
        found == nullptr ? rest.size() : static_cast<Offset>(found - rest.data());
    charge(state, pattern.size() == 1 ? price::copy(skipped) : 2 * price::scan(skipped));
    if (found == nullptr) return pushNoMatch(state);
    return pushRange(state, from + skipped, from + skipped + pattern.size());
  }
  Matcher matcher(state, subject, pattern, true);
  if (!matcher.search(from)) return pushNoMatch(state);
  pushRange(state, matcher.begin(), matcher.end());
  return 2 + matcher.pushCaptures(0);
}

int matchPattern(lua_State* state) {
  const std::string_view subject = checkString(state, 1);
  Matcher matcher(state, subject, checkString(state, 2), true);
  return matcher.search(startOffset(state, subject)) ? matcher.pushCaptures(1) : pushNoMatch(state);
}

int matchPatternRepeatedly(lua_State* state) {
  checkString(state, 1);
  checkString(state, 2);
  lua_settop(state, 2);
  lua_pushinteger(state, 0);
  lua_pushcclosure(state, nextMatch, 3);
  return 1;
}

int replacePattern(lua_State* state) {
  const std::string_view subject = checkString(state, 1);
  Matcher matcher(state, subject, checkString(state, 2), true);
  luaL_argcheck(state,
                lua_isstring(state, 3) != 0 || lua_isfunction(state, 3) || lua_istable(state, 3), 3,
                "string/function/table expected");
  lua_Integer maxCount = luaL_optinteger(state, 4, std::ssize(subject) + 1);
  if (matcher.isAnchored()) maxCount = std::min<lua_Integer>(maxCount, 1);
  luaL_Buffer buffer;
  luaL_buffinit(state, &buffer);
  const auto addUnchanged = [&](std::string_view text) {
    charge(state, price::scan(text.size()));
    luaL_addlstring(&buffer, text.data(), text.size());
  };
  lua_Integer count = 0;
  Offset done = 0;
  for (Offset from = 0; count < maxCount && matcher.search(from); ++count) {
    addUnchanged(subject.substr(done, matcher.begin() - done));
    addReplacement(buffer, matcher);
    done = matcher.end();
    from = std::max(done, matcher.begin() + 1);
  }
  addUnchanged(subject.substr(done));
  luaL_pushresult(&buffer);
  lua_pushinteger(state, count);
  return 2;
}

}  // namespace raft::redis::lua
