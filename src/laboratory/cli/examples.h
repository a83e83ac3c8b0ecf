// Examples of each subcommand, as --help shows them below its flags and the word "Examples:".
#pragma once

namespace raft::cli {

inline constexpr const char* examples = R"(
  raftlab solution 7                        the small Raft, with the timeouts of seed 7
  raftlab demo                              an election, a command, a leader's failure
  raftlab play --servers 5                  send commands and stop servers yourself
  raftlab list                              the scenarios that ship
  raftlab run challenge                     play all scenarios of a folder
  raftlab show minority-leader > my.yaml    a file to change
  raftlab run my.yaml --details             every message
  raftlab run my.yaml --seeds 1..1000 -q    a thousand runs, printing only failures
  raftlab run my.yaml --html my.html        a page to watch it in a browser
  raftlab run my.yaml --json                each fact as a JSON object
  raftlab lab my.yaml                       a page that runs it in your browser
  raftlab why my.yaml "A is leader"         why a condition holds, or does not
  raftlab hunt --time 60s                   search random runs for violations, for a minute
  raftlab check my-history.edn              whether a history of clients is linearizable
  raftlab grade -- python3 my_raft.py       test your own Raft, in any language
  raftlab cluster                           three real members, for Redis clients

To get started: docs/tutorial.md. How to write a scenario: docs/scenarios.md, a
history: docs/checking.md. Exit codes: 0 all as expected, 1 not, 2 a bad file or flag, a limit or
a lack of memory, 3 unknown, 130 interrupted.)";

inline constexpr const char* runExamples = R"(
  raftlab run my.yaml                       play a file and print its story
  raftlab run minority-leader               a shipped scenario, by its name
  raftlab run challenge my-folder           all scenarios in folders
  raftlab run my.yaml --details             every message
  raftlab run my.yaml --seeds 1..1000 -q    a thousand runs, printing only failures
  raftlab run my.yaml --html my.html        a page to watch it in a browser
  raftlab run my.yaml --svg 100ms..300ms > part.svg
  raftlab show retried-command | raftlab run -

A file with a mistake does not run; the others do. How to write a scenario: docs/scenarios.md.
Exit codes: 0 all as expected, 1 not, 2 a bad file or flag, or a limit, 130 interrupted.)";

inline constexpr const char* solutionExamples = R"(
  raftlab solution                          three examples, two edge cases, and a summary
  raftlab solution 7                        the same with other election timeouts)";

inline constexpr const char* demoExamples = R"(
  raftlab demo                              the story in colours, if the terminal has them
  raftlab demo | less                       a page at a time
  raftlab demo --details                    every message
  raftlab demo --html demo.html             watch it in a browser
  raftlab run challenge                     the same runs in full, with their expectations)";

inline constexpr const char* playExamples = R"(
  raftlab play                              three servers, and a prompt
  raftlab play --seed 2                     A leads, as in the challenge
  raftlab play --servers 5 --seed 7         five, with other timeouts
  raftlab play game.yaml                    resume a saved game
  echo SetX=10 | raftlab play               from a pipe; exits with 2 if it rejects a line
)";

// Also the answer to `help` in a game.
inline constexpr const char* playActions = R"(
  SetX=10, send TEXT      send a command to the leader, or: SetX=10 to A
  get X                   the value of X at each server
  stop A, stop leader     crash servers, which keep their disks: stop A for 1s
  start A, start all      restart servers
  pause A, resume A       freeze a server, and let it go on
  partition A B | C       split the network; isolate A cuts off one server
  cut A B, cut A -> B     break one link, or one of its directions
  heal, mend A B          end the partition and all cuts, or repair one link
  drop 5%, drop 5% to A   lose messages at random, until: drop 0%
  network: 20ms           set the latency of all links
  disk A stalls, wipe A   let a disk hang, or lose all that it holds
  transfer to B           let the leader hand over
  timeout B               let a server start an election now
  wait 500ms              let time pass
  status                  roles, terms, votes, commit indexes, values and logs
  why, why A              explain what is unusual, or all about one server
  why is A not leader?    ask about the cluster, or about what has happened
  undo, history           take back the last move; list the moves
  save FILE, load FILE    write the game as a scenario, and resume it
  help, quit              list all actions; end the game

