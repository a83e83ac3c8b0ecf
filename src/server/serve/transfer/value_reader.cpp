#include "serve/transfer/value_reader.h"

#include <algorithm>
#include <optional>

#include "redis/commands/doubles.h"
#include "redis/keyspace/hash_fields.h"
#include "redis/keyspace/hashed.h"
#include "redis/keyspace/sorted_set.h"
#include "serve/admin/status_text.h"
#include "serve/transfer/limits.h"
#include "text/text.h"

namespace raft::serve::transfer {
namespace {

using redis::ValueType;

// Asks for the size first, so that a pipeline never holds many large strings. One GET reads the
// string, since pieces could be those of different values.
class StringReader final : public ValueReader {
 public:
  explicit StringReader(const std::string& key) : ValueReader(key) { command_ = {"STRLEN", key}; }

  void take(const RespReply& reply) override {
    if (command_[0] == "STRLEN") {
      size_ = integerIn(reply);
      checkSize(size_);
      command_[0] = "GET";
      return;
    }
    if (reply.kind != RespReply::Kind::Null) item_ = redis::Item::make(key_, reply.text);
    command_.clear();
  }
  std::uint64_t bytes() const override { return size_; }
  redis::ItemPointer finish() override { return std::move(item_); }

 private:
  std::uint64_t size_ = 0;
  redis::ItemPointer item_ = {};
};

class CollectionReader : public ValueReader {
 public:
  std::uint64_t bytes() const override { return elements_.bytes(); }
  redis::ItemPointer finish() override {
    if (elements_.empty()) return {};
    return redis::Item::make(key_, type_, std::move(elements_));
  }

 protected:
  CollectionReader(const std::string& key, ValueType type, ReadOptions options)
      : ValueReader(key), type_(type), options_(options) {}

  ValueType type_;
  ReadOptions options_;
  redis::Elements elements_ = {};
};

class ListReader final : public CollectionReader {
 public:
  ListReader(const std::string& key, ReadOptions options)
      : CollectionReader(key, ValueType::List, options) {
    askForPage();
  }

  void take(const RespReply& page) override {
    ++pages_;
    for (const RespReply& each : page.elements) elements_.insert(elements_.size(), {{}, each.text});
    page.elements.size() < options_.pageSize ? command_.clear() : askForPage();
  }

 private:
  void askForPage() {
    command_ = {"LRANGE", key_, std::to_string(elements_.size()),
                std::to_string(elements_.size() + options_.pageSize - 1)};
  }
};

// Reads a hash, a set or a sorted set. A scan may return an element twice.
class ScanReader final : public CollectionReader {
 public:
  ScanReader(const std::string& key, ValueType type, const char* scan, ReadOptions options)
      : CollectionReader(key, type, options), scan_(scan) {
    askForPage();
  }

  void take(const RespReply& reply) override {
    if (command_[0] == scan_) {
      ++pages_;
      cursor_ = elementAt(reply, 0).text;
      const RespReply& page = elementAt(reply, 1);
      for (std::size_t i = 0; i < page.elements.size(); ++i) {
        const std::string& name = page.elements[i].text;
        type_ == ValueType::Set ? put(name, {}) : put(name, elementAt(page, ++i).text);
      }
      if (type_ == ValueType::Hash && options_.checksFieldExpiry && !page.elements.empty()) {
        return askForExpiryOfFields(page);
      }
    } else {
      takeExpiryOfFields(reply);
    }
    cursor_ == "0" ? command_.clear() : askForPage();
  }

 private:
  void askForPage() {
    command_ = {scan_, key_, cursor_, "COUNT", std::to_string(options_.pageSize)};
  }

  void askForExpiryOfFields(const RespReply& page) {
    command_ = {"HPEXPIRETIME", key_, "FIELDS", std::to_string(page.elements.size() / 2)};
    for (std::size_t i = 0; i < page.elements.size(); i += 2) {
      command_.push_back(page.elements[i].text);
    }
  }

  // -1 stands for no deadline, and -2 for a field that has expired since the scan.
  void takeExpiryOfFields(const RespReply& reply) {
    const auto names = std::span(command_).subspan(4);
    for (std::size_t i = 0; i < names.size(); ++i) {
      const redis::Millis time = integerIn(elementAt(reply, i));
      if (time < -1) redis::fields::remove(elements_, names[i]);
      redis::fields::setDeadline(elements_, names[i], time < 0 ? redis::never : time);
    }
  }

  void put(std::string_view name, std::string_view value) {
    if (type_ != ValueType::SortedSet) {
      elements_.put(redis::hashed::keyOf(name), value);
      return;
    }
    const std::optional<double> score = redis::parseDouble(value);
    if (!score) throwUnexpectedReply();
    redis::sorted_set::put(elements_, {*score, name}, redis::sorted_set::scoreOf(elements_, name));
  }

  const char* scan_;
  std::string cursor_ = "0";
};

}  // namespace

void checkSize(std::uint64_t bytes) {
  if (bytes <= maxRequestBytes) return;
  throw UnfitKey("it has a name, a string or an element of " + formatBytes(bytes) +
                 ", and --max-request allows at most " + formatBytes(maxRequestBytes));
}

std::unique_ptr<ValueReader> ValueReader::of(std::string_view type, const std::string& key,
                                             ReadOptions options) {
  if (type == "string") return std::make_unique<StringReader>(key);
  if (type == "list") return std::make_unique<ListReader>(key, options);
  if (type == "hash") return std::make_unique<ScanReader>(key, ValueType::Hash, "HSCAN", options);
  if (type == "set") return std::make_unique<ScanReader>(key, ValueType::Set, "SSCAN", options);
  if (type == "zset") {
    return std::make_unique<ScanReader>(key, ValueType::SortedSet, "ZSCAN", options);
  }
  if (type == "stream") return makeStreamReader(key, options);
  throw UnfitKey("it has the type " + text::quoted(type) + ", which Raftlab lacks");
}

}  // namespace raft::serve::transfer
