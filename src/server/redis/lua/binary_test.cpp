// The libraries `cmsgpack` and `struct`. The expected values are those of Redis 7.2.
#include "redis/lua/eval_test_support.h"

namespace raft::redis::binary_test {
namespace {

class Binary : public eval_support::ScriptTest {
 protected:
  // The string that the expression gives, in hexadecimal.
  std::string hex(const std::string& expression) {
    return eval("return {ok = (" + expression +
                "):gsub('.', function(c) return ('%02x'):format(c:byte()) end)}")
        .substr(1);
  }
  // The values that the expression gives, as a JSON array.
  std::string json(const std::string& expression) {
    return eval("return {ok = cjson.encode{" + expression + "}}").substr(1);
  }
};

using Cases = std::vector<std::pair<std::string, std::string>>;

TEST_F(Binary, MessagePackTakesTheNarrowestType) {
  for (const auto& [value, bytes] : Cases{
           {"127, 128, 256, 65536, 2^32", "7fcc80cd0100ce00010000cf0000000100000000"},
           {"-32, -33, -129, -32769", "e0d0dfd1ff7fd2ffff7fff"},
           {"-2^31 - 1, -2^63", "d3ffffffff7fffffffd38000000000000000"},
           {"1.5, 0.1, 2^63, 1/0", "ca3fc00000cb3fb999999999999aca5f000000ca7f800000"},
           {"nil, false, true, type, ''", "c0c2c3c0a0"},
           {"{}, {1, {2}}, {a = 1}, {[2] = 1}", "909201910281a16101810201"},
       }) {
    EXPECT_EQ(hex("cmsgpack.pack(" + value + ")"), bytes) << value;
    EXPECT_EQ(hex("cmsgpack.pack(cmsgpack.unpack(cmsgpack.pack(" + value + ")))"), bytes) << value;
  }
  for (const auto& [value, header] : Cases{{"('a'):rep(31)", "bf6161"},
                                           {"('a'):rep(32)", "d92061"},
                                           {"('a'):rep(256)", "da0100"},
                                           {"('a'):rep(65536)", "db0001"},
                                           {"{('a'):rep(16):byte(1, -1)}", "dc0010"}}) {
    EXPECT_EQ(hex("cmsgpack.pack(" + value + "):sub(1, 3)"), header);
    EXPECT_EQ(json("#cmsgpack.unpack(cmsgpack.pack(" + value + "))"), json("#" + value));
  }
  EXPECT_EQ(eval("local t = {} t[1] = t return #cmsgpack.pack(t)"), ":17");
}

TEST_F(Binary, EveryNanHasTheSameBytes) {
  EXPECT_EQ(hex("cmsgpack.pack(0/0, -(0/0))"), "cbfff8000000000000cbfff8000000000000");
  EXPECT_EQ(hex("struct.pack('>ff', 0/0, -(0/0))"), "ffc00000ffc00000");
}

TEST_F(Binary, MessagePackIsUnpackedInParts) {
  EXPECT_EQ(json("cmsgpack.unpack('\\1\\2\\3')"), "[1,2,3]");
  EXPECT_EQ(json("cmsgpack.unpack_one('\\7\\8\\9', 1)"), "[2,8]");
  EXPECT_EQ(json("cmsgpack.unpack_limit('\\7\\8\\9', 5, 1)"), "[-1,8,9]");
  EXPECT_EQ(json("cmsgpack.unpack_limit('\\7\\8\\9', 0, 1)"), "[1]");
  refuses("cmsgpack.unpack_one('a', 2)", "Start offset 2 greater than input length 1.");
  refuses("cmsgpack.unpack_limit('a', -1)", "Invalid request to unpack");
}

TEST_F(Binary, BadMessagePackIsAnError) {
  refuses("cmsgpack.pack()", "MessagePack pack needs input.");
  refuses("cmsgpack.unpack('\\196\\0')", "Bad data format in input.");
  refuses("cmsgpack.unpack('\\221\\255\\255\\255\\255')", "Missing bytes in input.");
  refuses("cmsgpack.unpack('\\219\\255\\255\\255\\255')", "Missing bytes in input.");
  refuses("cmsgpack.unpack('\\129\\192\\1')", "table index is nil");
  refuses("cmsgpack.unpack(('\\1'):rep(9000))", "too many return values at once");
  refuses("cmsgpack.unpack(('\\145'):rep(1e5))", "nests more than 1000");
}

TEST_F(Binary, StructHasTheSizesAndTheOrderOfX86) {
  EXPECT_EQ(hex("struct.pack('bHi>I3l', -1, 2, -3, 4, 5)"), "ff0200fdffffff0000040000000000000005");
  EXPECT_EQ(hex("struct.pack('!bdsc2xc0', 1, 1.5, 'a', 'bcd', 'ef')"),
            "0100000000000000000000000000f83f61006263006566");
  EXPECT_EQ(hex("struct.pack('>LL', 2^63, 2^64)"), "80000000000000000000000000000000");
  EXPECT_EQ(json("struct.unpack('>hBc0sf', '.\\255\\254\\2abc\\0\\63\\192\\0\\0', 2)"),
            R"([-2,"ab","c",1.5,13])");
  EXPECT_EQ(json("struct.size('bTi'), struct.size('!4bdh'), struct.size('c99')"), "[13,14,99]");
}

TEST_F(Binary, ABadStructIsAnError) {
  refuses("struct.pack('y')", "invalid format option 'y'");
  refuses("struct.pack('i33', 1)", "integral size 33 is larger than limit of 32");
  refuses("struct.pack('c2147483648', '')", "integral size overflow");
  refuses("struct.pack('!3')", "alignment 3 is not a power of 2");
  refuses("struct.pack('c2', 'a')", "string too short");
  refuses("struct.unpack('i', 'abc')", "data string too short");
  refuses("struct.unpack('b', 'abc', -1)", "data string too short");
  refuses("struct.unpack('bc0', '\\255abc')", "data string too short");
  refuses("struct.unpack('c0', '1')", "needs a previous size");
  refuses("struct.unpack('s', 'abc')", "unfinished string in data");
  refuses("struct.unpack(('i0'):rep(9000), '')", "too many results");
  refuses("struct.size('s')", "has no fixed size");
}

TEST_F(Binary, WorkAndMemoryAreLimited) {
  header.limits.scriptInstructions = 200'000;
  const std::string numbers =
      "local function map(step) local t = {} "
      "for i = 1, 3000 do t[i] = struct.pack('>Bdb', 203, 2^52 + i * step, 1) end "
      "return cmsgpack.unpack('\\222\\11\\184' .. table.concat(t)) end ";
  refuses("local t = {} for i = 1, 15 do t = {t, t, t, t} end cmsgpack.pack(t)", "instructions");
  refuses("cmsgpack.unpack('\\221\\1\\0\\0\\0' .. ('\\192'):rep(1e5))", "instructions");
  refuses("struct.size((' '):rep(1e5))", "instructions");
  header.limits.scriptInstructions = 500'000;
  EXPECT_EQ(eval(numbers + "map(8192) return 1"), ":1");
  refuses(numbers + "map(4095)", "instructions");  // these keys have one hash
  header.limits.scriptBytes = 100'000;
  refuses("local s = ('a'):rep(30000) cmsgpack.pack{s, s, s}", "--script-memory");
  refuses("local s = ('a'):rep(30000) struct.pack('sss', s, s, s)", "--script-memory");
  refuses("cmsgpack.unpack('\\220\\255\\255' .. ('\\144'):rep(9000))", "--script-memory");
}

TEST_F(Binary, VersionOneHasNeitherLibrary) {
  for (int round = 0; round < 2; ++round) {
    context.version = 1;
    refuses("return cmsgpack", "nonexistent global variable 'cmsgpack'");
    refuses("return struct", "nonexistent global variable 'struct'");
    context.version = 2;
    refuses("cmsgpack.pack = struct.pack", "Attempt to modify a readonly table");
  }
}

}  // namespace
}  // namespace raft::redis::binary_test