Type these actions at the prompt. Those on one line happen together, as in this
split vote: stop leader; timeout all)";

inline constexpr const char* labExamples = R"(
  raftlab lab                               an election, to begin with
  raftlab lab my.yaml                       a scenario of your own
  raftlab lab my.yaml --html lesson.html    a file to hand out, or to put on a web server
  raftlab lab --check submissions           which of your students' files solve their lesson

The page needs no network and no other file. It runs the scenario itself, with the same result as
the terminal for the same seed.)";

inline constexpr const char* listExamples = R"(
  raftlab list                              names and titles
  raftlab list | grep snapshot              those about snapshots
  raftlab list --json                       the same as JSON, with the files)";

inline constexpr const char* showExamples = R"(
  raftlab show minority-leader              read it
  raftlab show minority-leader > my.yaml    begin a scenario of your own with it)";

inline constexpr const char* huntExamples = R"(
  raftlab hunt                              a thousand random runs
  raftlab hunt --time 10min --first         for ten minutes, or until something is found
  raftlab hunt --seeds 1..100000 --out found
  raftlab run found                         play its findings

More: docs/hunting.md. Exit codes: 0 nothing found, 1 something found, 2 a bad flag or folder,
130 interrupted.)";

inline constexpr const char* exploreExamples = R"(
  raftlab explore --terms 2 --commands 2 --crashes 1
  raftlab explore --until "there are two leaders" --out two.yaml
  raftlab explore --terms 3 --time 1min     reports the depth that it completed

More: docs/hunting.md. Exit codes: 0 nothing is violated, or a run reaches the condition; 1 a
violation, or no run reaches it; 2 a bad flag; 3 stopped at a limit; 130 interrupted.)";

inline constexpr const char* reportExamples = R"(
  raftlab report found                      the result of the hunt in this folder
  raftlab report machine-1 machine-2        the sum of several

A part without a record is named and left out.
Exit codes: 0 nothing found, 1 something found, 2 a bad folder.)";

inline constexpr const char* measureExamples = R"(
  raftlab measure my.yaml                   a thousand runs, and a table of how long it takes
  raftlab measure my.yaml --seeds 1..5000 --csv a.csv --svg downtime.svg
  raftlab measure --merge a.csv b.csv       the table of both
  raftlab measure my.yaml --vary 'election timeout: [150..155 ms, 150..300 ms]'

  servers: 5
  network: {loss: 30 %}
  steps: [{when: an entry commits, crash: leader}]
  measure: {downtime: {from: leader crashes, until: there is a leader}}

More: docs/measure.md. Exit codes: 0 measured, 1 runs failed, 2 a bad file or flag, or a limit,
130 interrupted.)";

inline constexpr const char* gradeExamples = R"(
  raftlab grade --new python                writes my_raft.py and raftlab.py
  raftlab grade -- python3 my_raft.py       all tests, and one failure
  raftlab grade 6.5840                      a directory with the Go lab of MIT 6.5840
  raftlab grade --topic A,B 6.5840          two of its parts
  raftlab grade --watch split-vote -- python3 my_raft.py
  raftlab grade --topic challenge --seeds 1..100 -- ./my-raft
  raftlab grade --replay failure.yaml --html failure.html -- python3 my_raft.py
  raftlab grade --keep-going --junit results.xml -- node my_raft.js

The grader starts the program once for each server, and writes a failure to failure.yaml. Without
--sandbox, the program has your privileges. More: docs/grading.md. Exit codes: 0 passed, 1 failed,
2 a bad file or flag, or a program that does not start, 3 inconclusive, 130 interrupted.)";

