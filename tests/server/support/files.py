"""Changes snapshots and backups of one block, and corrects their checksums.

The layouts are those of src/library/wal/snapshot_file.cpp and src/library/wal/backup_file.cpp.
"""

import ctypes

from server.support.rescue import inspected

WORD = 2**64
PREAMBLE_BYTES = 24


def word(number):
    return number.to_bytes(8, "little")


def checksum(data, seed=0):
    xxh3 = ctypes.CDLL("libxxhash.so.0").XXH3_64bits_withSeed
    xxh3.argtypes = (ctypes.c_char_p, ctypes.c_size_t, ctypes.c_uint64)
    xxh3.restype = ctypes.c_uint64
    return xxh3(data, len(data), seed)


def with_checksum(data, seed=0):
    return data + word(checksum(data, seed))


def mix_bits(x):
    """As in src/core/raft/random.h."""
    x = (x ^ x >> 30) * 0xbf58476d1ce4e5b9 % WORD
    x = (x ^ x >> 27) * 0x94d049bb133111eb % WORD
    return x ^ x >> 31


def change_snapshot(folder, change):
    """`change` takes the bytes of the state, and returns as many other ones."""
    index = inspected(folder)[1]["snapshot"]
    file = folder / f"snapshot-{index:010}"
    data = file.read_bytes()
    header, state = data[:56], data[56:-8]
    changed = change(state)
    assert changed != state and len(changed) == len(state)
    seed = mix_bits((mix_bits(index + 1) * 0x9e3779b97f4a7c15 + 1) % WORD)
    file.write_bytes(header + with_checksum(changed, seed))


def with_version_8(state):
    """Takes a state of version 7, which ends its header (src/core/machine/replicated.cpp)."""
    last = 3 + int.from_bytes(state[:4], "little")
    assert state[last] == 7
    return state[:last] + b"\x08" + state[last + 1:]


def backup_with_version(data, version):
    state = data[72 if data[8] == 1 else 80:-8]  # format 1 has no version
    header = data[PREAMBLE_BYTES:64] + word(version)
    return (with_format(data[:PREAMBLE_BYTES], 2) + with_checksum(header)
            + with_checksum(state, checksum(header)))


def set_version(folder, version):
    """In the file `member`, where format 2 adds three fields (node/members/roster.h)."""
    data = (folder / "member").read_bytes()
    roster = data[PREAMBLE_BYTES:-8 if data[8] == 1 else -11] + bytes([1, version, 0])
    (folder / "member").write_bytes(with_format(data[:PREAMBLE_BYTES], 2) + with_checksum(roster))


def with_format(data, number):
    """Takes any file of a member, or a backup."""
    return with_checksum(data[:8] + word(number)) + data[PREAMBLE_BYTES:]
