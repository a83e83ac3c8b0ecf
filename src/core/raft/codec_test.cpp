// Messages, writes and snapshots as bytes: the bytes of version 2, the way back, and bytes that
// nobody encoded.
#include "raft/codec.h"

#include <gtest/gtest.h>

#include "raft/codec_versions.h"
#include "raft/effort_test_support.h"
#include "raft/fields.h"
#include "raft/raft_test_support.h"

namespace raft::codec_test {
struct Grown {
  int a, b, c, d, e;
};
}  // namespace raft::codec_test
template <>
inline constexpr auto raft::addedIn<raft::codec_test::Grown> = std::array{3, 3, 5};

namespace raft::codec_test {

namespace {

template <class T>
std::string bytesOf(const T& value, std::uint8_t version = 0) {
  std::string out;
  if constexpr (std::same_as<T, Envelope>) {
    version == 0 ? encode(value, out) : encode(value, out, version);
  } else {
    encode(value, out);
  }
  return out;
}

Decoded<Envelope> decoded(const Envelope&, std::string_view bytes) { return decodeEnvelope(bytes); }
Decoded<Write> decoded(const Write&, std::string_view bytes) { return decodeWrite(bytes); }
Decoded<Snapshot> decoded(const Snapshot&, std::string_view bytes) { return decodeSnapshot(bytes); }

// Spaces in `hex` separate nothing but the reader's fields.
template <class T>
void expectBytes(const T& value, std::string hex, std::uint8_t version = 0) {
  std::string its;
  for (const char each : bytesOf(value, version)) {
    const auto byte = static_cast<unsigned char>(each);
    its += {"0123456789abcdef"[byte >> 4], "0123456789abcdef"[byte & 15]};
  }
  std::erase(hex, ' ');
  EXPECT_EQ(its, hex);
}

// Values by chance, of all that the codec knows: most numbers are small, some are the highest.
struct Chance {
  Random random;