// The program raftlab-server has the flags of the next eight.
inline constexpr const char* serveExamples = R"(
  raftlab serve                             a single-member cluster on client port 7001
  raftlab serve --data new --listen 127.0.0.1:7004 --join 127.0.0.1:8001
  raftlab serve --help                      all flags and environment variables

It runs the program raftlab-server. More: docs/server/configuration.md.)";

inline constexpr const char* clusterExamples = R"(
  raftlab cluster                           three members on client ports 7001 to 7003
  raftlab cluster --servers 5 --port 9001 --data five
  raftlab cluster --help                    its flags, and what to type while it runs

It runs the program raftlab-server. More: docs/server/README.md.)";

inline constexpr const char* adminExamples = R"(
  raftlab admin status                      each member's role, term, lag and disk
  raftlab admin --server db2:7001 backup store.backup
  raftlab admin --help                      its verbs and flags

It runs the program raftlab-server. More: docs/server/operating.md.)";

inline constexpr const char* inspectExamples = R"(
  raftlab inspect raftlab-data              WAL segments, snapshots and any corruption

It runs the program raftlab-server. More: docs/server/operating.md.)";

inline constexpr const char* recoverExamples = R"(
  raftlab recover --data raftlab-data       shows what may be lost, and asks for confirmation

It runs the program raftlab-server. More: docs/server/operating.md.)";

inline constexpr const char* restoreExamples = R"(
  raftlab restore --data raftlab-data monday.backup

It runs the program raftlab-server. More: docs/server/recovering.md.)";

inline constexpr const char* rewindExamples = R"(
  raftlab rewind --data raftlab-data --index 4710 good.backup

It runs the program raftlab-server. More: docs/server/undoing.md.)";

inline constexpr const char* importExamples = R"(
  raftlab import redis://old:6379 store.backup      for `raftlab serve --restore`
  raftlab import --help                             its flags, for a password and TLS

It runs the program raftlab-server. More: docs/server/migrating.md.)";

inline constexpr const char* exportExamples = R"(
  raftlab export store.backup redis://new:6379      the target must be empty
  raftlab export --help                             its flags, for a password and TLS

It runs the program raftlab-server. More: docs/server/migrating.md.)";

inline constexpr const char* tormentExamples = R"(
  raftlab torment --time 5min --seed 7      kills, pauses, partitions and more, and a verdict
  raftlab torment --help                    its flags and faults

It runs the program raftlab-server. More: docs/checking.md.)";

inline constexpr const char* helpExamples = R"(
  raftlab help run                          the flags of a subcommand, and examples)";

inline constexpr const char* checkExamples = R"(
  raftlab check history.edn                 Jepsen's operations, or JSON lines; .gz too
  raftlab check --model kv --timeout 1min store.jsonl
  my-test | raftlab check -

  {"process": 0, "type": "invoke", "f": "write", "value": 1}
  {"process": 0, "type": "ok", "f": "write", "value": 1}

Models, known by their functions: register (read, write), cas-register (and cas), kv
(get, put, append, delete, cas), log (append, read). With --model: versioned-register,
counter and set (add, read), mutex (acquire, release), fifo-queue and unordered-queue
(enqueue, dequeue), multi-register (txn). What a history looks like: docs/checking.md.
Exit codes: 0 linearizable, 1 not, 2 a bad file or flag, 3 unknown.)";

inline constexpr const char* whyExamples = R"(
  raftlab why my.yaml                       what is unusual at the end of the run
  raftlab why my.yaml "there is a leader"   why there is one, or none, at the end of the run
  raftlab why my.yaml --at 300ms "entry 3 is committed"
  raftlab why challenge/3-leader-failure --at 100ms B is leader
  raftlab why challenge/3-leader-failure "Why did A step down?"
  raftlab why paper/figure-7 "Who could be elected, and by whose votes?"
  raftlab why "What is a term?"             from the glossary or the FAQ

docs/conditions.md has the conditions, and the questions about events.
Exit codes: 0 answered, 2 a bad file, question or flag, or a limit, 130 interrupted.)";

}  // namespace raft::cli
