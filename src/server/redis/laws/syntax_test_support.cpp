#include "redis/laws/syntax_test_support.h"

#include <algorithm>
#include <utility>

#include "raft/assert.h"

namespace raft::redis::laws {
namespace {

bool skip(std::string_view& text, std::string_view sign) {
  if (!text.starts_with(sign)) return false;
  text.remove_prefix(sign.size());
  return true;
}

bool isOperand(std::string_view word) { return word[0] >= 'a' && word[0] <= 'z'; }

// A few calls are long, so that collections outgrow a leaf.
std::uint64_t drawCount(Random& random) {
  return 1 + random.below(random.below(40) == 0 ? 200 : 3);
}

}  // namespace

Syntax::Node Syntax::parseChoice(std::string_view& text) {
  Node choice = {.kind = Node::Kind::Choice, .parts = {{.kind = Node::Kind::Sequence}}};
  while (!text.empty() && text[0] != ')' && text[0] != ']') {
    if (skip(text, "|")) choice.parts.push_back({.kind = Node::Kind::Sequence});
    if (!skip(text, " ")) choice.parts.back().parts.push_back(parseItem(text));
  }
  return choice;
}

Syntax::Node Syntax::parseItem(std::string_view& text) {
  using enum Node::Kind;
  const auto around = [](Node::Kind kind, Node part) { return Node{kind, {}, {std::move(part)}}; };
  if (skip(text, "#")) return around(Counted, parseItem(text));
  Node item;
  if (const bool isOptional = skip(text, "["); isOptional || skip(text, "(")) {
    item = around(isOptional ? Optional : Sequence, parseChoice(text));
    const bool isClosed = skip(text, isOptional ? "]" : ")");
    RAFT_ASSERT(isClosed, "A syntax closes its brackets.");
  } else {
    item.word = text.substr(0, text.find_first_of(" |)].{"));
    RAFT_ASSERT(!item.word.empty(), "A syntax has a word here.");
    text.remove_prefix(item.word.size());
  }
  if (skip(text, "...")) return around(Repeated, item);
  return skip(text, "{n}") ? around(AsMany, item) : item;
}

void Syntax::expand(const Node& node, Expansion& out) {
  using enum Node::Kind;
  std::uint64_t count = 1;
  switch (node.kind) {
    case Word:
      if (isOperand(node.word)) return out.addOperand(node.word);
      out.options.push_back(node.word);
      return void(out.words.emplace_back(node.word));
    case Choice: return expand(node.parts[out.random.below(node.parts.size())], out);
    case Sequence: break;
    case Optional: count = out.random.below(2); break;
    case AsMany: count = out.lastCount; break;
    case Repeated:
    case Counted: count = out.lastCount = drawCount(out.random); break;
  }
  if (node.kind == Counted) out.words.push_back(std::to_string(count));
  for (; count > 0; --count) {
    for (const Node& part : node.parts) expand(part, out);
  }
}

std::vector<std::string_view> Syntax::options() const {
  std::vector<std::string_view> all;
  const auto collect = [&all](this const auto& self, const Node& node) -> void {
    if (node.kind == Node::Kind::Word && !isOperand(node.word)) all.push_back(node.word);
    for (const Node& part : node.parts) self(part);
  };
  collect(root_);
  return all;
}

}  // namespace raft::redis::laws
