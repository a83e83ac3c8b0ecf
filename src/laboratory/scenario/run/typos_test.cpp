// A typo in a scenario must not pass in silence.
//
// Each word of the shipped scenarios is left out, mistyped, and changed in case and in number: one
// change at a time. A change survives if the file is still read, means something else, and holds.
// typos_test.txt lists the survivors below their reasons, and this test holds us to that list. It
// tries a sample; RAFTLAB_EFFORT=10000 (./dev test --thorough) tries all changes, and with
// RAFTLAB_REWRITE=1 it writes the list anew.
#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "raft/effort_test_support.h"
#include "raft/random.h"
#include "scenario/language/words.h"
#include "scenario/run/run.h"
#include "scenario/yaml.h"

namespace raft::scenario::typos_test {
namespace {

const std::string survivorsPath = RAFTLAB_SOURCE_DIR "/src/laboratory/scenario/run/typos_test.txt";

std::string contentsOf(const std::filesystem::path& path) {
  std::ifstream in(path, std::ios::binary);
  return {std::istreambuf_iterator<char>(in), std::istreambuf_iterator<char>()};
}

bool isLetter(char c) { return ('a' <= c && c <= 'z') || ('A' <= c && c <= 'Z'); }

// A word of a file: a part of a key or of a value.
struct Word {
  std::size_t file;
  std::size_t begin;  // in the file
  std::size_t size;
  std::size_t phrase;  // where the whole key or value begins, and how long it is
  std::size_t phraseSize;
  std::string key;  // below which it stands
};

// The words of a file that people do not read as prose.
class Words {
 public:
  Words(std::size_t file, const std::string& text, std::vector<Word>& out)
      : file_(file), text_(text), out_(out) {
    for (std::size_t i = 0; i < text.size(); ++i) {
      if (text[i] == '\n') lines_.push_back(i + 1);
    }
    add(*parseYaml(text).root, "");
  }

 private:
  void add(const Value& value, const std::string& key) {
    if (value.isScalar()) return add(value.at, value.text, key);
    for (std::size_t i = 0; i < value.items.size(); ++i) {
      const bool mapping = value.isMapping();
      const std::string below = mapping ? value.keys[i].text : key;
      if (isAmong("title about note text hint closing", below)) continue;
      if (mapping) add(value.keys[i].at, below, key);
      add(value.items[i], below);
    }
  }
  void add(Position at, const std::string& phrase, const std::string& key) {
    std::size_t begin = lines_[at.line - 1] + at.column - 1;
    if (text_[begin] == '"' || text_[begin] == '\'') ++begin;
    if (text_.compare(begin, phrase.size(), phrase) != 0) return;
    constexpr std::string_view between = " ,()";
    for (std::size_t i = phrase.find_first_not_of(between); i != phrase.npos;) {
      const std::size_t end = std::min(phrase.find_first_of(between, i), phrase.size());
      out_.push_back({file_, begin + i, end - i, begin, phrase.size(), key});
      i = phrase.find_first_not_of(between, end);
    }
  }

  std::size_t file_;
  const std::string& text_;
  std::vector<Word>& out_;
  std::vector<std::size_t> lines_ = {0};  // where each begins
};

enum class Change : std::uint8_t { LeftOut, Mistyped, InCase, InNumber };

// The word with that change; as it is if there is none.
std::string changed(std::string word, Change change) {
  const auto letter = std::find_if(word.begin(), word.end(), isLetter);
  if (change == Change::LeftOut) return "";
  if (letter == word.end()) return word;
  switch (change) {
    case Change::LeftOut: break;
    case Change::Mistyped: {
      const auto pair = std::adjacent_find(
          letter, word.end(), [](char a, char b) { return isLetter(a) && isLetter(b) && a != b; });
      if (pair == word.end()) return word.insert(word.begin(), *letter), word;
      std::iter_swap(pair, pair + 1);
      break;
    }
    case Change::InCase: *letter = static_cast<char>(*letter ^ 0x20); break;
    case Change::InNumber: {
      static const std::map<std::string, std::string> irregular = {
          {"is", "are"}, {"are", "is"}, {"has", "have"}, {"have", "has"}, {"entry", "entries"}};
      const auto found = irregular.find(word);
      if (found != irregular.end()) return found->second;
      if (!isLetter(word.back())) return word;
      if (word.back() == 's')
        word.pop_back();
      else
        word += 's';
      break;
    }
  }
  return word;
}

const std::vector<std::string> conditionKeys = {"when", "expect", "always", "never", "happens"};

std::string firstWord(const std::string& text) {
  return text.substr(0, text.find(' ', text.find_first_not_of(' ')));
}
std::string lastWord(const std::string& text) {
  const std::size_t end = text.find_last_not_of(' ');
  const std::size_t blank = end == text.npos ? text.npos : text.rfind(' ', end);
  return blank == text.npos ? text : text.substr(blank + 1);
}

// One line for SetX=1 and SetX=20.
std::string withoutNumbers(const std::string& text) {
  std::string out;
  for (const char c : text) {
    const bool digit = '0' <= c && c <= '9';
    if (!digit) out += c;
    if (digit && !out.ends_with('1')) out += '1';
  }
  return out;
}

bool holds(const Scenario& scenario) {
  scenario::Run run(scenario);
  run.finish();
  const Result result = run.result();
  return result.failures.empty() && result.violations.empty() && result.stepsLeft == 0;
}

class Typos : public testing::Test {
 protected:
  Typos() {
    std::vector<std::filesystem::path> paths;
    for (const auto& entry : std::filesystem::recursive_directory_iterator(RAFTLAB_SCENARIOS_DIR)) {
      if (entry.path().extension() == ".yaml") paths.push_back(entry.path());
    }
    std::sort(paths.begin(), paths.end());
    for (const std::filesystem::path& path : paths) {
      texts_.push_back(contentsOf(path));
      meant_.push_back(*readYaml(texts_.back()).scenario);
    }
    for (std::size_t i = 0; i < texts_.size(); ++i) Words(i, texts_[i], words_);
  }

