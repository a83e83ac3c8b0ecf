// Converts between replies and Lua's values.
#include <charconv>
#include <cmath>

#include "redis/commands/doubles.h"
#include "redis/lua/library.h"

namespace raft::redis::lua {
namespace {

// Replaces the value on top of the stack with {[name] = value}.
void tagTop(lua_State* state, const char* name) {
  lua_createtable(state, 0, 1);
  lua_insert(state, -2);
  lua_setfield(state, -2, name);
}

void pushAggregate(lua_State* state, char type, std::int64_t size, std::string_view& bytes) {
  luaL_checkstack(state, 6, "a reply is nested too deeply");
  lua_createtable(state, type == '*' ? static_cast<int>(size) : 0, 0);
  for (std::int64_t i = 1; i <= size; ++i) {
    if (type == '*') lua_pushinteger(state, i);
    pushReply(state, bytes);
    if (type == '%') pushReply(state, bytes);
    if (type == '~') lua_pushboolean(state, 1);
    lua_rawset(state, -3);
  }
  if (type != '*') tagTop(state, type == '%' ? "map" : "set");
}

class ReplyWriter {
 public:
  ReplyWriter(lua_State* state, Reply& reply)
      : state_(state), sandbox_(Sandbox::of(state)), reply_(reply) {}

  // Writes the value on top of the stack, and pops it.
  void pop(int depth) {
    const int below = lua_gettop(state_) - 1;
    const layout::Value value = layout::valueAt(state_, -1);
    sandbox_.charge(3 + 4 * price::copy(value.stringSize()));
    if (depth > maxReplyDepth || lua_checkstack(state_, 8) == 0) {
      // Redis gives this error, too, but deeper. So it stays for a script that has had no effect.
      RequestState& request = sandbox_.call.request;
      if (sandbox_.script.mayOverdraw || request.heldMessageBytes != 0)
        request.notePassed(PassedLimit::Nesting);
      reply_.error("ERR reached lua stack limit");
    } else if (value.type == LUA_TSTRING) {
      reply_.bulk(stringAt(state_, -1));
    } else if (value.type == LUA_TNUMBER) {
      reply_.integer(truncated(value.number()));
    } else if (value.type == LUA_TBOOLEAN && sandbox_.protocol == Protocol::Resp3) {
      reply_.boolean(lua_toboolean(state_, -1) != 0);
    } else if (value.type == LUA_TBOOLEAN && lua_toboolean(state_, -1) != 0) {
      reply_.integer(1);
    } else if (value.type != LUA_TTABLE) {
      reply_.null();
    } else if (!writeTagged() && !writeVerbatim() && !writeCollection(depth + 1)) {
      writeArray(depth + 1);
    }
    lua_settop(state_, below);
  }

 private:
  // Pushes the field of the table on top, if it has this type.
  bool pushFieldOfType(const char* name, int type) {
    if (pushField(state_, -1, name) == type) return true;
    lua_pop(state_, 1);
    return false;
  }

  std::string_view line() {
    sandbox_.charge(price::scan(2 * stringAt(state_, -1).size()));
    return stringAt(state_, -1);
  }

  bool writeTagged() {
    if (pushFieldOfType("err", LUA_TSTRING)) {
      const std::string_view text = stringAt(state_, -1);
      sandbox_.charge(price::scan(2 * countedErrorBytes(text.size(), sandbox_.errorSize)));
      reply_.error(text, text.size());
    } else if (pushFieldOfType("ok", LUA_TSTRING)) {
      reply_.status(line());
    } else if (pushFieldOfType("double", LUA_TNUMBER)) {
      replyWithDouble(reply_, lua_tonumber(state_, -1));
    } else if (pushFieldOfType("big_number", LUA_TSTRING)) {
      const std::string_view text = line();
      std::string digits(text);
      std::ranges::replace(digits, '\r', ' ');
      std::ranges::replace(digits, '\n', ' ');
      reply_.bigNumber(digits);
    } else {
      return false;
    }
    return true;
  }