  template <class T>
    requires std::is_integral_v<T>
  void fill(T& value) {
    const std::uint64_t bits = random.below(4) == 0 ? random.below(65) : random.below(9);
    value = static_cast<T>(bits == 0 ? 0 : random.next() >> (64 - bits));
  }
  template <class Tag, class Rep>
  void fill(Number<Tag, Rep>& value) {
    fill(value.value);
  }
  template <class T>
    requires std::is_enum_v<T>
  void fill(T& value) {
    value = static_cast<T>(random.below(enumeratorCount<T>));
  }
  void fill(Command& command) {
    std::string bytes(random.below(40), '\0');
    for (char& byte : bytes) byte = static_cast<char>(random.next());
    command = std::string_view(bytes);
  }
  void fill(Entries& entries) {
    Log log;
    for (std::uint64_t count = random.below(4); count > 0; --count) {
      Entry entry;
      fill(entry);
      log.append(entry);
    }
    entries = log.from(1);
  }
  void fill(ServerSet& servers) {
    const std::uint64_t highest = random.below(2) == 0 ? 5 : ServerSet::maxServers;
    for (std::uint64_t count = random.below(5); count > 0; --count) {
      servers.insert(static_cast<std::uint32_t>(1 + random.below(highest)));
    }
  }
  template <class T>
  void fill(std::optional<T>& value) {
    if (random.below(2) == 0) fill(value.emplace());
  }
  void fill(Rare<Snapshot>& value) {
    Snapshot snapshot;
    fill(snapshot);
    if (random.below(2) == 0) value = snapshot;
  }
  template <std::uint64_t place = 0>
  void fill(Message& message) {
    if constexpr (place < std::variant_size_v<Message>) {
      if (random.below(std::variant_size_v<Message> - place) > 0) return fill<place + 1>(message);
      fill(message.emplace<place>());
    }
  }
  template <PlainStruct T>
  void fill(T& value) {
    withFields(value, [&](auto&... fields) { (fill(fields), ...); });
  }
};

// The bytes are refused with a reason, or stand for a value that has these very bytes.
template <class T>
void expectAnswer(const T& original, std::string_view bytes) {
  const std::string exact(bytes);  // so that a sanitizer sees who reads beyond them
  const Decoded<T> value = decoded(original, {exact.data(), exact.size()});
  if (value) {
    EXPECT_EQ(bytesOf(*value, static_cast<std::uint8_t>(exact[0])), exact);
  } else {
    EXPECT_GT(std::string_view(value.error()).size(), 10u);
  }
}

template <class T>
void expectSafety(const T& value, Random& random) {
  const std::string bytes = bytesOf(value, codecVersion);
  EXPECT_EQ(decoded(value, bytes), value);
  for (std::uint64_t size = 0; size < bytes.size(); ++size) {
    EXPECT_FALSE(decoded(value, std::string_view(bytes).substr(0, size))) << size;
  }
  EXPECT_FALSE(decoded(value, bytes + static_cast<char>(random.next())));
  for (std::uint32_t i = 0; i < 20; ++i) {
    std::string spoilt = bytes;
    for (std::uint64_t flips = 1 + random.below(3); flips > 0; --flips) {
      char& byte = spoilt[random.below(spoilt.size())];
      byte = static_cast<char>(byte ^ 1 << random.below(8));
    }
    expectAnswer(value, spoilt);
    const std::uint64_t at = random.below(spoilt.size());
    expectAnswer(value, spoilt.insert(at, random.below(12), static_cast<char>(random.next())));
  }
}

// Servers of different releases talk to each other, and files stay for years. If this test fails,
// a struct has a field that codec_versions.h does not know.
TEST(Codec, TheBytesOfVersion2StayAsTheyAre) {
  ASSERT_EQ(oldestCodecVersion, 2);
  const auto message = [](const Message& message) { return Envelope{1, 2, message}; };
  const Entries entries{{.term = 3, .command = "put x 1"}, Entry::noop(4)};
  const Configuration joint{.voters = {1, 2, 3}, .nextVoters = {2, 9}, .learners = {17}};
  expectBytes(message(RequestVote::Request{7, 1, 300, 6, true}), "0201 0102 00 07 01 ac02 06 01",
              2);
  expectBytes(message(RequestVote::Response{7, true, 7}), "0201 0102 01 07 01 07", 2);
  expectBytes(message(AppendEntries::Request{7, 1, 5, 3, entries, 4, 9}),
              "0201 0102 02 07 01 05 03 02 03 07 70757420782031 00 04 00 01 04 09", 2);
  expectBytes(message(AppendEntries::Response{7, false, 5, 0, 9, 1, true, true, {3, 4, 5}}),
              "0201 0102 03 07 00 05 00 09 01 01 01 03 04 05", 2);
  expectBytes(message(InstallSnapshot::Request{7, 1, 5, 3, joint, 128, "ab", true, 9}),
              "0201 0102 04 07 01 05 03 0107 020201 03000001 8001 02 6162 01 09", 2);
  expectBytes(message(InstallSnapshot::Response{7, 5, 128, 130, 0, 9}),
              "0201 0102 05 07 05 8001 8201 00 09", 2);
  expectBytes(message(PreVote::Request{7, 1, 5, 6, false}), "0201 0102 06 07 01 05 06 00", 2);
  expectBytes(message(PreVote::Response{7, true, 8}), "0201 0102 07 07 01 08", 2);
  expectBytes(message(TimeoutNow::Request{7, 1, true}), "0201 0102 08 07 01 01", 2);
  expectBytes(Write{.id = 2, .currentTerm = 7, .votedFor = 3, .from = 5, .entries = entries},
              "0102 02 07 01 03 05 02 03 07 70757420782031 00 04 00 01 00");
  expectBytes(Snapshot{5, 3, joint, "ab"}, "0103 05 03 0107 020201 03000001 02 6162");
}

TEST(Codec, Version3AddsWhetherAFollowerCanLead) {
  const Envelope append{1, 2, AppendEntries::Response{.term = 7, .canLead = false}};
  const Envelope install{1, 2, InstallSnapshot::Response{.term = 7, .canLead = false}};
  expectBytes(append, "0301 0102 03 07 00 00 00 00 00 00 00 00 00 00 00", 3);
  expectBytes(install, "0301 0102 05 07 00 00 00 00 00 00", 3);
  EXPECT_EQ(decodeEnvelope(bytesOf(append, 2)), (Envelope{1, 2, AppendEntries::Response{7}}));
  EXPECT_EQ(decodeEnvelope(bytesOf(install, 2)), (Envelope{1, 2, InstallSnapshot::Response{7}}));
  EXPECT_EQ(decodeEnvelope(bytesOf(append)), append);
  EXPECT_EQ(decodeEnvelope(bytesOf(install)), install);
}

TEST(Codec, EachValueComesBackAndSpoiltBytesAreRefusedOrAnotherValue) {
  Random random{.seed = 1};
  for (std::uint64_t i = 0; i < scaled(2000); ++i) {
    Chance chance{{.seed = random.next()}};
    Envelope envelope;
    chance.fill(envelope);
    expectSafety(envelope, random);
    Write write;
    chance.fill(write);
    expectSafety(write, random);
    Snapshot snapshot;
    chance.fill(snapshot);
    expectSafety(snapshot, random);
  }
}

TEST(Codec, TwoServersUseTheLowerOfTheirVersions) {
  const Envelope vote{1, 2, RequestVote::Response{7, true, 7}};
  for (std::uint32_t peer = 0; peer <= UINT8_MAX; ++peer) {
    std::string bytes;
    encode(vote, bytes, static_cast<std::uint8_t>(peer));
    EXPECT_EQ(bytes[0], peer < 2 ? 2 : std::min<std::uint32_t>(peer, codecVersion)) << peer;
    EXPECT_EQ(decodeEnvelope(bytes), vote) << peer;
  }
}

TEST(Codec, AVersionHasNoFieldThatALaterOneAdded) {
  const auto fieldsIn = [](std::uint8_t version) {
    const Grown grown{1, 2, 3, 4, 5};
    std::vector<int> fields;
    eachFieldIn(version, grown, [&](int field) { fields.push_back(field); });
    return fields;
  };
  EXPECT_EQ(fieldsIn(2), (std::vector{1, 2}));
  EXPECT_EQ(fieldsIn(3), (std::vector{1, 2, 3, 4}));
  EXPECT_EQ(fieldsIn(4), (std::vector{1, 2, 3, 4}));
  EXPECT_EQ(fieldsIn(5), (std::vector{1, 2, 3, 4, 5}));
}

TEST(Codec, ARefusalSaysWhy) {
  const auto why = [](std::string_view bytes) {
    return std::string(decodeEnvelope(bytes).error());
  };
  const std::string vote = bytesOf(Envelope{1, 2, RequestVote::Response{7, true, 7}});
  EXPECT_EQ(why(""), "The bytes end early.");
  EXPECT_EQ(why("\x01" + vote.substr(1)), "The bytes are of another version.");
  EXPECT_EQ(why(char{codecVersion + 1} + vote.substr(1)), "The bytes are of another version.");
  EXPECT_EQ(why(bytesOf(Snapshot{})), "The bytes stand for a value of another kind.");
  EXPECT_EQ(why(vote + "x"), "More bytes follow the value.");
  EXPECT_EQ(why(vote.substr(0, 6) + "\x02"), "A number is too high.");
}

// A message that claims to hold 2^63 entries, or a command of 2^32 - 1 bytes, has not got them.
TEST(Codec, AllocatesNoMoreThanTheBytesJustify) {
  const std::string many = "\xff\xff\xff\xff\xff\xff\xff\xff\x7f";
  const std::string begin("\x01\x01\x01\x02\x02\x07\x01\x05\x03", 9);
  EXPECT_FALSE(decodeEnvelope(begin + many));
  EXPECT_FALSE(decodeEnvelope(begin + "\x01\x03\xff\xff\xff\xff\x0f" + "abc"));
}

}  // namespace

}  // namespace raft::codec_test
