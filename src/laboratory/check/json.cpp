// Reads JSON as forms, an object at a time, with nlohmann-json.
#include <algorithm>
#include <istream>
#include <streambuf>

#include <nlohmann/json.hpp>

#include "check/form.h"

namespace raft::check {
namespace {

// The library's input. It records positions, which the library does not report.
class Source : public std::streambuf {
 public:
  explicit Source(Bytes& from) : bytes(from) {}

  Bytes& bytes;
  Position last = {};    // the latest byte
  Position scalar = {};  // where the latest scalar began
  // The place of the latest byte. The end of a string is its last quote.
  enum class In : std::uint8_t { Between, Word, String, Escape, StringEnd } in = In::Between;

  bool isTooLong() const { return bytes.taken() - begin_ >= longest; }

 protected:
  int_type uflow() override {
    if (isTooLong() || bytes.peek() == Bytes::end) return traits_type::eof();
    if (in != In::String && in != In::Escape) refuseOddBlank(bytes);
    last = bytes.at();
    const int byte = bytes.take();
    if (in == In::Escape || in == In::String) {
      const bool plain = in == In::Escape || (byte != '"' && byte != '\\');
      in = plain ? In::String : byte == '"' ? In::StringEnd : In::Escape;
    } else if (std::string_view(" \t\r\n,:[]{}").find(static_cast<char>(byte)) !=
               std::string::npos) {
      in = In::Between;
    } else {
      if (in != In::Word) scalar = last;
      in = byte == '"' ? In::String : In::Word;
    }
    return byte;
  }

 private:
  const std::uint64_t begin_ = bytes.taken();
};

class Builder : public nlohmann::json::json_sax_t {
 public:
  using Kind = Form::Kind;

  explicit Builder(Source& source) : source_(source) {}

  Form take() { return std::move(open_[0].items[0]); }

  bool null() override { return add(Kind::Nil, ""); }
  bool boolean(bool value) override { return add(Kind::Boolean, value ? "true" : "false"); }
  bool number_integer(std::int64_t n) override { return add(Kind::Number, std::to_string(n)); }
  bool number_unsigned(std::uint64_t n) override { return add(Kind::Number, std::to_string(n)); }
  bool number_float(double, const string_t& text) override { return add(Kind::Number, text); }
  bool string(string_t& text) override { return add(Kind::String, text); }
  bool binary(binary_t&) override { return false; }
  bool start_object(std::size_t) override { return open(Kind::Map); }
  bool end_object() override { return close(); }
  bool start_array(std::size_t) override { return open(Kind::List); }
  bool end_array() override { return close(); }
  bool key(string_t& text) override { return string(text); }

  bool parse_error(std::size_t, const std::string& token,
                   const nlohmann::json::exception& e) override {
    if (source_.isTooLong()) {
      unreadable(open_.back().at,
                 "this object has no end within {} MB: expected an operation a line",
                 longest / 1'000'000);
    }
    if (source_.bytes.peek() == Bytes::end) {
      endsEarly(source_.bytes.at(), ", within the operation of {}:{}", open_[1].at.line,
                open_[1].at.column);
    }
    // The end of the unreadable text, which may be long and have any bytes.
    const std::size_t most = 30;
    unreadable(source_.in == Source::In::Between ? source_.last : source_.scalar,
               "this is not JSON: '{}{}' found here{}", token.size() > most ? "…" : "",
               token.substr(token.size() - std::min(token.size(), most)), reasonOf(e.what()));
  }

 private:
  // The useful part of the library's sentence: its end, "…; expected '}'", or else its middle, "… -
  // invalid string: control character …; last read: …".
  static std::string reasonOf(std::string_view sentence) {
    if (sentence.contains("ill-formed UTF-8")) return ": save the file as UTF-8";
    const std::size_t expected = sentence.rfind("; expected ");
    if (expected != sentence.npos) return std::string(sentence.substr(expected));
    const std::size_t begin = sentence.find(" - ");
    if (begin == sentence.npos) return "";
    const std::string_view reason = sentence.substr(begin + 3);
    return ": " + std::string(reason.substr(0, reason.find("; last read")));
  }
  bool open(Kind kind) {
    if (open_.size() > deepest) {
      unreadable(source_.last, "values are nested more than {} deep", deepest);
    }
    open_.push_back({.kind = kind, .at = source_.last});
    return true;
  }
  bool close() {
    Form done = std::move(open_.back());
    open_.pop_back();
    return add(std::move(done));
  }
  bool add(Kind kind, std::string text) {
    return add({.kind = kind, .at = source_.scalar, .text = std::move(text)});
  }
  bool add(Form form) {
    open_.back().items.push_back(std::move(form));
    return true;
  }

  Source& source_;
  std::vector<Form> open_ = {{}};  // the first one holds the whole value
};

}  // namespace

bool beginsJson(std::string_view text) {
  const auto skipBlanks = [&] {
    text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
  };
  if (!text.starts_with("{")) return false;
  text.remove_prefix(1);
  skipBlanks();
  if (!text.starts_with("\"")) return false;
  std::size_t end = 1;
  while (end < text.size() && (text[end] != '"' || text[end - 1] == '\\')) ++end;
  if (end >= text.size()) return true;
  text.remove_prefix(end + 1);
  const bool colonAtOnce = text.starts_with(":");
  skipBlanks();
  if (!text.starts_with(":")) return text.empty();
  // {"type" :invoke} is EDN, {"type" : "invoke"} is not.
  return colonAtOnce || text.size() < 2 || text[1] < 'a' || text[1] > 'z';
}

Form readJson(Bytes& bytes) {
  Source source(bytes);
  std::istream in(&source);
  Builder builder(source);
  nlohmann::json::sax_parse(in, &builder, nlohmann::json::input_format_t::json, /*strict=*/false);
  return builder.take();
}

}  // namespace raft::check
