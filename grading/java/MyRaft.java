// My Raft. Build and test it with:
//   javac -cp /usr/share/java/gson.jar -d classes MyRaft.java Raftlab.java
//   raftlab grade -- java -XX:TieredStopAtLevel=1 -cp classes:/usr/share/java/gson.jar MyRaft
// The sections and Figure 2 are those of https://raft.github.io/raft.pdf.

import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * One server. It knows name, peers, nodes and now (in milliseconds). Keep all state in its fields,
 * and none in static ones. Use no threads, no clock and no Math.random().
 */
class MyRaft extends Raftlab.Node {
  record Entry(int term, String command) {}

  String role = "follower"; // or "candidate" or "leader"
  int currentTerm = 0;
  String votedFor = null;
  List<Entry> log = new ArrayList<>();
  int commitIndex = 0; // how many entries are committed

  @Override
  public void onStart(JsonObject stored) {
    // After a crash, decode(stored, Saved.class) is your record Saved, as you gave it to store().
    // Begin here: set a timer (section 5.2):
    //   setTimer("election", uniform(electionTimeout[0], electionTimeout[1]));
  }

  @Override
  public void onTimer(String timer) {
    // A timer runs out once. Setting it again replaces it.
    // A follower or candidate begins an election:
    //   send(peer, Map.of("type", "RequestVote", "term", currentTerm));
    // A leader sends heartbeats, every heartbeatInterval (section 5.2).
  }

  @Override
  public void onMessage(String sender, JsonObject message) {
    // `message` is what `sender` gave to send(). Look at its term first (section 5.1):
    //   int term = message.get("term").getAsInt();
    // Then answer the request, or count the response (Figure 2).
  }

  @Override
  public void onCommand(Raftlab.Request request) {
    // A leader appends request.command() to its log and sends it to the others (section 5.3).
    // Once a majority has the entry, call apply(index, command).
  }

  /** What the grader learns after each step. */
  @Override
  public Raftlab.State report() {
    List<Integer> terms = log.stream().map(Entry::term).toList();
    return new Raftlab.State(role, currentTerm, votedFor, terms, commitIndex);
  }

  public static void main(String[] arguments) {
    Raftlab.run(MyRaft::new, Map.of());
  }
}
