// A disk of its own for a member, which can lose its power and can be full. It needs root.
#pragma once
#include <cstdint>
#include <filesystem>
#include <memory>
#include <vector>

#include "node/result.h"

namespace raft::torment {

// An ext4 image on a loop device, mounted in a mount namespace that only this process and its
// children have. The image is a sparse file without a name. So image, device and mount go with the
// last of these processes, even after SIGKILL. It acts on no file system but the one that it made.
//
// One thread at a time may call it: the one that called prepare(), or one that was started later.
class DiskImage {
 public:
  // Moves the process into a mount namespace of its own, and tries a small image with a power cut
  // in `folder`, which exists. Call it once, BEFORE any thread or member starts. An error says why
  // there can be no images here, as a sentence: "Only root may mount an image."
  static Result<> prepare(const std::filesystem::path& folder);

  // Makes an image beside `mountPoint`, and mounts it there. `mountPoint` must not exist; its
  // parent must. `bytes` is at least 16 MiB.
  static Result<std::unique_ptr<DiskImage>> make(const std::filesystem::path& mountPoint,
                                                 std::uint64_t bytes);
  virtual ~DiskImage() = default;  // the contents are gone, and so is the mount point

  // For the member's --data: a folder in the image, which does not exist at first.
  virtual std::filesystem::path data() const = 0;
  // Copies data() to a new folder outside, so that it can be kept.
  virtual Result<> copyTo(const std::filesystem::path& folder) const = 0;

  // Stops these disks: what is not synced is lost, and each later write or sync fails.
  //
  // Send SIGKILL to their members FIRST, and call this at once. The signal is the moment of the cut
  // for all of them: it syncs nothing, and no call returns after it. A member that lived on could
  // be told by ext4 that a sync has succeeded whose bytes the shutdown drops.
  static Result<> cutPower(const std::vector<DiskImage*>& images);
  // Mounts it again, which replays ext4's journal. No process may have a file of it open.
  virtual Result<> powerOn() = 0;

  // Takes all free space, also root's, with a file outside data(). The log has written zeros ahead,
  // so a member notices it only with its next segment or snapshot. Space that the member frees is
  // free again: a repeated call takes that too. The disk stays full through a power cut.
  virtual Result<> fill() = 0;
  // Ends that. It does nothing if the disk was not filled.
  virtual Result<> removeFiller() = 0;
};

}  // namespace raft::torment