  // "applied everywhere -> applied" if that change survives: the word and those beside it.
  std::string survivor(const Word& word, Change change) const {
    const std::string& text = texts_[word.file];
    const std::string before = text.substr(word.begin, word.size);
    const std::string after = changed(before, change);
    if (after == before) return {};
    std::string other = text;
    other.replace(word.begin, word.size, after);
    const Read read = readYaml(other);
    if (!read.scenario || *read.scenario == meant_[word.file]) return {};
    if (read.scenario->warnings.size() > meant_[word.file].warnings.size())
      return {};  // it is told
    if (!holds(*read.scenario)) return {};
    const std::string left = lastWord(text.substr(word.phrase, word.begin - word.phrase));
    const std::size_t end = word.begin + word.size;
    const std::string right = firstWord(text.substr(end, word.phrase + word.phraseSize - end));
    const bool inCondition = std::ranges::count(conditionKeys, word.key) != 0;
    std::string out = withoutNumbers((inCondition || word.key.empty() ? "" : word.key + ": ") +
                                     left + before + right + " -> " + left + after + right);
    for (std::size_t at = out.find("  "); at != out.npos; at = out.find("  ")) out.erase(at, 1);
    return std::string(trimmed(out));
  }

  std::vector<std::string> texts_ = {};
  std::vector<Scenario> meant_ = {};
  std::vector<Word> words_ = {};
};

// Lines below their reasons: "== It says less, and that holds, too".
std::map<std::string, std::set<std::string>> listed() {
  std::map<std::string, std::set<std::string>> out;
  std::ifstream in(survivorsPath);
  std::string reason;
  for (std::string line; std::getline(in, line);) {
    if (line.starts_with("== ")) {
      reason = line;
    } else if (!line.empty() && !reason.empty()) {
      out[reason].insert(line);
    }
  }
  return out;
}

void rewrite(std::map<std::string, std::set<std::string>> list, std::set<std::string> survivors) {
  std::string text = contentsOf(survivorsPath);
  text.erase(text.find("\n== "));
  for (auto& [reason, lines] : list) {
    std::erase_if(lines, [&](const std::string& line) { return survivors.erase(line) == 0; });
  }
  list["== WITHOUT A REASON"].merge(survivors);
  for (const auto& [reason, lines] : list) {
    if (!lines.empty()) text += "\n" + reason + "\n";
    for (const std::string& line : lines) text += line + "\n";
  }
  std::ofstream(survivorsPath) << text;
}

TEST_F(Typos, AreToldOrListed) {
  constexpr Change changes[] = {Change::LeftOut, Change::Mistyped, Change::InCase,
                                Change::InNumber};
  const std::uint64_t all = words_.size() * std::size(changes);
  const std::uint64_t tries = std::min(scaled(400), all);
  Random chance = Random::stream(1, 0, 0);
  std::set<std::string> survivors;
  for (std::uint64_t i = 0; i < tries; ++i) {
    const std::uint64_t which = tries == all ? i : chance.below(all);
    survivors.insert(
        survivor(words_[which / std::size(changes)], changes[which % std::size(changes)]));
  }
  survivors.erase("");
  std::set<std::string> known;
  for (const auto& [reason, lines] : listed()) known.insert(lines.begin(), lines.end());
  for (const std::string& each : survivors) {
    EXPECT_TRUE(known.contains(each)) << "is read, means something else, and holds: " << each;
  }
  if (tries != all) return;
  for (const std::string& each : known) {
    EXPECT_TRUE(survivors.contains(each)) << "does not survive any more: " << each;
  }
  if (std::getenv("RAFTLAB_REWRITE")) rewrite(listed(), survivors);
}

}  // namespace
}  // namespace raft::scenario::typos_test
