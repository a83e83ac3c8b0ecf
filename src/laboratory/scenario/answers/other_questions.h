// Answers the questions that no event or condition answers, or says that it has not understood.
#pragma once
#include <optional>
#include <string_view>

#include "scenario/answers/evaluate.h"

namespace raft::scenario {

// Answers from the glossary and the FAQ, without a verdict. Otherwise offers similar questions.
Explanation explainConcept(std::string_view question);
// Nothing unless the question is who could be elected.
std::optional<Explanation> explainProspects(const Occurred& asked, const Scene& scene);
// Answers with a concept or the present state, and says which question that answers. Otherwise
// offers questions. Requires a scene with a witness.
Explanation explainOther(const Occurred& asked, const Scene& scene);

// "Not understood: 'sky' and 'blue'."
std::string notUnderstood(const std::vector<std::string>& phrases);

}  // namespace raft::scenario
