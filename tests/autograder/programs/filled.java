// A whole Raft for the Java module. tests/autograder/languages_test.py puts it in place of MyRaft.java.

import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

class MyRaft extends Raftlab.Node {
  record Entry(int term, String command) {}

  record Saved(int term, String votedFor, List<Entry> log) {}

  /** The fields of all messages. */
  record Message(String type, int term, int lastLogIndex, int lastLogTerm, boolean voteGranted,
      int prevLogIndex, int prevLogTerm, List<Entry> entries, int leaderCommit, boolean success,
      int matchIndex, int refused, int retry) {}

  String role = "follower";
  int currentTerm = 0;
  String votedFor = null;
  List<Entry> log = new ArrayList<>();
  int commitIndex = 0;
  Set<String> voters = new HashSet<>();
  Map<String, Integer> nextIndex = new HashMap<>();
  Map<String, Integer> matchIndex = new HashMap<>();
  Map<List<Integer>, Long> waiting = new HashMap<>(); // ids, by the entry's index and term

  int termAt(int index) {
    return index < 1 || index > log.size() ? 0 : log.get(index - 1).term();
  }

  void save() {
    store(new Saved(currentTerm, votedFor, log));
  }

  void resetTimer() {
    setTimer("election", uniform(electionTimeout[0], electionTimeout[1]));
  }

  void tell(String to, String type, Map<String, ?> fields) {
    Map<String, Object> message = new HashMap<>(fields);
    message.putAll(Map.of("type", type, "term", currentTerm));
    send(to, message);
  }

  @Override
  public void onStart(JsonObject stored) {
    Saved saved = decode(stored, Saved.class);
    currentTerm = saved.term();
    votedFor = saved.votedFor();
    if (saved.log() != null) log.addAll(saved.log());
    resetTimer();
  }

  @Override
  public void onTimer(String timer) {
    if (timer.equals("heartbeat")) {
      broadcast();
      return;
    }
    resetTimer();
    if (role.equals("leader")) return;
    role = "candidate";
    currentTerm++;
    votedFor = name;
    voters = new HashSet<>(Set.of(name));
    save();
    for (String peer : peers) {
      tell(peer, "RequestVote", Map.of("candidateId", name, "lastLogIndex", log.size(),
          "lastLogTerm", termAt(log.size())));
    }
  }

  void broadcast() {
    if (!role.equals("leader")) return;
    peers.forEach(this::replicate);
    setTimer("heartbeat", heartbeatInterval);
  }

  void replicate(String peer) {
    int previous = nextIndex.get(peer) - 1;
    tell(peer, "AppendEntries", Map.of("leaderId", name, "prevLogIndex", previous,
        "prevLogTerm", termAt(previous), "entries", log.subList(previous, log.size()),
        "leaderCommit", commitIndex));
  }

  @Override
  public void onMessage(String sender, JsonObject body) {
    Message message = decode(body, Message.class);
    if (message.term() > currentTerm) {
      role = "follower";
      currentTerm = message.term();
      votedFor = null;
      save();
    }
    boolean current = message.term() == currentTerm;
    switch (message.type()) {
      case "RequestVote" -> onRequestVote(sender, message, current);
      case "AppendEntries" -> onAppendEntries(sender, message, current);
      case "RequestVoteResponse" -> {
        if (current && role.equals("candidate")) onVote(sender, message);
      }
      default -> {
        if (current && role.equals("leader")) onAppended(sender, message);
      }
    }
  }

  void onRequestVote(String sender, Message request, boolean current) {
    int lead = request.lastLogTerm() - termAt(log.size());
    if (lead == 0) lead = request.lastLogIndex() - log.size();
    boolean granted = current && (votedFor == null || votedFor.equals(sender)) && lead >= 0;
    if (granted) {
      votedFor = sender;
      save();
      resetTimer();
    }
    tell(sender, "RequestVoteResponse", Map.of("voteGranted", granted));
  }

  void onVote(String sender, Message response) {
    if (response.voteGranted()) voters.add(sender);
    if (2 * voters.size() <= nodes.size()) return;
    role = "leader";
    for (String peer : peers) {
      nextIndex.put(peer, log.size() + 1);
      matchIndex.put(peer, 0);
    }
    broadcast();
  }

  void onAppendEntries(String sender, Message request, boolean current) {
    if (current) {
      role = "follower";
      resetTimer();
    }
    int index = request.prevLogIndex();
    if (!current || termAt(index) != request.prevLogTerm()) {
      tell(sender, "AppendEntriesResponse",
          Map.of("success", false, "refused", index, "retry", Math.min(index, log.size() + 1)));
      return;
    }
    for (Entry entry : request.entries()) {
      if (termAt(++index) == entry.term()) continue;
      log.subList(index - 1, log.size()).clear();
      log.add(entry);
    }
    if (!request.entries().isEmpty()) save();
    commit(Math.min(request.leaderCommit(), index));
    tell(sender, "AppendEntriesResponse", Map.of("success", true, "matchIndex", index));
  }

  void onAppended(String sender, Message response) {
    if (response.success()) {
      nextIndex.put(sender, matchIndex.merge(sender, response.matchIndex(), Math::max) + 1);
      List<Integer> copies = new ArrayList<>(matchIndex.values());
      copies.add(log.size());
      copies.sort(null);
      int index = copies.get((copies.size() - 1) / 2);
      if (termAt(index) == currentTerm) commit(index);
    } else if (response.refused() > 0 && response.refused() == nextIndex.get(sender) - 1) {
      nextIndex.put(sender, response.retry());
      replicate(sender);
    }
  }

  void commit(int index) {
    while (commitIndex < index) {
      Entry entry = log.get(commitIndex++);
      apply(commitIndex, entry.command());
      Long id = waiting.remove(List.of(commitIndex, entry.term()));
      if (id != null) reply(id);
    }
  }

  @Override
  public void onCommand(Raftlab.Request request) {
    if (!role.equals("leader")) return;
    log.add(new Entry(currentTerm, request.command()));
    waiting.put(List.of(log.size(), currentTerm), request.id());
    save();
    broadcast();
  }

  @Override
  public Raftlab.State report() {
    List<Integer> terms = log.stream().map(Entry::term).toList();
    return new Raftlab.State(role, currentTerm, votedFor, terms, commitIndex);
  }

  public static void main(String[] arguments) {
    Raftlab.run(MyRaft::new, Map.of("messages", "paper"));
  }
}
