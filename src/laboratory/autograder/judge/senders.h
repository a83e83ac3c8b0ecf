// Compares the fields of messages with the state of their senders. A correct server that believes a
// false field breaks a rule, so this comes before any advice to the receiver.
#pragma once
#include "autograder/record.h"

namespace raft::autograder {

// For a false `success`. That follower lacks a rule, which is ranked by its stage like any other.
constexpr const char* succeedOnlyWithEntries =
    "A follower says `success` only if it has the entry `prevLogIndex`, and has appended those of "
    "the request.";

// If a false message has led up to the finding, names its field and replaces the advice. It never
// fails a run by itself: in a format of its own, a program may mean something else by a key.
void blameSender(const Record& record, Finding& finding);

}  // namespace raft::autograder
