#include "torment/disk_image.h"

#include <algorithm>
#include <atomic>
#include <csignal>
#include <cstdlib>
#include <thread>

#include <fcntl.h>
#include <linux/loop.h>
#include <sched.h>
#include <spawn.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include "posix/descriptor.h"
#include "text/text.h"
#include "torment/system_error.h"

namespace raft::torment {
namespace {

// FS_IOC_SHUTDOWN and FS_SHUTDOWN_FLAGS_NOLOGFLUSH, which the headers of older kernels lack.
constexpr unsigned long shutdownRequest = _IOR('X', 125, std::uint32_t);
constexpr std::uint32_t shutdownWithoutFlush = 2;

constexpr std::uint64_t smallestImageBytes = std::uint64_t{16} << 20;
constexpr off_t imageBlockBytes = 4096;
constexpr const char* fillerName = "filler";

std::atomic<ino_t> preparedNamespace = 0;

ino_t mountNamespaceOfThisThread() {
  struct stat status = {};
  return ::stat("/proc/thread-self/ns/mnt", &status) == 0 ? status.st_ino : 0;
}

Result<posix::Descriptor> unlinkedFile(const std::filesystem::path& beside, std::uint64_t bytes) {
  std::string name = beside.string() + ".XXXXXX";
  posix::Descriptor file(::mkostemp(name.data(), O_CLOEXEC));
  if (!file || ::unlink(name.c_str()) != 0 ||
      ::ftruncate(file.get(), static_cast<off_t>(bytes)) != 0) {
    return systemError("create an image beside " + beside.string());
  }
  return file;
}

// mkfs gets the image as its standard input, so it can format nothing else. Ctrl-C does not end it.
Result<pid_t> startMkfs(int image, int output) {
  std::vector<std::string> words = {"mkfs.ext4", "-q", "-F", "-m0", "-b4096", "/proc/self/fd/0"};
  std::vector<char*> arguments(words.size() + 1);
  for (std::size_t i = 0; i < words.size(); ++i) arguments[i] = words[i].data();
  posix_spawn_file_actions_t actions;
  ::posix_spawn_file_actions_init(&actions);
  ::posix_spawn_file_actions_adddup2(&actions, image, STDIN_FILENO);
  ::posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO);
  ::posix_spawn_file_actions_adddup2(&actions, output, STDERR_FILENO);
  posix_spawnattr_t attributes;
  ::posix_spawnattr_init(&attributes);
  sigset_t blocked;
  sigfillset(&blocked);
  ::posix_spawnattr_setsigmask(&attributes, &blocked);
  ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK);
  pid_t pid = 0;
  int error = ENOENT;
  for (const char* program : {"/usr/sbin/mkfs.ext4", "/sbin/mkfs.ext4", "mkfs.ext4"}) {
    if (error != ENOENT) break;
    error = ::posix_spawnp(&pid, program, &actions, &attributes, arguments.data(), environ);
  }
  ::posix_spawnattr_destroy(&attributes);
  ::posix_spawn_file_actions_destroy(&actions);
  if (error == ENOENT) return notDone("mkfs.ext4 is not installed (Debian: e2fsprogs).");
  if (error != 0) return systemError("run mkfs.ext4", error);
  return pid;
}

Result<> formatAsExt4(const posix::Descriptor& image) {
  static_cast<void>(std::signal(SIGCHLD, SIG_DFL));  // if it is ignored, waitpid() learns nothing
  const std::optional<posix::Pipe> output = posix::makePipe(O_NONBLOCK);
  if (!output) return systemError("run mkfs.ext4");
  const Result<pid_t> pid = startMkfs(image.get(), output->writer.get());
  if (!pid) return std::unexpected(pid.error());
  int status = -1;
  while (::waitpid(*pid, &status, 0) < 0 && errno == EINTR) continue;
  if (status == 0) return {};
  if (WIFSIGNALED(status)) return notDone("mkfs.ext4 was ended by a signal.");
  std::string message(1024, '\0');
  message.resize(
      std::max<ssize_t>(::read(output->reader.get(), message.data(), message.size()), 0));
  return notDone("mkfs.ext4 cannot format an image: " + text::printable(text::trimmed(message)));
}