  bool writeVerbatim() {
    const int table = lua_gettop(state_);
    if (pushFieldOfType("verbatim_string", LUA_TTABLE) &&
        pushField(state_, -1, "format") == LUA_TSTRING &&
        pushField(state_, -2, "string") == LUA_TSTRING) {
      std::array<char, 3> format = {' ', ' ', ' '};
      stringAt(state_, -2).copy(format.data(), format.size());
      reply_.verbatim({format.data(), format.size()}, line());
      return true;
    }
    lua_settop(state_, table);
    return false;
  }

  bool writeCollection(int depth) {
    const bool isMap = pushFieldOfType("map", LUA_TTABLE);
    if (!isMap && !pushFieldOfType("set", LUA_TTABLE)) return false;
    sandbox_.charge(2 * layout::valueAt(state_, -1).table().slots());
    std::uint64_t size = 0;
    for (lua_pushnil(state_); lua_next(state_, -2) != 0; lua_pop(state_, 1)) ++size;
    isMap ? reply_.map(size) : reply_.set(size);
    for (lua_pushnil(state_); lua_next(state_, -2) != 0;) {
      lua_pushvalue(state_, -2);
      pop(depth);
      isMap ? pop(depth) : lua_pop(state_, 1);
    }
    return true;
  }

  // The array ends before the first nil.
  void writeArray(int depth) {
    int size = 0;
    for (lua_rawgeti(state_, -1, 1); !lua_isnil(state_, -1); lua_rawgeti(state_, -1, ++size + 1)) {
      lua_pop(state_, 1);
      sandbox_.charge(1);
    }
    lua_pop(state_, 1);
    reply_.array(static_cast<std::uint64_t>(size));
    for (int i = 1; i <= size; ++i) {
      lua_rawgeti(state_, -1, i);
      pop(depth);
    }
  }

  lua_State* state_;
  Sandbox& sandbox_;
  Reply& reply_;
};

}  // namespace

void pushTagged(lua_State* state, const char* name, std::string_view text) {
  pushString(state, text);
  tagTop(state, name);
}

void pushError(lua_State* state, std::string_view text) {
  Sandbox& sandbox = Sandbox::of(state);
  switch (sandbox.errorSize) {
    case ErrorSize::Actual: pushString(state, text); break;
    case ErrorSize::Fixed: sandbox.pushAtFixedPrice(state, text); break;
    case ErrorSize::Capped: sandbox.pushAtCappedPrice(state, text); break;
  }
  tagTop(state, "err");
}

int pushField(lua_State* state, int table, const char* name) {
  charge(state, 2);
  lua_pushstring(state, name);
  lua_rawget(state, table - 1);
  return lua_type(state, -1);
}

void pushReply(lua_State* state, std::string_view& bytes) {
  charge(state, 2);
  const char type = bytes[0];
  const std::string_view line = bytes.substr(1, bytes.find('\r') - 1);
  bytes.remove_prefix(line.size() + 3);
  const std::int64_t number = parseInteger(line).value_or(0);
  if (type == '-') {
    pushError(state, line);
  } else if (type == '+' || type == '(') {
    pushTagged(state, type == '+' ? "ok" : "big_number", line);
  } else if (type == ':') {
    lua_pushnumber(state, static_cast<double>(number));
  } else if (type == ',') {
    double real = 0;
    std::from_chars(line.begin(), line.end(), real);
    lua_pushnumber(state, real);
    tagTop(state, "double");
  } else if (type == '_') {
    lua_pushnil(state);
  } else if (type == '#' || number < 0) {
    lua_pushboolean(state, line == "t" ? 1 : 0);
  } else if (type == '$' || type == '=') {
    const std::string_view text = bytes.substr(0, static_cast<std::size_t>(number));
    bytes.remove_prefix(text.size() + 2);
    if (type == '$') return pushString(state, text);
    pushTagged(state, "string", text.substr(4));
    pushString(state, text.substr(0, 3));
    lua_setfield(state, -2, "format");
    tagTop(state, "verbatim_string");
  } else {
    pushAggregate(state, type, number, bytes);
  }
}

void popAsReply(lua_State* state, Reply& reply) { ReplyWriter(state, reply).pop(0); }

}  // namespace raft::redis::lua
