package io.swarm4j.junit;

import io.swarm4j.Services;
import io.swarm4j.Swarm;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.TaskId;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.store.View;
import io.swarm4j.stream.LogEntry;
import io.swarm4j.stream.LogGap;
import io.swarm4j.stream.LogQuery;
import io.swarm4j.stream.LogReceiver;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Collects the last output lines of each task of a swarm for the failure report. This class is
 * thread-safe.
 */
final class TaskLogs implements AutoCloseable {
  private static final int KEPT_LINES = 2000;
  private static final Duration READ_LIMIT = Duration.ofSeconds(10);

  private final Swarm swarm;
  private final Tails followed = new Tails();
  private final Set<ServiceId> services = ConcurrentHashMap.newKeySet();
  private final Closeables streams = new Closeables();

  TaskLogs(Swarm swarm) {
    this.swarm = swarm;
  }

  /**
   * Starts copying the output of all tasks as it is written, because the logs of a node are lost
   * when a fault powers it off.
   */
  void follow() {
    streams.own(swarm.watchEvents((_, after) -> followNew(after)));
    followNew(swarm.knownView());
  }

  private void followNew(View view) {
    for (Service service : view.services()) {
      if (services.add(service.id())) {
        try {
          streams.own(servicesOf(service).logs(service.id().toString(), LogQuery.FOLLOW, followed));
        } catch (SwarmException gone) {
          // The service has already been removed or the swarm is closed, so there is no output to
          // keep.
        }
      }
    }
  }

  private Services servicesOf(Service service) {
    return (service.scope().isEmpty() ? swarm : swarm.scopes().open(service.scope())).services();
  }

  /**
   * Returns the last lines of each task that has written output. The tasks are sorted by name, and
   * tasks with the same name are sorted oldest first.
   */
  List<List<LogEntry>> read() {
    Tails present = new Tails();
    List<CompletableFuture<@Nullable Void>> ends = new ArrayList<>();
    try (Closeables reads = new Closeables()) {
      for (Service service : swarm.knownView().services()) {
        CompletableFuture<@Nullable Void> end = new CompletableFuture<>();
        LogQuery query = LogQuery.ALL.withTail(KEPT_LINES);
        reads.own(servicesOf(service).logs(service.id().toString(), query, present.until(end)));
        ends.add(end);
      }
      CompletableFuture.allOf(ends.toArray(CompletableFuture[]::new))
          .get(READ_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    } catch (SwarmException | ExecutionException | TimeoutException incomplete) {
      // Ignores a failed or timed-out read, and continues with the log lines that have been
      // collected so far.
    }
    Map<TaskId, List<LogEntry>> all = followed.copy();
    all.putAll(present.copy());
    return all.values().stream()
        .sorted(
            Comparator.comparing((List<LogEntry> lines) -> lines.getFirst().origin().name())
                .thenComparing(lines -> lines.getFirst().at()))
        .toList();
  }

  @Override
  public void close() {
    streams.close();
  }

  private static final class Tails implements LogReceiver {
    private final Map<TaskId, ArrayDeque<LogEntry>> byTask = new HashMap<>();

    @Override
    public synchronized void entry(LogEntry entry) {
      ArrayDeque<LogEntry> lines =
          byTask.computeIfAbsent(entry.origin().task(), _ -> new ArrayDeque<>());
      lines.add(entry);
      if (lines.size() > KEPT_LINES) {
        lines.remove();
      }
    }

    LogReceiver until(CompletableFuture<@Nullable Void> end) {
      return new LogReceiver() {
        @Override
        public void entry(LogEntry entry) {
          Tails.this.entry(entry);
        }

        @Override
        public void end(List<LogGap> gaps) {
          end.complete(null);
        }
      };
    }

    synchronized Map<TaskId, List<LogEntry>> copy() {
      Map<TaskId, List<LogEntry>> copy = new HashMap<>();
      byTask.forEach((task, lines) -> copy.put(task, List.copyOf(lines)));
      return copy;
    }
  }
}
