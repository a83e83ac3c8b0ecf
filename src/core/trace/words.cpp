#include "trace/words.h"

#include <array>

#include "raft/fields.h"
#include "raft/server.h"

namespace raft::trace {

namespace {

constexpr Row rows[] = {
    // Elections (§5.2).
    is<ElectionTimedOut>(
        "'s election timeout[|s]{waited? ($waited)} elapse[s]",
        "{isCutShort?the hint that $suspects {is|are} down has cut it short <§5.6>|"
        "preVoted?no majority would vote for it in term $nextTerm <thesis §9.6>|role=follower?it "
        "has not heard from {leaderId?leader $leaderId|a leader}{waited? for $waited} <§5.2>|it "
        "has no majority of the votes in term $currentTerm <§5.2>}"),
    is<BecameCandidate>(
        "become[s] [a candidate|candidates] in term $currentTerm",
        "{leadershipTransfer?leader $from told it to start an election <thesis "
        "§3.10>|preVotes?$preVotes would vote for it: $share, a majority{isJoint? of each} <thesis "
        "§9.6>|isCutShort?it has a hint that $suspects {is|are} down <§5.6>|"
        "it has not heard from a leader <§5.2>}{standsIn?; it is set not to lead, but has "
        "entries that other candidates lack<>}{isVoter?|; its removal is not committed yet, "
        "so the others may need it <thesis §4.2.2>}"),
    is<VotesRequested>("ask[s] $from{again? again} for {its vote|their votes}",
                       "{again?$from {has|have} not answered <§5.1>|a candidate needs the votes of "
                       "a majority <§5.2>}"),
    is<VoteGranted>("vote[s] for $candidate{again? again} in term $currentTerm",
                    "[$server has|they have] {again?already done so|not voted} in term "
                    "$currentTerm, and $logs <§5.2, §5.4.1>"),
    is<VoteRefused>("refuse[s] to vote for $candidate",
                    "{why=oldTerm?term $term is older than the current term $currentTerm "
                    "<§5.1>|why=alreadyVoted?[$server has|they have] already voted for $vote in "
                    "term $currentTerm <§5.2>|why=oldLog?$logs <§5.4.1>|why=hearsLeader?$heard "
                    "<thesis §4.2.3>|the request names $candidateId, but $from sent it}"),
    is<VoteCounted>(
        "receive[s] {granted?$voter's vote|a refusal from $voter}",
        "{granted?that makes $share, and $server|it has $share votes and} needs {isJoint?a "
        "majority of each|$need} <{joint?thesis §4.3|§5.2}>"),
    is<BecameLeader>("become[s] leader of term $currentTerm",
                     "$votes {has|have} voted for it: $share, a majority{isJoint? of each} "
                     "<{joint?thesis §4.3|§5.2}>"),
    is<TermAdopted>("advance[s] from term $termBefore to term $currentTerm",
                    "$from's $message is from the newer term $term <§5.1>"),
    is<BecameFollower>(
        "{was=candidate?return[s] from candidate to follower|step[s] down from leader to follower}",
        "$from is {newerTerm?in the newer term $currentTerm <§5.1>|the leader of term $currentTerm "
        "<§5.2>}"),
    is<SteppedDown>(
        "{was=follower?start[s] no election|was=candidate?return[s] from candidate to "
        "follower|step[s] down from leader to follower}",
        "{why=writeFailed?its disk has failed a write, and a server whose disk works can "
        "lead|why=removed?the configuration $configuration is committed, and $server has no vote "
        "in it <thesis §4.2.2>|why=diskStalls?its write $write is not durable after $waited; the "
        "write timeout is $writeTimeout{was=leader?| <§5.2>}|in the last $electionTimeoutMin it "
        "has heard from {others?$others alone|nobody}; with itself that is $share, {isJoint?not a "
        "majority of each|no majority} <thesis §6.2>}"),
    is<LeaderHeard>("accept[s] $leader as the leader of term $currentTerm",
                    "$leader sends it {message=InstallSnapshot?InstallSnapshot|AppendEntries} in "
                    "that term <§5.2>"),

    // Pre-votes (thesis §9.6) and leadership transfer (thesis §3.10).
    is<PreVotesRequested>(
        "ask[s] $from{again? again} whether {it|they} would vote for [it|them] in term $standing",
        "{forLeader?its leader wants to know whether it could win <thesis §3.10>|again?$from "
        "{has|have} not answered <§5.1>|it starts an election only if a majority would vote for it "
        "<thesis §9.6>}"),
    is<PreVoteGranted>("tell[s] $candidate that [it|they] would vote for it in term $standing",
                       "{leadershipTransfer?the leader wants to transfer leadership to $candidate "
                       "and will complete its log first <thesis §3.10>|[$server has|they have] "
                       "{suspects?a hint that $suspects {is|are} down|not heard from a leader "
                       "lately}, and $logs <thesis §9.6>}"),
    is<PreVoteRefused>(
        "tell[s] $candidate that [it|they] would not vote for it",
        "{why=hearsLeader?$heard <thesis §9.6>|why=oldTerm?term $term {isCurrent?has "
        "begun already <thesis §9.6>|is older than the current term $currentTerm "
        "<§5.1>}|why=oldLog?$logs <§5.4.1>|the request "
        "names $candidateId, but $from sent it}"),
    is<PreVoteCounted>("learn[s] that $voter would{granted?| not} vote for [it|them]",
                       "it has {isJoint?the pre-votes of $share and needs a majority of "
                       "each|$share pre-votes and needs $need} <thesis §9.6>"),
    is<TransferBegun>("stop[s] accepting commands and start[s] to transfer leadership to $to",
                      "{forPriority?{standsIn?$server is set not to lead, $to is not|$to's "
                      "priority is higher, $priority > $ownPriority}, and a "
                      "majority would vote for it|an operator asked for it <thesis §3.10>}"),
    is<TransferRefused>("refuse[s] to transfer leadership to $to",
                        "{why=notLeader?it is not the leader <thesis §3.10>|why=toItself?it is the "
                        "leader already|why=notAVoter?$to has no vote and cannot be "
                        "elected|why=cannotLead?$to is set not to lead|it is "
                        "transferring leadership to $transferee already <thesis §3.10>}"),
    is<TransferGivenUp>("abort[s] the transfer to $to and accept[s] commands again",
                        "$to did not become leader in time <thesis §3.10>"),
    is<ToldToStand>(
        "{askFirst?ask[s] $to to find out whether it could win an election|tell[s] $to "
        "to start an election at once}",
        "{askFirst?{standsIn?$server is set not to lead, and only stands in|$to's priority is "
        "higher, $priority > $ownPriority}|leaves?$server "
        "leaves the cluster, and no voter that may lead has a longer log than $to <thesis "
        "§3.10>|$to's log matches its own up to the end <thesis §3.10>}"),
    is<HeardToStand>(
        "receive[s] $leader's {askFirst?question whether it could win an election|request to start "
        "an election at once}",
        "leader $leader {askFirst?wants to transfer|transfers} leadership to it <thesis §3.10>"),

    // The log (§5.3).
    is<ProposalAccepted>("accept[s] $count command{count=1?|s} for $indexes",
                         "it leads term $currentTerm <§5.3>"),
    is<ProposalRefused>(
        "refuse[s] {commands=1?a command|$commands commands}{uncommittedBytes? for now|handsOver? "
        "and name[s] $leader as the next leader|leader? and name[s] $leader as the leader| and "
        "know[s] of no leader}",
        "{handsOver?it transfers leadership to $leader <thesis "
        "§3.10>|uncommittedBytes?$uncommittedBytes bytes are not committed yet; with $more more "
        "they would exceed the limit of $maxUncommittedBytes|it is not the leader <§5.3>}"),
    is<EntriesAppended>(
        "append[s] $entries",
        "{source=change?{isJoint?the joint configuration is committed <thesis "
        "§4.3>|newcomers?$newcomers {areLearners?must show by acknowledging it that {it is|they "
        "are} there|{has|have} no vote until {it has|they have} caught up} <thesis "
        "§4.2.1>|single?only $differ's vote changes, so each majority before shares a server with "
        "each after <thesis §4.1>|differ?the votes of $differ change, so the old and the new "
        "voters must agree <thesis §4.3>|the voters stay the same <thesis §4.2.1>}|source=client?a "
        "client has sent it <§5.3>|source=election?with it, the new leader can commit the entries "
        "before it <§8>|first=1?{one?it is the first entry|they are the first entries} <§5.3>|both "
        "logs hold $before before {one?it|them} <§5.3>}"),
    is<EntriesTruncated>("delete[s] {count=1?$first^$ours|$entries} from [its log|their logs]",
                         "$first^$ours conflicts with $leader's $first^$theirs <§5.3>"),
    is<HeartbeatsSent>("send[s] {first?its first |count=1?a }heartbeat{count=1?|s} to $to",
                       "{leads=no?the others learn from them what is committed <thesis "
                       "§4.2.2>|first?the others learn that it leads, and start no election "
                       "<§5.2>|they keep the others from starting an election <§5.2>}"),
    is<EntriesSent>(
        "send[s] $entries{again? again} to $to",
        "{again?$to {has|have} not acknowledged it|the nextIndex of $to is $first}{bound=entries?; "
        "a message carries at most $maxEntriesPerMessage entr{y|ies}|bound=bytes?; a message "
        "carries at most $maxBytesPerMessage bytes|bound=window?; at most $maxBytesInFlight bytes "
        "to a server may be unanswered} <§5.3>"),
    is<EntriesHeld>(
        "do[es] not send $entries to $to yet",
        "{why=probing?it sends $to one message at a time until the logs match <thesis "
        "§10.2.2>|why=messages?at most $maxMessagesInFlight message{|s} to a server may be "
        "unanswered|at most $maxBytesInFlight bytes to a server may be unanswered}"),
    is<PipeliningBegun>("start[s] to send to $follower without waiting for each answer",
                        "$follower's log matches its own up to index $matchIndex <thesis §10.2.2>"),
    is<AppendAccepted>("{entries?acknowledge[s] all entries up to index $matchIndex to "
                       "$leader|answer[s] $leader's heartbeat}",
                       "{entries=0?it has heard from its leader and restarts its election timeout "
                       "<§5.2>|prevLogIndex=0?the entries begin where the log begins <§5.3>|both "
                       "logs hold $prevLogIndex^$prevLogTerm before them <§5.3>}"),
    is<AppendRefused>(
        "refuse[s] $leader's AppendEntries",
        "{why=oldTerm?term $oldTerm is older than the current term $currentTerm <§5.1>|it requires "
        "$prevLogIndex^$prevLogTerm, and $server{ours? has $prevLogIndex^$ours "
        "there|lastIndex?'s log ends in $lastIndex^$lastTerm|'s log is empty} <§5.3>}"),
    is<MatchIndexRaised>("learn[s] from $follower that their logs match up to index $after",
                         "{lastIncludedIndex?$follower has all that the snapshot covers "
                         "<§7>|$follower has acknowledged index $after <§5.3>}"),
    is<NextIndexLowered>(
        "lower[s] $follower's nextIndex to $after",
        "{pipelined?$follower refuses what follows index $prevLogIndex, because a message before "
        "it was lost or is late <thesis §10.2.2>|$follower does not have $lacking$hint <§5.3>}"),
    is<CommitAdvanced>(
        "{byCounting?commit[s] $indexes|learn[s] that $indexes {count=1?is|are} committed}",
        "{byCounting?$holders {holds|hold} {one?it|them}, $share, a majority{isJoint? of each}, "
        "{isOld?although|and} {one?it|the last} is {isOld?older than|from} its current term "
        "$currentTerm <§5.3, §5.4.2>|message=InstallSnapshot?a snapshot covers only committed "
        "entries <§7>|leader $from has told it <§5.3>}"),
    is<CommitHeldBack>(
        "do[es] not treat $index^$term as committed yet, although $holders {holds|hold} it",
        "a leader counts copies only of entries from its current term, here $currentTerm, not "
        "$term <§5.4.2>"),
    is<Applied>("appl[ies|y] $entries", "{one?it is|they are} committed <§5.3>"),
    is<FateTold>(
        "{outcome=unknown?do[es] not know the outcome of|know[s] that} $first^$term{count=1?| to "
        "$last^$term}{outcome=unknown?| {count=1?is|are} $outcome}",
        "{outcome=committed?it is applied, with this index and term <§5.3>|outcome=lost?the log is "
        "committed up to $committed, with no entry of term $term from index $first on "
        "<§5.4>|isCovered?the leader's snapshot covers that index <§5>|it no longer leads, and a "
        "later leader may commit or overwrite {one?it|them} <§5.3>}"),

    // The disk.
    is<WriteAsked>("start[s] write $id: $parts",
                   "{again?it repeats all that may not have reached the disk|it sends what depends "
                   "on this write once it is durable <thesis §3.8>}"),
    is<WriteDurable>("[has|have] write $id on disk{durableIndex?, and [its log|their logs] up to "
                     "index $durableIndex}"),
    is<WriteFailure>("'s write $id fails",
                     "$server writes it again and holds back what depends on it"),

    // Reads without the log (thesis §6.4).
    is<ReadTaken>(
        "accept[s] read $id",
        "{isCurrent?it answers once it is certain that it still leads|it answers after its first "
        "commit in term $currentTerm, which shows what is committed} <thesis §6.4>"),
    is<ReadRefused>(
        "refuse[s] a read{leader? and name[s] $leader as the leader| and know[s] of no leader}",
        "it is not the leader <thesis §6.4>"),
    is<ReadRoundBegan>("send[s] heartbeats to $to for $reads",
                       "answers from a majority prove that no later leader existed when $server "
                       "sent them <thesis §6.4>"),
    is<ReadsConfirmed>(
        "may answer $reads",
        "{byLease?it has a lease until $until by its own clock, and no majority votes for "
        "another server before <thesis §6.4.1>|$by, a majority, took it for the leader "
        "after the read had arrived <thesis §6.4>}"),
    is<ReadsLost>("can no longer answer $reads", "it no longer leads <thesis §6.4>"),
    is<LeaseExtended>("[has|have] a lease until $until",
                      "$by, a majority, have answered its heartbeats of $begin <thesis §6.4.1>"),

    // Snapshots (§7).
    is<SnapshotWanted>(
        "ask[s] [its host|their hosts] for a snapshot up to index $lastIncludedIndex",
        "it takes one after each $compactAfter applied entr{y|ies} <§7>"),
    is<SnapshotTaken>(
        "take[s] a snapshot up to $lastIncludedIndex^$lastIncludedTerm ($bytes byte{|s}){entries? "
        "and discard[s] $entries entr{y|ies} from [its log|their logs]}",
        "the snapshot contains their effect on the state machine <§7>"),
    is<SnapshotRefused>(
        "refuse[s] a snapshot up to index $lastIncludedIndex",
        "{lastIncludedIndex=0?the log is empty|applied?it has a snapshot up to index $baseIndex "
        "already|it has applied entries only up to index $lastApplied} <§7>"),
    is<SnapshotSent>("send[s] {isWhole?|bytes $offset to $end{done?, the last, of | of }}its "
                     "snapshot up to $lastIncludedIndex^$lastIncludedTerm to $to",
                     "$to {again?has not answered, and }needs entry $nextIndex, which "
                     "$server's log no longer has <§7>"),
    is<ChunkReceived>("{fate=stored?[has|have] $stored byte{|s} of|do[es] not use the bytes from "
                      "$offset on of} $leader's snapshot up to index $lastIncludedIndex",
                      "{fate=stored?more will follow <§7>|fate=doubled?it has them already "
                      "<§7>|fate=tooEarly?the bytes before them are missing <§7>|term $term is "
                      "older than the current term $currentTerm <§5.1>}"),
    is<SnapshotInstalled>(
        "install[s] $leader's snapshot up to $lastIncludedIndex^$lastIncludedTerm ($bytes "
        "byte{|s}){lastIndex? and discard[s] [its log|their logs]}",
        "{lastIndex=0?its log was empty|isShorter?its log ended before "
        "$lastIncludedIndex^$lastIncludedTerm|its log held another entry in place of "
        "$lastIncludedIndex^$lastIncludedTerm} <§7>"),
    is<SnapshotNotNeeded>(
        "do[es] not need $leader's snapshot up to index $lastIncludedIndex",
        "{committed?$server knows already that all is committed up to index $matchIndex|its log "
        "has $lastIncludedIndex^$lastIncludedTerm and keeps what follows} <§7>"),
    is<ChunkAcknowledged>("learn[s] that $follower has $after byte{|s} of the snapshot up to index "
                          "$lastIncludedIndex",
                          "it sends the chunks in order, one after another <§7>"),

    // Membership (thesis ch. 4).
    is<ConfigurationUsed>(
        "use[s] the {isJoint?joint }configuration $after{back? again}",
        "{message=InstallSnapshot?the snapshot contains it <§7>|back?the later one was deleted "
        "from its log <thesis §4.1>|it is the latest in its log, committed or not <thesis §4.1>}"),
    is<MembershipChange>(
        "{outcome=begun?start[s] to $wish"
        "|outcome=complete?complete[s] [its membership change|their membership changes]"
        "|outcome=noneCanLead?refuse[s] the membership change"
        "|outcome=tooSlow?stop[s] waiting for $servers"
        "|outcome=lost?abort[s] [its membership change|their membership changes]"
        "|outcome=unknown?do[es] not know the outcome of [its membership change|their membership "
        "changes]"
        "|refuse[s] to $wish{outcome=notLeader?{leaderId? and name[s] $leaderId as the leader| and "
        "know[s] of no leader}}}",
        "{outcome=begun?{newcomers?$newcomers {has|have} no vote until {it has|they have} caught "
        "up <thesis §4.2.1>|an operator asked for it <thesis §4.1>}"
        "|outcome=contradictory?$servers cannot be both $one and $other"
        "|outcome=complete?the configuration $configuration is committed <thesis §4.1>"
        "|outcome=tooSlow?{silent?$servers acknowledged nothing new for $took|round $round, the "
        "last, took $took, more than an election timeout} <thesis §4.2.1>"
        "|outcome=lost?it no longer leads, and $servers had not caught up <thesis §4.2.1>"
        "|outcome=unknown?it no longer leads; the next leader completes the change if its log has "
        "it <thesis §4.3>"
        "|outcome=notLeader?it is not the leader <thesis §4.1>"
        "|outcome=inFlight?the previous change is not complete <thesis §4.1>"
        "|outcome=handingOver?it transfers leadership to $transferee, whose log must stay complete "
        "<thesis §3.10>"
        "|outcome=tooEarly?until it commits an entry of its term $currentTerm, an earlier leader's "
        "change may still be committed <thesis §4.1, as corrected in 2015>"
        "|outcome=noneCanLead?no voter that may lead would be left, since $servers {is|are} set "
        "not to lead"
        "|outcome=noVoter?no voter would be left|nothing would change}"),
    is<CaughtUp>("find[s] that $servers {has|have} caught up",
                 "round $round took $took, less than an election timeout <thesis §4.2.1>"),

    // Messages.
    is<MessageIgnored>(
        "ignore[s] $from's $message",
        "{why=astray?{isHere?{isOwn?a server sends no message to itself|the cluster has no such "
        "server}|it is addressed to $to}"
        "|why=farTerm?no cluster ever reaches such a term"
        "|why=otherSender?it names $leaderId as its sender"
        "|why=badTerms?terms never fall along a log, and none is above its leader's <§5.3>"
        "|why=badConfiguration?it carries a configuration that no server would append <thesis §4.1>"
        "|why=badSnapshot?no leader has a snapshot without entries, without voters or from a later "
        "term <§7>"
        "|why=beyondLog?it claims to match up to index $matchIndex, beyond the leader's log"
        "|why=secondLeader?$server leads term $currentTerm itself, and a term has at most one "
        "leader <§5.2>"
        "|why=contradictsCommit?it would change entries that are committed, up to index "
        "$commitIndex <§5.4>"
        "|why=foreign?{requestTerm?$from has no vote in the configuration $configuration <thesis "
        "§4.1>|$from is not a member of this cluster}"
        "|why=electionOver?{isPreVote?$server no longer asks for pre-votes for term $requestTerm "
        "<thesis §9.6>|isBehind?$from hears from its leader and stays in term $term <thesis "
        "§4.2.3>|isOld?it answers an election of the old term $requestTerm <§5.1>|$server is "
        "{leads?leader|follower} already <§5.2>}"
        "|why=leadershipOver?{isOld?it answers a leader of the old term $term <§5.1>|$server does "
        "not lead <§5.3>}"
        "|why=beforeJoining?it answers a message from before $from was added <thesis §4.1>"
        "|why=late?{message=InstallSnapshot?$server is receiving a newer snapshot <§7>"
        "|prevLogIndex?it refuses what follows index $prevLogIndex, and $server has dealt with "
        "that <§5.3>|lastIncludedIndex?it answers an older chunk <§7>|it refuses a message of an "
        "earlier term <§5.1>}"
        "|isOld?term $term is older than the current term $currentTerm <§5.1>|$server does not "
        "follow $from}"),
    is<MessageSent>("send[s] to $to: $envelope"),
    is<MessageDelivered>("receive[s] from $from: $envelope"),
    is<MessageDuplicated>("'s $message to $to is duplicated", "the network delivers it twice"),
    is<MessageLost>("'s $message to $to is lost",
                    "{why=linkDown?the link from $from to $to is down|why=receiverDown?$to is "
                    "down|the network loses it}"),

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
};

// By the place of the kind.
std::array<Words, What::count> allWords() {
  std::array<Words, What::count> all{};
  for (const Row& row : rows) all[row.place] = row;
  return all;
}

}  // namespace

const Words& wordsFor(const What& what) {
  static const auto table = allWords();
  return table[what.place()];
}

Phrase::Fields fieldsOf(const What& what) {
  return what.visit([](const auto& kind) { return Phrase::Fields(kind); });
}

}  // namespace raft::trace
