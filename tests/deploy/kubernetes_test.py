"""Follows docs/server/kubernetes.md, and the Job of docs/hunting.md, on a real control plane."""

import datetime
import functools
import json
import shutil
import ssl

from deploy.support.control_plane import ControlPlaneTest
from deploy.support.helm import parent
from deploy.support.kubelet import CORE, DOMAIN
from deploy.support.load import Load, lost, redis
from support import manual
from support.marks import THOROUGH, mark
from support.process import until
from support.programs import program
from support.skips import need

MARK = mark(tier=THOROUGH, timeout=1800)
MEMBERS = [f"store-{number}.store-members" for number in range(3)]
PAUSE = 2  # minReadySeconds, and the seconds before a pod stops


@mark(needs=("raftlab-server",))
class Chart(ControlPlaneTest):
    def test_the_steps_of_the_page_lose_no_write_and_share_no_lock(self):
        need(shutil.which("redis-cli"), "redis-tools")
        shutil.copy(program("raftlab-server"), self.folder / "image/raftlab-server")
        self.env |= {"IMAGE": "raftlab", "NEW_TAG": "next"}
        self.followed, self.tls = [], True
        self.edit("deploy/helm/raftlab/values.yaml", "Seconds: 35", f"Seconds: {PAUSE}")
        self.edit("deploy/helm/raftlab/templates/statefulset.yaml", '"5"', f'"{PAUSE}"')
        self.follow(manual.section(manual.page("server/security"), "Create certificates"))
        self.section("TLS certificates")
        self.install()
        self.password = (self.folder / "password").read_text()
        self.opener.open(f"http://store.{DOMAIN}:7101/").close()  # A foreign name would get 403.
        with self.assertRaisesRegex(redis.ResponseError, "needs the admin's password"):
            self.client().execute_command("raft", "remove", 3)
        holders = [self.leader, *(functools.partial(self.client, each) for each in MEMBERS[1:])]
        with Load(self.client, holders) as self.load:
            self.check(3)
            for step in (self.restart, self.bad_setting, self.upgrade, self.add_a_user, self.scale,
                         self.replace_a_volume, self.expand_the_volumes, self.renew_secrets,
                         self.switch_tls, self.back_up_and_restore, self.undo_a_scale_down):
                step()
                self.check(3)
        self.recover()
        print(f"{len(self.load.written)} writes, {len(self.load.held)} holders of the lock")
        self.assertEqual(self.followed, manual.blocks(manual.page("server/kubernetes")))

    def section(self, heading):
        text = manual.section(manual.page("server/kubernetes"), heading, subsections=False)
        self.follow(text)
        self.followed += manual.blocks(text)

    def install(self):
        """Every tag runs the same program, so a pin leaves the upgrade a version to raise."""
        text = manual.section(manual.page("server/kubernetes"), "Install")
        self.follow(text.replace("tlsSecret=store-tls", "tlsSecret=store-tls,maxVersion=6"))
        self.followed += manual.blocks(text)
        until(lambda: self.status()["version"] == 6, "version 6")

    def client(self, name="store", port=7001, password=None, **options):
        return redis.Redis(f"{name}.{DOMAIN}", port, password=password or self.password,
                           socket_timeout=10, socket_connect_timeout=2, decode_responses=True,
                           ssl=self.tls and name.startswith("store"), ssl_check_hostname=True,
                           ssl_ca_certs=str(self.folder / "ca.pem"), **options)

    def leader(self):
        address = self.client(port=26379).sentinel_get_master_addr_by_name("raftlab")
        if not address:
            raise redis.ConnectionError("no leader")
        return self.client(address[0].removesuffix(f".{DOMAIN}"), address[1])

    def status(self):
        return json.loads(self.shell("admin --json status"))

    def pods(self):
        """The node of each member's pod, by its uid."""
        items = self.api(f"{CORE}/pods?labelSelector=app.kubernetes.io/instance=store,"
                         "app.kubernetes.io/component=member")["items"]
        return {each["metadata"]["uid"]: each["spec"]["nodeName"] for each in items}

    def check(self, count):
        self.load.await_progress()
        self.assertEqual(self.load.conflicts(), [])
        self.assertEqual(len(set(self.pods().values())), count)
        self.assertEqual([each["voter"] for each in self.status()["members"]], [True] * count)
        for number in range(count):
            self.assertFalse(lost(self.load.written, self.client(f"store-{number}.store-members")))
        self.shell("kubectl wait pdb/store --for=jsonpath={.status.disruptionsAllowed}=1")

    def restart(self):
        before = self.pods()
        self.section("Rolling restart")
        self.assertFalse(before.keys() & self.pods().keys())
        first, second = (self.api(f"{CORE}/pods/store-{number}") for number in (2, 1))
        ready, created = (datetime.datetime.fromisoformat(each.rstrip("Z")) for each in (
            first["status"]["conditions"][0]["lastTransitionTime"],
            second["metadata"]["creationTimestamp"]))
        self.assertGreaterEqual((created - ready).total_seconds(), PAUSE)
        self.assertEqual([(each.code, f"{each.address} store.{DOMAIN}" in each.hosts)
                          for each in self.stops], [(0, False)] * 3)

    def bad_setting(self):
        self.shell("change --wait=hookOnly --set settings.timeout=soon")
        until(lambda: "soon" in self.processes[-1].log.read_text(), "the first pod to fail")
        older = self.shell("kubectl exec store-0 -- cat /etc/raftlab/raftlab.conf")
        self.assertNotIn("soon", older)
        self.shell("helm rollback store --wait")

    def switch_tls(self):
        text = manual.section(manual.page("server/kubernetes"), "Enable or disable TLS")
        self.follow(text.replace("tlsSecret=store-tls", "tlsSecret="))
        self.tls = False
        self.check(3)
        self.section("Enable or disable TLS")
        self.tls = True

    def expand_the_volumes(self):
        # The pods roll, since the annotation of `rollout restart` is gone.
        self.section("Expand the volumes")
        before = self.pods()
        self.shell("kubectl delete sts store --cascade=orphan && change --set storage.size=15Gi")
        self.assertEqual(self.pods(), before)

    def undo_a_scale_down(self):
        written = self.client("copy").smembers("written")
        self.shell("helm rollback copy && kubectl wait --for=delete pod/copy-1 pod/copy-2 "
                   "--timeout=2m")
        self.section("Undo an accidental scale-down")
        self.assertEqual(self.client("copy-0.copy-members").smembers("written"), written)

    def recover(self):
        self.assertFalse(lost(self.load.written, self.client(MEMBERS[0])))
        self.section("Lost quorum")
        for member in MEMBERS:
            self.assertFalse(lost(self.load.written, self.client(member)))

    def upgrade(self):
        self.section("Rolling upgrade")
        until(lambda: self.status()["version"] == 7, "version 7")

    def add_a_user(self):
        self.section("Add a user")
        password = (self.folder / "shop.password").read_text().strip()
        for member in MEMBERS:
            shop = self.client(member, password=password, username="shop", db=1)
            self.assertTrue(shop.set("order", member))
            self.assertRaises(redis.exceptions.NoPermissionError, shop.flushall)

    def scale(self):
        before = self.pods()
        self.section("Scale up")
        self.check(5)
        self.assertIn("store-3 still votes", self.attempt("change --set members=3").stderr)
        self.section("Scale down")
        self.assertEqual(self.pods(), before)

    def replace_a_volume(self):
        self.section("Replace a volume")
        self.assertIn("This is member 6 ", self.shell("admin status"))

    def accepts(self, member, password):
        try:
            return self.client(member, password=password).ping()
        except (redis.AuthenticationError, redis.ResponseError):
            return False

    def renew_secrets(self):
        starts, old = len(self.processes), self.password
        self.section("Rotate secrets")
        new = (self.folder / "new-password").read_text().strip()
        for member in MEMBERS:
            until(lambda: self.accepts(member, new), "the new password")
            self.assertTrue(self.accepts(member, old))
            self.assertEqual(ssl.get_server_certificate((f"{member}.{DOMAIN}", 7001)),
                             (self.folder / "store.pem").read_text())
        self.password = new
        self.section("Drop the old password")
        self.assertEqual((self.folder / "password").read_text().strip(), new)  # for the next time
        until(lambda: not any(self.accepts(each, old) for each in MEMBERS), "the old one's end")
        self.assertEqual(len(self.processes), starts)

    def back_up_and_restore(self):
        folder = self.claim("backups", "ReadWriteOnce")
        earlier = [folder / f"store-2000010{day}T030000Z.backup" for day in range(1, 8)]
        foreign = folder / "store-2-20000101T030000Z.backup"
        for each in (foreign, *earlier):
            each.touch()
        written = list(self.load.written)
        self.section("Back up")
        *kept, newest = sorted(folder.glob("*.backup"))
        self.assertEqual(kept, [foreign, *earlier[1:]])
        self.section("Restore")
        self.shell("helm install nightly deploy/helm/raftlab --wait --set passwordSecret=store,"
                   f"members=1,backup.claim=backups,restore={newest.name},"
                   "image.repository=raftlab,memory=768Mi,spread=preferred")
        for member in ("nightly-0.nightly", "copy-0.copy", "copy-1.copy", "copy-2.copy"):
            self.assertFalse(lost(written, self.client(f"{member}-members")))


