"""Users in `import`, `export` and `inspect`, with a real Redis."""

import hashlib

from server.support.rescue import inspected, run
from server.support.servers import Client
from server.support.transfer import TransferTest, fill, pipeline, url
from support.process import until

COPIED = {"shop": "on >secret >second ~shop:* %R~key:* &news +@all -@dangerous -geoadd",
          "reader": "on >secret ~* +@read +@connection +info +acl|list",
          "retired": "off >secret ~* +@all"}
# The rules of each, and the reason.
LEFT_OUT = {"two": (["on", ">secret", "(~a +get)"], "Selectors"),
            "first": (["on", ">secret", "+select|1"], "first argument"),
            "open": (["on", "nopass", "~*", "+@all"], "no password"),
            "hidden": (["on", "~*", "+@all"], "shows no password"),
            "many": ([f">{n}" for n in range(17)], "at most 16 passwords")}
PROBES = ("SET shop:a 1", "GET key:0", "SET key:0 1", "GET other", "FLUSHALL", "PUBLISH news 1",
          "PUBLISH other 1")


def outcomes(server, user, password):
    """The code of each reply."""
    with server.connect() as client:
        if (login := client.call("AUTH", user, password)) != "OK":
            return login.split()[0]
        return [str(client.call(*each.split())).split()[0] for each in PROBES]


