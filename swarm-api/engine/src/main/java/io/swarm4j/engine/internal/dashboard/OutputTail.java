package io.swarm4j.engine.internal.dashboard;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.stream.LogEntry;
import io.swarm4j.stream.LogGap;
import io.swarm4j.stream.LogReceiver;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;

/**
 * Keeps the latest lines of a task's output for one page, and counts the lines that it has dropped.
 * An <em>entry</em> is a line or a gap. This class is thread-safe.
 */
final class OutputTail implements LogReceiver {
  private static final int MAX_ENTRIES = 1000;
  private static final int MAX_CHARS = 1 << 20;

  private final ArrayDeque<ObjectNode> kept = new ArrayDeque<>();
  private long entries;
  private long lines;
  private long chars;
  private boolean ended;

  @Override
  public synchronized void entry(LogEntry entry) {
    String stream = entry.stream().name().toLowerCase(Locale.ROOT);
    add(Json.object().put("stream", stream).put("at", Json.time(entry.at())), entry.text());
    lines++;
  }

  @Override
  public synchronized void gap(LogGap gap) {
    add(Json.object().put("stream", "gap"), gap.text());
  }

  @Override
  public synchronized void end(List<LogGap> gaps) {
    ended = true;
  }

  private void add(ObjectNode json, String text) {
    kept.addLast(json.put("text", text).put("linesBefore", lines));
    entries++;
    chars += text.length();
    while (kept.size() > MAX_ENTRIES || (chars > MAX_CHARS && kept.size() > 1)) {
      chars -= kept.removeFirst().get("text").asText().length();
    }
  }

  /**
   * Returns the kept entries that follow the first {@code seen} entries of the output. The result
   * also says how many entries are kept, so that the page can drop the same entries.
   */
  synchronized ObjectNode after(long seen) {
    ObjectNode json =
        Json.object().put("seen", entries).put("kept", kept.size()).put("ended", ended);
    long known = Math.max(0, seen - (entries - kept.size()));
    return json.set("entries", Json.array().addAll(kept.stream().skip(known).toList()));
  }
}
