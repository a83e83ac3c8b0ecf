#include "measure/vary.h"

#include <algorithm>

#include "scenario/language/print.h"
#include "scenario/language/scenario.h"
#include "scenario/language/words.h"
#include "scenario/yaml.h"

namespace raft::measure {
namespace {

using scenario::Value;

struct Form {
  std::string name;
  Value file;
};

void setMember(Value& file, const std::string& key, const Value& value) {
  if (!file.isMapping()) file = {.kind = Value::Kind::Mapping};
  const auto found = std::ranges::find(file.keys, key, &scenario::Key::text);
  if (found == file.keys.end()) return scenario::addMember(file, key, value);
  file.items[static_cast<std::size_t>(found - file.keys.begin())] = value;
}

// Each form with each of the values. Returns what is wrong with the text.
std::string vary(const std::string& text, std::vector<Form>& forms) {
  const scenario::ParsedYaml parsed = scenario::parseYaml(text);
  const bool good = parsed.root && parsed.root->isMapping() && parsed.root->keys.size() == 1 &&
                    parsed.root->items[0].isSequence() && !parsed.root->items[0].items.empty();
  if (!good) {
    return scenario::quoted(text) +
           " is no key with a list of values: expected such as 'pre-vote: [off, on]'";
  }
  const std::string& key = parsed.root->keys[0].text;
  std::vector<Form> out;
  for (const Form& form : forms) {
    for (const Value& value : parsed.root->items[0].items) {
      Form next = form;
      next.name += (form.name.empty() ? "" : ", ") + key + ": " + scenario::inOneLine(value);
      setMember(next.file, key, value);
      out.push_back(std::move(next));
    }
  }
  forms = std::move(out);
  return {};
}

}  // namespace

Variants variantsOf(const Value& file, const std::vector<std::string>& texts) {
  std::vector<Form> forms = {{.name = "", .file = file}};
  for (const std::string& text : texts) {
    const std::string wrong = vary(text, forms);
    if (!wrong.empty()) return {.wrong = wrong};
  }
  Variants out;
  for (const Form& form : forms) {
    scenario::Read read = scenario::readScenario(form.file);
    if (!read.scenario) return {.wrong = "with " + form.name + ", " + read.mistakes[0].message};
    out.all.push_back({.name = form.name, .scenario = std::move(*read.scenario)});
  }
  return out;
}

}  // namespace raft::measure