struct LoopDevice {
  std::string path = {};
  posix::Descriptor descriptor = {};
};

// The system frees the device when it is neither open nor mounted.
Result<LoopDevice> attachLoopDevice(const posix::Descriptor& image) {
  const posix::Descriptor control(::open("/dev/loop-control", O_RDWR | O_CLOEXEC));
  if (!control) return systemError("open /dev/loop-control");
  loop_config config = {};
  config.fd = image.get();
  config.info.lo_flags = LO_FLAGS_AUTOCLEAR;
  // Another program may take a free device first.
  for (int attempt = 0; attempt < 100; ++attempt) {
    const int number = ::ioctl(control.get(), LOOP_CTL_GET_FREE);
    if (number < 0) return systemError("find a free loop device");
    const std::string path = "/dev/loop" + std::to_string(number);
    posix::Descriptor device(::open(path.c_str(), O_RDWR | O_CLOEXEC));
    if (device && ::ioctl(device.get(), LOOP_CONFIGURE, &config) == 0) {
      return LoopDevice{path, std::move(device)};
    }
    if (errno != EBUSY && errno != ENXIO) return systemError("attach an image to " + path);
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  return systemError("find a free loop device", EBUSY);
}

class MountedImage final : public DiskImage {
 public:
  MountedImage(std::filesystem::path mountPoint, posix::Descriptor image, LoopDevice device)
      : mountPoint_(std::move(mountPoint)), image_(std::move(image)), device_(std::move(device)) {}
  ~MountedImage() override {
    if (isMounted()) ::umount2(mountPoint_.c_str(), MNT_DETACH | UMOUNT_NOFOLLOW);
    ::rmdir(mountPoint_.c_str());
  }

  std::filesystem::path data() const override { return mountPoint_ / "data"; }

  Result<> copyTo(const std::filesystem::path& folder) const override {
    std::error_code error;
    std::filesystem::copy(data(), folder, std::filesystem::copy_options::recursive, error);
    if (!error) return {};
    return systemError("copy " + data().string() + " to " + folder.string(), error.value());
  }

  Result<> powerOn() override {
    if (const Result<posix::Descriptor> root = openRoot(); !root)
      return std::unexpected(root.error());
    // A child that another thread is starting holds this process's files for a moment.
    for (int attempt = 0; ::umount2(mountPoint_.c_str(), UMOUNT_NOFOLLOW) != 0; ++attempt) {
      if (errno != EBUSY || attempt == 500) return systemError("unmount " + mountPoint_.string());
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    }
    return mount();
  }

  // Allocates blocks and writes none, so the image stays sparse.
  Result<> fill() override {
    const Result<posix::Descriptor> root = openRoot();
    if (!root) return std::unexpected(root.error());
    const std::string action = "fill " + mountPoint_.string();
    const posix::Descriptor filler(
        ::openat(root->get(), fillerName, O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, S_IRWXU));
    if (!filler) return systemError(action);
    for (off_t step = imageBlockBytes << 16; step >= imageBlockBytes;) {
      if (::fallocate(filler.get(), 0, ::lseek(filler.get(), 0, SEEK_END), step) == 0) continue;
      if (errno != ENOSPC && errno != EINTR) return systemError(action);
      if (errno == ENOSPC) step /= 2;
    }
    if (::fsync(filler.get()) != 0) return systemError(action);
    return {};
  }

  Result<> removeFiller() override {
    const Result<posix::Descriptor> root = openRoot();
    if (!root) return std::unexpected(root.error());
    const bool isRemoved = ::unlinkat(root->get(), fillerName, 0) == 0;
    // Without the sync, a power cut would bring the file back.
    if (isRemoved ? ::fsync(root->get()) == 0 : errno == ENOENT) return {};
    return systemError("make room in " + mountPoint_.string());
  }

  Result<> mount() const {
    const unsigned long flags = MS_NOSUID | MS_NODEV | MS_NOEXEC | MS_NOATIME;
    if (::mount(device_.path.c_str(), mountPoint_.c_str(), "ext4", flags, "") == 0) return {};
    return systemError("mount an image at " + mountPoint_.string());
  }

  // The folder at the mount point, if it lies on the loop device and that holds the image. What is
  // done through this descriptor can harm no other file system.
  Result<posix::Descriptor> openRoot() const {
    posix::Descriptor root(
        ::open(mountPoint_.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
    struct stat folder = {};
    struct stat device = {};
    struct stat image = {};
    loop_info64 loop = {};
    if (!root || ::fstat(root.get(), &folder) != 0 || ::fstat(image_.get(), &image) != 0 ||
        ::fstat(device_.descriptor.get(), &device) != 0 ||
        ::ioctl(device_.descriptor.get(), LOOP_GET_STATUS64, &loop) != 0) {
      return systemError("examine " + mountPoint_.string());
    }
    if (folder.st_dev == device.st_rdev && loop.lo_device == image.st_dev &&
        loop.lo_inode == image.st_ino) {
      return root;
    }
    return notDone(mountPoint_.string() + " does not hold torment's image, so it is left alone.");
  }

 private:
  bool isMounted() const { return openRoot().has_value(); }

  const std::filesystem::path mountPoint_;
  const posix::Descriptor image_;
  const LoopDevice device_;
};

}  // namespace

Result<> DiskImage::prepare(const std::filesystem::path& folder) {
  if (::geteuid() != 0) return notDone("Only root may mount an image.");
  // As a slave, the namespace passes none of its mounts on to the one that it was copied from.
  if (::unshare(CLONE_NEWNS) != 0 ||
      ::mount(nullptr, "/", nullptr, MS_REC | MS_SLAVE, nullptr) != 0) {
    return systemError("make a mount namespace");
  }
  preparedNamespace = mountNamespaceOfThisThread();
  const Result<std::unique_ptr<DiskImage>> probe = make(folder / "trial", smallestImageBytes);
  if (!probe) return std::unexpected(probe.error());
  if (Result<> cut = cutPower({probe->get()}); !cut) return cut;
  return (*probe)->powerOn();
}

Result<std::unique_ptr<DiskImage>> DiskImage::make(const std::filesystem::path& mountPoint,
                                                   std::uint64_t bytes) {
  if (preparedNamespace == 0 || preparedNamespace != mountNamespaceOfThisThread()) {
    return notDone("An image needs a mount namespace of torment's own, and this thread has none.");
  }
  Result<posix::Descriptor> image = unlinkedFile(mountPoint, std::max(bytes, smallestImageBytes));
  if (!image) return std::unexpected(image.error());
  if (Result<> formatted = formatAsExt4(*image); !formatted) {
    return std::unexpected(formatted.error());
  }
  Result<LoopDevice> device = attachLoopDevice(*image);
  if (!device) return std::unexpected(device.error());
  if (::mkdir(mountPoint.c_str(), S_IRWXU) != 0) {
    return systemError("create " + mountPoint.string());
  }
  auto made = std::make_unique<MountedImage>(mountPoint, std::move(*image), std::move(*device));
  if (Result<> mounted = made->mount(); !mounted) return std::unexpected(mounted.error());
  return made;
}

Result<> DiskImage::cutPower(const std::vector<DiskImage*>& images) {
  for (const DiskImage* image : images) {
    const Result<posix::Descriptor> root = dynamic_cast<const MountedImage&>(*image).openRoot();
    if (!root) return std::unexpected(root.error());
    if (::ioctl(root->get(), shutdownRequest, &shutdownWithoutFlush) != 0) {
      return systemError("cut the power of an image");
    }
  }
  return {};
}

}  // namespace raft::torment
