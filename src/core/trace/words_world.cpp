// The words for what happens around the servers: faults, clients and expectations.
#include <array>

#include "trace/words.h"

namespace raft::trace {

namespace {

constexpr auto worldRows = std::to_array<Row>({
    // Actions on servers and on the network.
    is<Started>("{again?re}start[s] as [a follower|followers] in term $currentTerm{lastIndex?, "
                "with a log that ends in $lastIndex^$lastTerm|again?, with an empty log}",
                "{again=no?every server starts as a follower <§5.2>|currentTerm=0?the disk was "
                "empty|hasSnapshot?term, vote, snapshot and log were on disk <§7, thesis "
                "§3.8>|term, vote and log were on disk, the state machine was not <thesis "
                "§3.8>}"),
    is<Crashed>("crash[es]{role=leader? as leader}",
                "{losesDisk?the disk fails for good|losesEntries?the "
                "log{durableIndex? after index $durableIndex} was not yet on "
                "disk and may be lost|writing?a write was in progress and may be lost|term, vote "
                "and log are on disk <thesis §3.8>}"),
    is<Paused>("pause[s]"),
    is<Resumed>("resume[s]", "it handles the messages that arrived meanwhile"),
    is<Partitioned>("The network is partitioned: $groups"),
    is<LinkChanged>(
        "The link from $from to $to {isCut?is cut|isMended?works again|now has $quality}"),
    is<Healed>("All links work again"),
    is<DiskStalled>(
        "cannot write because [its disk stalls|their disks stall]{until? until $until}"),
    is<WritesFail>("[has a disk|have disks] on which {next=1?the next write will fail|next?the "
                   "next $next writes will fail|every=1?each write fails|one write of $every "
                   "fails}{until?, until $until}"),
    is<DiskWorks>("[has a disk that works|have disks that work] again"),
    is<TailTorn>("[has|have] only a part of entry $entry on disk", "it crashed during the write"),
    is<TornTailDropped>(
        "delete[s] the torn entry $entry from [its disk|their disks]",
        "its checksum is wrong, and it was not durable, so no other server relies on it"),
    is<BitFlipped>("[has|have] a flipped bit in entry $entry on disk",
                   "no server notices before reading it"),
    is<StartRefused>("do[es] not start",
                     "the checksum of entry $entry on its disk is wrong; other servers may rely on "
                     "this entry, which was durable <thesis §3.8>"),
    is<DiskLost>("lose[s] [its disk|their disks] and all that was on [it|them]",
                 "without its disk, a server does not know how it voted or what it acknowledged "
                 "<thesis §3.8>"),
    is<ClockDrifts>("[has a clock that runs|have clocks that run] $drift {isFast?fast|slow}"),

    // Clients.
    is<ClientAsked>("Client $client sends $command to $server ({request?command $request|to open a "
                    "session}{attempt=1?|, attempt $attempt})"),
    is<ClientRedirected>("{leaderId?$server redirects client $client to $leaderId for its "
                         "$task|$server refuses client $client's $task: it knows of no leader}"),
    is<ClientPutOff>("$server refuses client $client's $task for now"),
    is<ClientTold>("$server tells client $client that {lost?its command $request is lost and can "
                   "be sent again|the outcome of its command $request is unknown}"),
    is<ClientTimedOut>("Client $client stops waiting for $server's answer to its $task"),
    is<ClientAnswered>("$server answers client $client's $task{reply?, applied at index $index: "
                       "$reply|: entry $index is applied}"),
    is<ReadAsked>("A client reads $key from $server{local?'s own state}"),
    is<ReadAnswered>("answer[s] that $key is {value?$value|nothing}",
                     "its state machine has applied all entries up to index $applied"),
    is<ReadUnanswered>(
        "do[es] not answer the read",
        "{why=down?it is down or paused|{why=notLeader?it is not the leader|it no longer leads}; "
        "it {leaderId?takes $leaderId for the leader|knows of no leader}}"),
    is<Replied>("{kind=refused?do[es] not carry out $entry, $reply|answer[s] $entry with "
                "$reply{kind=repeated?, as before, and do[es] not carry it out again}}",
                "{kind=repeated?request $sequence of session $session was carried out before "
                "<thesis §6.3>|kind=refused?it is of {sequence?request $sequence of }session "
                "$session <thesis §6.3>|expired?it closes session $expired, the one unused for "
                "longest, to make room <thesis §6.3>}"),

    // Texts and expectations of the scenario's author, and findings.
    is<Said>("{down?take[s] the hint that }$text{forgotten? and forget[s] [its|their] leader}",
             "{down?{isBound?a lease may last, so no election starts before its end <thesis "
             "§6.4.1>|followers then take turns to start an election early, which is safe at any "
             "time <§5.6>}}"),
    is<Expected>("{holds?As|Not as} expected{watch?, this {holds?|should }"
                 "{watch=never?never|always} hold{holds?s}}: $text"),
    is<WhyAsked>("Why \"$condition\" {holds?holds|does not hold}"),
    is<InvariantBroken>("violate[s] an invariant, \"$sentence\"",
                        "expected it to hold for each server at any time, but $server is $state"),
    is<PropertyViolated>("$property is violated"),
});

}  // namespace

std::span<const Row> rowsOfTheWorld() { return worldRows; }

}  // namespace raft::trace