@mark(needs=("raftlab-server",))
class Dependency(ControlPlaneTest):
    def test_an_installed_one_keeps_its_name_and_a_new_one_gets_its_own(self):
        shutil.copy(program("raftlab-server"), self.folder / "image/raftlab-server")
        upgrade = "helm upgrade --install shop ./app --reset-then-reuse-values --wait"
        admin = "kubectl exec {}-0 -- raftlab-server admin --settings /etc/raftlab/raftlab.conf {}"
        parent(self.folder / "app", "raftlab")
        # As chart 0.14.0 has named it.
        self.shell(f"{upgrade} --set raftlab.fullnameOverride=shop,raftlab.members=1,"
                   "raftlab.minReadySeconds=0")
        self.shell(f"{upgrade} --set raftlab.fullnameOverride=")
        self.assertEqual(self.sets(), ["shop"])
        self.shell(f"kubectl delete statefulset shop --cascade=orphan && {upgrade}")
        self.assertEqual(self.sets(), ["shop"])

        parent(self.folder / "app", "raftlab", "locks")
        self.assertIn("Two instances are named shop.", self.attempt(upgrade).stderr)
        self.shell("kubectl create priorityclass high --value 1000")
        self.shell(f"{upgrade} --set locks.fullnameOverride=shop-locks,locks.members=1,"
                   "locks.minReadySeconds=0,locks.podLabels.team=db,"
                   "locks.serviceAccount.create=true,locks.priorityClassName=high")
        secret = self.api(f"{CORE}/secrets/shop-locks-admin-password")["data"]
        self.shell(f"{upgrade} --set locks.fullnameOverride=")
        self.assertEqual(self.sets(), ["shop", "shop-locks"])
        self.assertEqual(self.api(f"{CORE}/secrets/shop-locks-admin-password")["data"], secret)
        [pod] = self.api(f"{CORE}/pods?labelSelector=team=db")["items"]
        self.assertEqual((pod["spec"]["priority"], pod["spec"]["serviceAccountName"]),
                         (1000, "shop-locks"))
        for name in self.sets():
            self.shell(admin.format(name, "snapshot"))

    def sets(self):
        return [each["metadata"]["name"]
                for each in self.api("/apis/apps/v1/namespaces/default/statefulsets")["items"]]


@mark(needs=("raftlab",))
class Hunt(ControlPlaneTest):
    def test_the_job_hunts_each_part_and_ends_at_a_bad_flag(self):
        shutil.copy(program("raftlab"), self.folder / "image/raftlab")
        blocks = {each.note: each.code for each in manual.blocks(manual.page("reference/hunting"))}
        (self.folder / "hunt-part.sh").write_text(blocks["file: hunt-part.sh"])
        self.edit("hunt-part.sh", "size=100000", "size=4")
        self.edit("deploy/kubernetes/hunt.yaml", "completions: 100", "completions: 3")
        shared = self.claim("hunt", "ReadWriteMany")
        commands = blocks["run: kubernetes"]
        self.shell(commands)
        self.assertIn("seeds 1..12: 12 runs", self.shell(f"raftlab report {shared}/found/*"))

        self.shell("kubectl delete job/hunt configmap/hunt")
        self.edit("hunt-part.sh", "--out", "--uot")
        self.shell(commands.replace("condition=Complete", "condition=Failed"))
        self.assertIn("reason: PodFailurePolicy", self.shell("kubectl get job hunt -o yaml"))
