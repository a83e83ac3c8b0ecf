"""Follows the guides deploying, security, users, operating and recovering of docs/server.

upgrade_test.py follows the rolling upgrade.
"""

from server.support.operating import DEPLOYING, OPERATING, RECOVERING, SECURITY, STEPS, Operator
from server.support.reader import Reader
from support import manual
from support.marks import mark

MARK = mark(sanitizers=False)
SELF_SIGNED = r"""
```console
$ openssl rand -hex 24 > password
$ openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 825 -subj /CN=store \
    -addext subjectAltName=IP:127.0.0.1 -keyout store.key -out store.pem
```
<!-- terminal: 1 -->
```console
$ ./raftlab serve --data safe --listen 127.0.0.1:7005 --password-file password \
    --tls-certificate store.pem --tls-key store.key
```
```console
$ redis-cli -p 7005 --tls --cacert store.pem set x 1
(error) NOAUTH Authentication required.
$ REDISCLI_AUTH=$(cat password) redis-cli -p 7005 --tls --cacert store.pem set x 1
OK
```
"""


def without(sections, heading):
    return [text for each, text in sections.items() if each != heading]


class Manual(Operator):
    def test_an_operator_survives_a_damaged_disk_a_wrong_deletion_and_a_lost_majority(self):
        self.walk(SECURITY["Create certificates"], *DEPLOYING.values())
        self.drop_one_admin_password()
        self.walk(*without(SECURITY, "Create certificates"))
        self.ask("db3", "raft snapshot", "(error) NOPERM ...")
        self.walk(manual.page("server/users"))
        self.check_and_empty_the_teams()
        self.walk(*without(OPERATING, "Rolling upgrade"))
        self.type("db2# raftlab admin --settings /etc/raftlab/raftlab.conf snapshot",
                  "This member has a snapshot up to entry ...")
        self.type("$ acl deluser shop", "(integer) 1")
        self.restore_a_deleted_key()
        self.type("$ run_as shop acl whoami", '"shop"')
        self.lose_the_quorum_for_a_while()
        self.type("db2,db3# systemctl stop raftlab")
        self.walk(*STEPS)
        self.type("db1# raftlab inspect /var/lib/raftlab/before-recovery-1", "...", "Whole: ...")

    def walk(self, *sections):
        for text in sections:
            self.follow(text)
        self.check_data()

    def drop_one_admin_password(self):
        """db3 runs without one, until "Renew certificates" restarts it with its configuration."""
        self.type("db3# sed -i '/^admin-password-file/d' /etc/raftlab/raftlab.conf",
                  "db3# systemctl restart raftlab", "$ sh equip.sh db3")
        self.ask("db3", "raft snapshot", "(integer) ...")

    def check_and_empty_the_teams(self):
        """The guide's rules keep a team from the others. Later guides count on a single key."""
        for command in ("swapdb 0 1", "move order:17 0", "slowlog get", "client kill id 1",
                        "config set redelivery no", "script flush", "publish billing:news 1"):
            self.type(f"$ run_as shop -n 1 {command}", "(error) NOPERM ...")
        self.ask("db1", "del billing:invoices", "(integer) 1")

    def restore_a_deleted_key(self):
        self.ask("db1", "del x", "(integer) 1")
        verify, restore = RECOVERING["Restore a backup"].split("**2. ")
        self.walk(verify, STEPS[2], restore, *STEPS[5:])

    def lose_the_quorum_for_a_while(self):
        self.type("db2,db3# systemctl stop raftlab")
        self.follow(STEPS[1])
        self.type("db2,db3# systemctl start raftlab")
        self.check_data()


class SingleMember(Reader):
    def test_a_self_signed_certificate_and_a_password_suffice(self):
        self.follow(SELF_SIGNED)
        self.interrupt(self.terminals["1"])
