#include "check/doubt.h"

#include <algorithm>
#include <format>
#include <ranges>
#include <utility>

#include "text/text.h"

namespace raft::check {

void Doubt::reread(const linear::Operation& operation, Position where) {
  instead.push_back(operation);
  firstOfKey.try_emplace(operation.key, where);
}

std::string Doubt::warning() const {
  const std::string more = count > 1 ? " and " + text::counted(count - 1, "other") : "";
  return std::format("Line {}{}: {}.", at.line, more, sentence);
}

Mistake Doubt::refusal(linear::ValueId key) const {
  const auto first = firstOfKey.find(key);
  const std::string more = count > 1 ? std::format(" and {} more like it", count - 1) : "";
  return {first == firstOfKey.end() ? at : first->second,
          std::format("the verdict depends on this line{}: {}", more, sentence)};
}

std::uint32_t Doubts::add(Doubt::Kind kind, Position at, std::string sentence) {
  // Sentences quote the names of fields, and a file may have any number of them.
  constexpr std::size_t mostDoubts = 20;
  auto doubt = std::ranges::find(all, sentence, &Doubt::sentence);
  if (doubt == all.end() && all.size() == mostDoubts) {
    (--doubt)->kind = Doubt::Kind::Open;
  } else if (doubt == all.end()) {
    doubt = all.insert(doubt, {.kind = kind, .sentence = std::move(sentence), .at = at});
  }
  ++doubt->count;
  return static_cast<std::uint32_t>(doubt - all.begin());
}

std::uint64_t Doubts::bytes() const {
  std::uint64_t sum = 0;
  for (const Doubt& doubt : all) sum += linear::bytesOf(doubt.instead, doubt.placeOfEvent);
  return sum;
}

namespace {

void renumber(std::vector<linear::Operation>& operations, const std::vector<std::uint32_t>& place) {
  for (linear::Operation& operation : operations) {
    operation.call = place[operation.call];
    if (operation.response != linear::never) operation.response = place[operation.response];
  }
}

}  // namespace

std::vector<linear::Operation> inOtherReading(const std::vector<linear::Operation>& operations,
                                              std::span<const Doubt* const> doubts) {
  using linear::Operation;
  // Of several operations with one call, the first stays.
  std::vector<Operation> out;
  for (const Doubt* doubt : doubts | std::views::reverse) out.append_range(doubt->instead);
  out.append_range(operations);
  std::ranges::stable_sort(out, {}, &Operation::call);
  out.erase(std::ranges::unique(out, {}, &Operation::call).begin(), out.end());
  std::erase_if(out, [](const Operation& its) { return its.outcome == linear::Outcome::NotDone; });
  for (const Doubt* doubt : doubts | std::views::reverse) {
    if (doubt->placeOfEvent.empty()) continue;
    renumber(out, doubt->placeOfEvent);
    break;  // a reading has one order
  }
  std::ranges::sort(out, {}, &Operation::call);
  return out;
}

}  // namespace raft::check
