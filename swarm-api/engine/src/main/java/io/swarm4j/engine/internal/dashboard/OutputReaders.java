package io.swarm4j.engine.internal.dashboard;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.Swarm;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.stream.LogQuery;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Follows the output of tasks for the pages that show it. A page polls its reader by a random id.
 * Each reader opens the log once, so the access policy and the audit trail see one request for each
 * page. A reader is closed when its page stops polling. This class is thread-safe.
 */
final class OutputReaders implements AutoCloseable {
  private static final int MAX_READERS = 32;
  private static final Duration IDLE = Duration.ofSeconds(20);
  private static final Chance CHANCE = Chance.secure();

  private final Swarm swarm;
  private final Loop loop;

  /** The readers by id. The reader that was polled least recently comes first. */
  private final SequencedMap<String, Reader> readers = new LinkedHashMap<>();

  private boolean closed;

  private record Reader(TaskId task, OutputTail tail, AutoCloseable log, Timer expiry) {}

  /** Creates an instance whose timers run on {@code loop}, which the caller owns. */
  OutputReaders(Swarm swarm, Loop loop) {
    this.swarm = swarm;
    this.loop = loop;
  }

  /**
   * Returns the new entries of a reader, or null if the task has no reader with that id.
   *
   * @param seen the number of entries that the reader has reported so far
   */
  synchronized @Nullable ObjectNode poll(TaskId task, String id, long seen) {
    Reader reader = readers.get(id);
    if (reader == null || !reader.task().equals(task)) {
      return null;
    }
    reader.expiry().cancel();
    keep(id, task, reader.tail(), reader.log());
    return reader.tail().after(seen).put("reader", id);
  }

  /**
   * Opens a reader, and returns its id and its first entries. The reader reads all output that the
   * node still has, so that the page can say how many lines it leaves out.
   *
   * @param until the time at which the output ends, or null to follow the output
   */
  ObjectNode open(Task task, @Nullable Instant until) {
    Swarm own = task.scope().equals(swarm.scope()) ? swarm : swarm.scopes().open(task.scope());
    LogQuery query = LogQuery.builder().follow(until == null).until(until).build();
    OutputTail tail = new OutputTail();
    String id = HexFormat.of().toHexDigits(CHANCE.nextLong());
    keep(id, task.id(), tail, own.tasks().logs(task.id().toString(), query, tail));
    return tail.after(0).put("reader", id);
  }

  private synchronized void keep(String id, TaskId task, OutputTail tail, AutoCloseable log) {
    if (closed) {
      Closeables.quietly(log);
      return;
    }
    readers.putLast(id, new Reader(task, tail, log, loop.schedule(IDLE, () -> drop(id))));
    if (readers.size() > MAX_READERS) {
      drop(readers.firstEntry().getKey());
    }
  }

  private synchronized void drop(String id) {
    Reader reader = readers.remove(id);
    if (reader != null) {
      reader.expiry().cancel();
      Closeables.quietly(reader.log());
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    List.copyOf(readers.keySet()).forEach(this::drop);
  }
}
