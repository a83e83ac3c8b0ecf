// Connects a Raft in Java to `raftlab grade`. Derive a class from Raftlab.Node, and call run().
// Times are milliseconds of virtual time. The manual is docs/grading.md in Raftlab.

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Supplier;

public final class Raftlab {
  private static final Gson GSON =
      new GsonBuilder().serializeNulls().disableHtmlEscaping().create();

  private Raftlab() {}

  /**
   * Two requests may have the same command. Only a retry has the same id. The client is null
   * without the option "clients".
   */
  public record Request(long id, String client, String command) {}

  /**
   * What the grader learns after each step. The log has the terms of the entries after the
   * snapshot, without a dummy. `committed` counts entries, with those of the snapshot.
   */
  public record State(String role, int term, String votedFor, List<Integer> log, int committed,
      int snapshotIndex, int snapshotTerm) {
    public State(String role, int term, String votedFor, List<Integer> log, int committed) {
      this(role, term, votedFor, log, committed, 0, 0);
    }
  }

  /** One server. Each start, also the one after a crash, makes a new object. */
  public abstract static class Node {
    // These are set after the constructor, and before onStart().
    public String name; // "n1"
    public List<String> nodes; // all servers
    public List<String> peers; // the other servers
    public double now; // stands still while a hook runs
    public double[] electionTimeout; // a suggestion: the shortest and the longest
    public double heartbeatInterval; // a suggestion
    public String directory; // for files that survive a crash
    public Random random; // seeded by the grader, unlike Math.random()

    private final StringBuilder lines = new StringBuilder();
    private final Map<String, Double> timers = new TreeMap<>();

    /** The server starts. `stored` has all that it gave to store() before a crash. */
    public abstract void onStart(JsonObject stored);

    public abstract void onTimer(String timer);

    public abstract void onMessage(String sender, JsonObject message);

    /** A client offers a command. A server that does not lead may ignore it. */
    public abstract void onCommand(Request request);

    /** Only with the option "clients": a client reads a key. Answer with replyToRead(). */
    public void onRead(long id, String key) {}

    public abstract State report();

    /** Sends a copy of a record, a map or another object with fields. It may get lost. */
    public final void send(String to, Object message) {
      write("send", "to", to, "body", asObject("send", message));
    }

    /** Calls onTimer(timer) once, after that time. Replaces the timer of that name. */
    public final void setTimer(String timer, double afterMs) {
      timers.put(timer, now + afterMs);
    }

    public final void cancelTimer(String timer) {
      timers.remove(timer);
    }

    /** Returns a random number between the two. */
    public final double uniform(double least, double most) {
      return least + random.nextDouble() * (most - least);
    }

    /** Keeps the fields or keys for onStart(), all or none. Other keys stay as they are. */
    public final void store(Object values) {
      write("store", "set", asObject("store", values));
    }

    /** Turns a message or the stored values into a record. A missing field is 0 or null. */
    public final <T> T decode(JsonElement json, Class<T> type) {
      return GSON.fromJson(json, type);
    }

    /** Applies the committed command at that index of the log. */
    public final void apply(int index, String command) {
      write("applied", "index", index, "command", command);
    }

    /** Promises that the command of this request is committed. */
    public final void reply(long id) {
      write("reply", "id", id);
    }

    /** The value null means that there is no such key. */
    public final void replyToRead(long id, String value) {
      write("reply", "id", id, "value", value);
    }

    /** Only with the option "snapshots": the state machine has this state, up to that index. */
    public final void restored(int index, Map<String, String> state) {
      write("restored", "index", index, "state", new TreeMap<>(state));
    }

    private void write(String type, Object... keysAndValues) {
      Map<Object, Object> line = new LinkedHashMap<>(Map.of("type", type));
      for (int i = 0; i < keysAndValues.length; i += 2) {
        line.put(keysAndValues[i], keysAndValues[i + 1]);
      }
      lines.append(GSON.toJson(line)).append('\n');
    }

