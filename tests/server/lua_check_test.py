"""A server whose Lua differs refuses to start, or gets no entries from the others."""

import subprocess

from server.support.rescue import logged
from server.support.servers import PATIENT, PROGRAM, ServerTest
from support.marks import mark
from support.process import PATIENCE


class AnotherLua(ServerTest):
    def program_with(self, old, new):
        """A copy of the program in which a text of Lua's libraries is another."""
        original = PROGRAM.read_bytes()
        self.assertTrue(old in original, "the program does not contain Lua")
        program = self.folder / "raftlab-server"
        program.write_bytes(original.replace(old, new))
        program.chmod(0o755)
        return program

    def expect_refusal(self, program, *words):
        done = subprocess.run([program, *words], stdin=subprocess.DEVNULL, capture_output=True,
                              text=True, timeout=PATIENCE, check=False)
        self.assertEqual(done.returncode, 2, done.stderr)
        self.assertRegex(done.stderr, r"(?s)Lua differs.*Use a released raftlab-server")

    def test_serve_makes_no_folder_if_lua_formats_numbers_differently(self):
        member = self.member()
        self.expect_refusal(self.program_with(b"%.14g\0", b"%.13g\0"), *member.command[1:])
        self.assertFalse(member.data.exists())

    def test_recover_changes_no_file_if_cjson_has_other_words(self):
        member = self.single()
        member.stop()
        before = {path: path.read_bytes() for path in member.data.iterdir()}
        program = self.program_with(b"Expected %s but found", b"Expected %s and found")
        self.expect_refusal(program, "recover", "--data", member.data, "--yes")
        self.assertTrue(before == {path: path.read_bytes() for path in member.data.iterdir()})


@mark(sanitizers=False)  # AddressSanitizer refuses to follow a preloaded library
class AnotherProcessor(ServerTest):
    def test_a_joiner_whose_arithmetic_differs_stays_out(self):
        first = self.single()
        joiner = self.member("--join", first.peer, "--timeout", "1s")
        self.preload(joiner, 'extern "C" double ldexp(double, int) { return 1; }')
        self.assertRegex(str(joiner.start().call("DBSIZE")), "^-CLUSTERDOWN")
        for member in (first, joiner):
            logged(member, "the same kind of processor")
        self.assertEqual(first.info()["raft_members"], "1")


@mark(sanitizers=False)
class AddressSpace(ServerTest):
    def test_a_member_without_address_space_refuses_scripts(self):
        shell = ["sh", "-c", f'ulimit -v {4 << 20} && exec "$@"', "sh"]
        member = self.member(*PATIENT)
        member.command[:0] = shell
        logged(member.start(), "refuses scripts")
        self.assertIn("ulimit -v", str(member.call("EVAL", "return 1", 0)))
        self.assertEqual(member.call("INCR", "runs"), 1)