class Users(TransferTest):
    def source(self):
        old = self.redis()
        fill(old, 12, databases=(0, 3))
        pipeline(old.client(), [("ACL", "SETUSER", name, *rules.split())
                                for name, rules in COPIED.items()])
        return old

    def version(self):
        return inspected(self.file)[1]["version"]

    def test_a_user_arrives_with_all_its_rules_or_is_named(self):
        old = self.source()
        pipeline(old.client(), [("ACL", "SETUSER", name, *rules)
                                for name, (rules, _) in LEFT_OUT.items()])
        done = run("import", f"redis://reader:secret@127.0.0.1:{old.port}", self.file)
        self.expect(done, 3, "has 3 users", "store version 5", "lacks 5 users")
        for name, (_, reason) in LEFT_OUT.items():
            self.assertRegex(done.stderr, f"Not copied: user '{name}'.*{reason}")
        self.assertNotIn("'default'", done.stderr)
        self.assertNotIn(hashlib.sha256(b"secret").hexdigest()[:16], done.stdout + done.stderr)
        self.assertEqual(self.version(), 5)
        member = self.restored()
        self.assertEqual(self.expect_equal(old, member), 12)
        for name in COPIED:
            for password in ("secret", "second", "wrong"):
                self.assertEqual(outcomes(member, name, password), outcomes(old, name, password))
        self.assertEqual({outcomes(member, name, "secret") for name in LEFT_OUT}, {"-WRONGPASS"})

    def test_a_backup_without_users_needs_no_new_version(self):
        old = self.source()
        self.expect(run("import", "--no-users", url(old), self.file), 0)
        self.assertEqual(self.version(), 2)
        self.file.unlink()
        old.call("ACL", "DELUSER", *COPIED)
        old.call("ACL", "SETUSER", "two", *LEFT_OUT["two"][0])
        self.expect(run("import", url(old), self.file), 3, "Not copied: user 'two'")
        self.assertEqual(self.version(), 2)

    def test_hidden_users_are_a_gap_that_replaces_no_backup(self):
        old = self.source()
        old.call("ACL", "SETUSER", "default", "-acl|list")
        self.expect(run("import", url(old), self.file), 3, "'reader', 'retired' and 'shop'",
                    "ACL LIST")
        older = self.file.read_bytes()
        self.expect(run("import", url(old), self.file), 1, "lacks 3 users", "name a new file")
        self.expect_only(older)
        self.expect(run("import", "--no-users", url(old), self.file), 0)

    def test_a_client_without_a_login_gets_no_more_than_at_the_source(self):
        for rules in ("off", ">secret", "-flushall", "resetkeys ~public:*"):
            for flags in ((), ("--no-users",)):
                with self.subTest(rules=rules, flags=flags):
                    old = self.source()
                    old.call("ACL", "SETUSER", "default", *rules.split())
                    done = run("import", *flags, f"redis://reader:secret@127.0.0.1:{old.port}",
                               self.file)
                    self.expect(done, 0, "'default' off", "ACL SETUSER default on")
                    member = self.restored_for_admin()
                    with Client(member.port) as stranger:
                        self.assertRegex(stranger.call("GET", "key:0"), "^-NOAUTH")
                        self.assertEqual(member.call("ACL", "SETUSER", "default", "on"), "OK")
                    with Client(member.port) as stranger:
                        self.assertEqual(stranger.call("GET", "key:0"), "0")
                    member.stop()

    def test_an_export_opens_no_data_that_needs_a_login(self):
        old, new = self.source(), self.redis()
        old.call("ACL", "SETUSER", "default", "off")
        self.expect(run("import", f"redis://reader:secret@127.0.0.1:{old.port}", self.file), 0)
        self.expect(run("export", self.file, url(new)), 2, "lets every client in")
        self.assertEqual(new.call("DBSIZE"), 0)
        new.call("CONFIG", "SET", "requirepass", "secret")
        self.expect(run("export", self.file, f"redis://:secret@127.0.0.1:{new.port}"), 0)

    def test_the_notes_name_what_would_let_strangers_in_and_what_vanishes(self):
        old = self.source()
        old.call("FUNCTION", "LOAD",
                 "#!lua name=billing\nredis.register_function('f', function() end)")
        old.call("ACL", "SETUSER", "reader", "+function|list")
        source = f"redis://reader:secret@127.0.0.1:{old.port}"
        old.call("ACL", "SETUSER", "default", "-flushall")
        self.expect(run("import", source, self.file), 0, "the user 'default' off",
                    "users 'reader', 'retired' and 'shop'", "--no-users", "libraries 'billing'")
        self.expect(run("import", "--no-users", source, self.file), 0)
        self.assertEqual(self.restored_for_admin().call("ACL", "USERS"), ["default"])

    def test_a_rule_for_an_unknown_command_needs_version_6(self):
        member = self.single()
        self.assertEqual(member.call("ACL", "SETUSER", "shop", "+@all", "-json.set"), "OK")
        self.expect(run("import", url(member), self.file), 0, "store version 6")
        self.assertEqual(self.restored().call("ACL", "LIST"), member.call("ACL", "LIST"))

    def test_keys_that_the_patterns_of_the_user_hide_are_missed(self):
        member = self.single()
        member.call("MSET", "a:1", 1, "b:1", 1, "b:2", 1)
        member.call("ACL", "SETUSER", "team", "on", ">secret", "~a:*", "+@all")
        login = f"redis://team:secret@127.0.0.1:{member.port}"
        self.expect(run("import", "--no-users", login, self.file), 3, "lacks 2 keys", "patterns")

    def test_an_import_redelivers_unless_its_source_has_that_off(self):
        member = self.single()
        member.call("SET", "a", 1)
        member.call("CONFIG", "SET", "redelivery", "no")
        for source, setting in ((self.source(), "yes"), (member, "no")):
            self.expect(run("import", url(source), self.file), 0)
            copy = self.restored()
            until(lambda copy=copy: int(copy.info()["raft_version"]) >= 7, "version 7")
            copy.call("SET", "b", 1)
            self.assertEqual(copy.call("CONFIG", "GET", "redelivery")[1], setting)

    def test_users_beyond_the_limit_are_named(self):
        old = self.redis()
        pipeline(old.client(), [("ACL", "SETUSER", f"u{n:04}") for n in range(1025)])
        self.expect(run("import", url(old), self.file), 3, "has 1024 users",
                    "user 'u1024'. A cluster has at most 1024 users")
        self.assertEqual(self.restored().call("DBSIZE"), 0)

    def test_an_export_copies_each_user_with_all_its_rules_or_names_it(self):
        old, new = self.source(), self.redis()
        self.expect(run("import", url(old), self.file), 0)
        member = self.restored()
        self.back_up(member)
        self.expect(run("export", self.file, url(new)), 0, "Wrote 12 keys and 3 users")
        self.assertEqual(self.expect_equal(old, new), 12)
        for name in COPIED:
            self.assertEqual(outcomes(new, name, "secret"), outcomes(old, name, "secret"))
        member.call("ACL", "SETUSER", "team", "on", ">secret", "~*", "+@all", "db=1")
        self.back_up(member)
        pipeline(new.client(), [("FLUSHALL",), ("ACL", "SETUSER", "shop", "off")])
        self.expect(run("export", self.file, url(new)), 3, "Not copied: user 'team'",
                    "lacks 2 users", "a user 'shop' already")
        self.assertEqual({outcomes(new, name, "secret") for name in ("team", "shop")},
                         {"-WRONGPASS"})

    def test_inspect_and_recover_read_a_snapshot_with_users(self):
        old = self.source()
        self.expect(run("import", url(old), self.file), 0)
        member = self.restored()
        member.stop()
        self.expect(run("inspect", member.data), 0, "Whole")
        self.expect(run("recover", "--data", member.data, "--yes"), 0)
        member.start()
        self.assertEqual(outcomes(member, "shop", "secret"), outcomes(old, "shop", "secret"))