    private void begin(JsonObject init, Map<String, ?> options) {
      name = init.get("node").getAsString();
      nodes = List.of(decode(init.get("nodes"), String[].class));
      peers = nodes.stream().filter(each -> !each.equals(name)).toList();
      electionTimeout = decode(init.get("election"), double[].class);
      heartbeatInterval = init.get("heartbeat").getAsDouble();
      directory = init.get("directory").getAsString();
      random = new Random(init.get("seed").getAsLong());
      Map<String, Object> ready = new TreeMap<>(Map.of("type", "ready", "reusable", true));
      ready.putAll(options);
      lines.append(GSON.toJson(ready)).append('\n');
    }

    /** Handles one line of the grader, and returns all lines of the answer. */
    private String step(JsonObject line) {
      now = line.get("now").getAsDouble();
      // A timer that is set in this step waits for the next, so every step ends.
      List<Map.Entry<String, Double>> due = new TreeMap<>(timers).entrySet().stream()
          .filter(each -> each.getValue() <= now).sorted(Map.Entry.comparingByValue()).toList();
      switch (line.get("type").getAsString()) {
        case "init" -> onStart(line.getAsJsonObject("stored"));
        case "message" -> onMessage(line.get("from").getAsString(), line.getAsJsonObject("body"));
        case "command" -> onCommand(decode(line, Request.class));
        case "read" -> onRead(line.get("id").getAsLong(), line.get("key").getAsString());
        default -> { }
      }
      for (Map.Entry<String, Double> each : due) {
        if (timers.remove(each.getKey(), each.getValue())) onTimer(each.getKey());
      }
      JsonObject state = asObject("report", report());
      if (state.get("snapshotIndex").getAsInt() == 0) {
        state.remove("snapshotIndex");
        state.remove("snapshotTerm");
      }
      // Without a `wake`, an idle server is woken every 10 ms.
      double wake = timers.values().stream().reduce(now + 86_400_000, Math::min);
      write("done", "wake", wake, "state", state);
      String answer = lines.toString();
      lines.setLength(0);
      return answer;
    }
  }

  /**
   * Serves the grader until it closes the input. The options are keys of the line `ready`, such as
   * Map.of("messages", "paper").
   */
  public static void run(Supplier<Node> newNode, Map<String, ?> options) {
    // Later releases of Java have a console even on a pipe.
    if (Runtime.version().feature() < 22 && System.console() != null) {
      System.err.println("The grader starts this program: raftlab grade -- java ...");
      System.exit(1);
    }
    // Only the protocol keeps the real standard output, so System.out cannot disturb it.
    PrintStream grader = System.out;
    System.setOut(System.err);
    grader.println(); // ends a line that the program began before run()
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    Node node = null;
    try {
      for (String text; (text = input.readLine()) != null; ) {
        JsonObject line = GSON.fromJson(text, JsonObject.class);
        if (line.get("type").getAsString().equals("init")) {
          node = newNode.get();
          node.begin(line, options);
        }
        grader.writeBytes(node.step(line).getBytes(StandardCharsets.UTF_8));
        grader.flush();
      }
    } catch (Exception | Error error) {
      // The grader shows only the last lines of standard error, and a whole trace may be longer.
      System.err.println(error);
      Arrays.stream(error.getStackTrace())
          .filter(frame -> !frame.getClassName().matches("(java|jdk|com\\.google)\\..*|Raftlab.*"))
          .limit(10).forEach(frame -> System.err.println("  at " + frame));
      System.exit(1);
    }
  }

  /** Sorts the keys, since the order of Map.of() differs from one process to the next. */
  private static JsonObject asObject(String method, Object value) {
    JsonElement json = GSON.toJsonTree(value);
    if (!json.isJsonObject()) {
      throw new IllegalArgumentException(
          method + "(): found " + json + ", expected a record or map");
    }
    return sorted(json).getAsJsonObject();
  }

  private static JsonElement sorted(JsonElement json) {
    if (json.isJsonArray()) json.getAsJsonArray().asList().replaceAll(Raftlab::sorted);
    if (!json.isJsonObject()) return json;
    JsonObject out = new JsonObject();
    new TreeMap<>(json.getAsJsonObject().asMap())
        .forEach((key, each) -> out.add(key, sorted(each)));
    return out;
  }
}
