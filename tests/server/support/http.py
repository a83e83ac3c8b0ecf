"""Members with a port for HTTP."""

import contextlib
import http.client

from server.support.servers import ServerTest
from support.process import PATIENCE, until


def get(member, path):
    """The status and the body."""
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", member.http, PATIENCE)) as it:
        it.request("GET", path)
        response = it.getresponse()
        return response.status, response.read().decode()


def metrics(member):
    """Each value by its name and labels."""
    lines = get(member, "/metrics")[1].splitlines()
    return {line.split()[0]: float(line.split()[1]) for line in lines if line[0] != "#"}


class WatchedTest(ServerTest):
    """Each member has the port `http`, whose address ends its command."""

    def member(self, *flags, peer=None):
        port = self.port()
        member = super().member(*flags, "--http", f"127.0.0.1:{port}", peer=peer)
        member.http = port
        return member

    def shows(self, member, values):
        for name, value in values.items():
            until(lambda: metrics(member).get(name) == value, f"{name} to be {value}")
