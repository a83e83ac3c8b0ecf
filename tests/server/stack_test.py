"""The deepest script needs no help from `ulimit -s`: not in a member, a replay or a recovery."""

import resource
import subprocess

from server.support.servers import PATIENT, PROGRAM, ServerTest
from support.process import PATIENCE

# gsub() has the largest frame of all that call back, and Lua allows 200 nested calls. Near the
# last, the script adds the recursions that Lua does not count. Only Lua's own stack ends that of
# decode().
DEEPEST = """
local nested = {}
for _ = 2, 1000 do nested = {nested} end
local function bottom()
  assert(cjson.encode(nested))
  assert(('a'):rep(190):find(('a?'):rep(190)))
  cjson.decode_max_depth(1000000)
  assert(select(2, pcall(cjson.decode, ('['):rep(20000))):find('too many nested'))
end
local depth = 0
local function descend()
  depth = depth + 1
  if depth == 195 then bottom() else ('a'):gsub('a', descend) end
end
descend()
local function endless() ('a'):gsub('a', endless) end
assert(select(2, pcall(endless)):find('C stack overflow'))
return redis.call('INCR', 'runs')
"""


class Stack(ServerTest):
    def expect_the_script_to_run(self, limit):
        shell = ["sh", "-c", f'ulimit -s {limit} && exec "$@"', "sh"]
        member = self.member(*PATIENT)
        member.command[:0] = shell
        self.assertEqual(member.start().call("EVAL", DEEPEST, 0), 1)
        member.kill()
        self.assertEqual(member.start().call("EVAL", DEEPEST, 0), 2)
        member.kill()
        subprocess.run([*shell, PROGRAM, "recover", "--yes", "--data", member.data], check=True,
                       capture_output=True, timeout=PATIENCE)
        self.assertEqual(member.start().call("GET", "runs"), "2")

    def test_without_a_limit(self):
        if resource.getrlimit(resource.RLIMIT_STACK)[1] != resource.RLIM_INFINITY:
            self.skipTest("this user may not lift the limit of the stack")
        self.expect_the_script_to_run("unlimited")

    def test_with_a_small_limit(self):
        self.expect_the_script_to_run(256)
