"""Finds secrets and data that other users of the machine can read."""

import os
import stat

# Passwords, private keys, backups, and the files of a data directory.
SECRETS = ("*password", "*.key", "*.backup", "member", "log-00*", "retired-*", "snapshot-*")


def use_the_loosest_umask(test):
    """For the test's children, so that a file is private only if its writer sees to that."""
    test.addCleanup(os.umask, os.umask(0))


def is_exposed(file, top):
    """The folders from `top` upwards count as open."""
    folders = (top / each for each in file.relative_to(top).parents[:-1])
    return (file.stat().st_mode & (stat.S_IRGRP | stat.S_IROTH)
            and all(each.stat().st_mode & (stat.S_IXGRP | stat.S_IXOTH) for each in folders))


def exposed_secrets(top):
    """Their paths below `top`."""
    found = []
    for folder, _, names in os.walk(top):
        for file in (top / folder / name for name in names):
            try:
                if any(map(file.match, SECRETS)) and is_exposed(file, top):
                    found.append(str(file.relative_to(top)))
            except FileNotFoundError:  # a running member has removed it
                continue
    return sorted(found)
