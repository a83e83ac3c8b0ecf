// Real images, so these tests need root.
#include "torment/disk_image.h"

#include <csignal>
#include <fstream>

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/mount.h>
#include <sys/wait.h>

#include "posix/descriptor.h"
#include "runtime/loopback_test_support.h"

namespace raft::torment::disk_image_test {
namespace {

namespace fs = std::filesystem;
constexpr std::uint64_t imageBytes = std::uint64_t{32} << 20;

std::string contentsOf(const fs::path& file) {
  std::ifstream in(file);
  return {std::istreambuf_iterator<char>(in), {}};
}

// Writes at the start of the file. Returns 0, or the error.
int put(const fs::path& path, const std::string& bytes, bool syncs = true) {
  const posix::Descriptor file(::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, S_IRWXU));
  if (!file || ::write(file.get(), bytes.data(), bytes.size()) < 0) return errno;
  return syncs && ::fsync(file.get()) != 0 ? errno : 0;
}

// How many loop devices hold an image from this folder.
int devicesFrom(const std::string& folder) {
  int count = 0;
  for (const fs::directory_entry& device : fs::directory_iterator("/sys/block")) {
    std::string file;
    std::getline(std::ifstream(device.path() / "loop/backing_file"), file);
    count += file.starts_with(folder) ? 1 : 0;
  }
  return count;
}

class TormentDisk : public testing::Test {
 protected:
  void SetUp() override {
    if (const Result<> can = DiskImage::prepare(scratch / ""); !can) {
      GTEST_SKIP() << can.error().message;
    }
  }

  static std::unique_ptr<DiskImage> make(const fs::path& mountPoint) {
    std::unique_ptr<DiskImage> image = DiskImage::make(mountPoint, imageBytes).value();
    fs::create_directory(image->data());
    return image;
  }

  runtime::Scratch scratch;
};

TEST_F(TormentDisk, APowerCutLosesWhatIsNotSyncedAndSparesOtherDisks) {
  const std::array images = {make(scratch / "a"), make(scratch / "b"), make(scratch / "spared")};
  for (const auto& image : images) ASSERT_EQ(put(image->data() / "log", "synced"), 0);
  for (const auto& image : images) ASSERT_EQ(put(image->data() / "log", "NOT", false), 0);
  ASSERT_TRUE(DiskImage::cutPower({images[0].get(), images[1].get()}));
  for (const int i : {0, 1}) {
    EXPECT_EQ(put(images[i]->data() / "log", "late"), EIO);
    ASSERT_TRUE(images[i]->powerOn());
    EXPECT_EQ(contentsOf(images[i]->data() / "log"), "synced");
    EXPECT_EQ(put(images[i]->data() / "log", "again"), 0);
  }
  ASSERT_TRUE(images[2]->copyTo(scratch / "kept"));
  EXPECT_EQ(contentsOf(scratch / "kept/log"), "NOTced");
}

// Otherwise torment would blame the server for a loss that is the file system's.
TEST_F(TormentDisk, EachSyncThatAKilledWriterHasReportedHolds) {
  const auto image = make(scratch / "a");
  const std::string block(4096, 'x');
  for (const char* name : {"1", "2", "3", "4", "5"}) {
    const fs::path path = image->data() / name;
    const std::string reports = scratch / name;  // a byte for each block
    const pid_t writer = ::fork();
    ASSERT_GE(writer, 0);
    if (writer == 0) {
      const int file = ::creat(path.c_str(), S_IRWXU);
      const int report = ::creat(reports.c_str(), S_IRWXU);
      while (file >= 0 && report >= 0 &&
             ::write(file, block.data(), block.size()) == std::ssize(block)) {
        if (::fdatasync(file) != 0 || ::write(report, "x", 1) != 1) break;
      }
      ::_exit(0);
    }
    EXPECT_TRUE(runtime::eventually([&] { return !contentsOf(reports).empty(); }));
    ::kill(writer, SIGKILL);
    EXPECT_TRUE(DiskImage::cutPower({image.get()}));
    ::waitpid(writer, nullptr, 0);
    ASSERT_TRUE(image->powerOn());
    const std::size_t synced = fs::file_size(reports) * block.size();
    EXPECT_TRUE(contentsOf(path).starts_with(std::string(synced, 'x')));
    fs::remove(path);
  }
}

TEST_F(TormentDisk, AFullDiskRefusesEvenRootUntilThereIsRoom) {
  const auto image = make(scratch / "a");
  ASSERT_EQ(put(image->data() / "zeros", std::string(4096, '\0')), 0);
  ASSERT_TRUE(image->fill());
  EXPECT_EQ(put(image->data() / "new", "x"), ENOSPC);
  EXPECT_EQ(put(image->data() / "zeros", "a record"), 0);
  ASSERT_TRUE(DiskImage::cutPower({image.get()}) && image->powerOn());
  EXPECT_EQ(put(image->data() / "new", "x"), ENOSPC);
  ASSERT_TRUE(image->removeFiller());
  ASSERT_TRUE(image->removeFiller());
  ASSERT_TRUE(DiskImage::cutPower({image.get()}) && image->powerOn());
  EXPECT_EQ(put(image->data() / "new", std::string(1 << 20, 'x')), 0);
}

// What lies below the mount point is an image too, so a mistake here harms nothing else.
TEST_F(TormentDisk, LeavesAnotherFileSystemAtItsMountPointAlone) {
  const auto outer = make(scratch / "outer");
  const fs::path mountPoint = outer->data() / "inner";
  const auto inner = make(mountPoint);
  ASSERT_EQ(::umount2(mountPoint.c_str(), 0), 0);
  for (const Result<>& result : {DiskImage::cutPower({inner.get()}), inner->fill(),
                                 inner->removeFiller(), inner->powerOn()}) {
    ASSERT_FALSE(result);
    EXPECT_TRUE(result.error().message.contains("does not hold torment's image"));
  }
  EXPECT_TRUE(fs::is_empty(mountPoint));
  EXPECT_EQ(put(outer->data() / "file", "works"), 0);
}

TEST_F(TormentDisk, NothingOutlivesItsOwner) {
  auto image = make(scratch / "a");
  EXPECT_GE(devicesFrom(scratch / "a"), 1);
  image.reset();
  EXPECT_TRUE(fs::is_empty(scratch / ""));
  EXPECT_TRUE(runtime::eventually([&] { return devicesFrom(scratch / "") == 0; }));

  const pid_t child = ::fork();
  ASSERT_GE(child, 0);
  if (child == 0) {
    if (DiskImage::prepare(scratch / "")) image = make(scratch / "killed");
    static_cast<void>(::raise(SIGKILL));
  }
  ASSERT_EQ(::waitpid(child, nullptr, 0), child);
  EXPECT_TRUE(fs::remove(scratch / "killed"));  // an empty folder, and no mount point
  EXPECT_TRUE(fs::is_empty(scratch / ""));
  EXPECT_TRUE(runtime::eventually([&] { return devicesFrom(scratch / "") == 0; }));
}

}  // namespace
}  // namespace raft::torment::disk_image_test
