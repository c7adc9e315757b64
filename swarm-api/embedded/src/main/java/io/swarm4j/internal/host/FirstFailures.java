package io.swarm4j.internal.host;

import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.TaskErrors;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the first failed task for each cause and each version of a service's spec. It receives the
 * changes of the services that a caller awaits, and those of all services in a swarm with {@code
 * docker()}. When many services fail together, only the first few are logged.
 *
 * <p>The state is confined to the watch loop.
 */
public final class FirstFailures {
  private static final Logger LOG = LoggerFactory.getLogger(FirstFailures.class);
  private static final int LINES_PER_PERIOD = 10;
  private static final Duration PERIOD = Duration.ofMinutes(1);
  private static final int REMEMBERED_CAUSES = 16;
  private static final Pattern IDS = Pattern.compile("[0-9a-z]{25,}|[0-9a-f]{12,}");

  private final Watches watches;
  private final Supplier<View> views;

  /** The causes of each service that have been logged most recently, oldest first. */
  private final Map<ServiceId, SequencedSet<Cause>> logged = new HashMap<>();

  /** The error of a task without the ids of tasks and containers, which differ in each attempt. */
  private record Cause(long specVersion, String error) {}

  private @Nullable MonotonicTime periodEnd;
  private int failuresInPeriod;

  /** Creates the log of a swarm, from the watches and the views of all its scopes. */
  public FirstFailures(Watches watches, Supplier<View> views) {
    this.watches = watches;
    this.views = views;
  }

  /** Logs the failures of all services from now on, until the result is closed. */
  public AutoCloseable followAll() {
    return watches.watch(
        views.get().revision(),
        FirstFailures::isFailure,
        new ChangeFeed.Listener() {
          @Override
          public void changed(Commit commit, List<Change> changes) {
            note(commit.after(), changes);
          }

          @Override
          public void lost(long revision) {
            if (!watches.isClosed()) {
              var _ = followAll(); // The new watch ends with the watch loop.
            }
          }
        });
  }

  private static boolean isFailure(Change change) {
    return change.after() instanceof Task task
        && TaskEnds.isOwnFailure(task)
        && !(change.before() instanceof Task before && before.state().isTerminal());
  }

  public void note(View view, List<Change> changes) {
    for (Change change : changes) {
      if (isFailure(change)) {
        note(view, (Task) change.latest());
      }
    }
  }

  private void note(View view, Task task) {
    Service service = view.service(task.serviceId());
    ServiceSpec spec = service == null ? null : service.specAt(task.specVersion());
    if (spec == null) {
      return;
    }
    TaskStatus shown = TaskErrors.forExplanation(view, task);
    String error = shown.err().isEmpty() ? shown.message() : shown.err();
    Cause cause = new Cause(task.specVersion(), IDS.matcher(error).replaceAll(""));
    SequencedSet<Cause> known =
        logged.computeIfAbsent(task.serviceId(), _ -> new LinkedHashSet<>());
    if (known.contains(cause) || !hasRoom()) {
      return;
    }
    known.add(cause);
    if (known.size() > REMEMBERED_CAUSES) {
      known.removeFirst();
    }
    LOG.warn(
        "task={} with image={} has failed: {} (further failures with this cause are not logged)",
        view.nameOf(task),
        spec.task().container().image(),
        error);
  }

  /** Counts a failure, and checks whether the current period may have another line. */
  private boolean hasRoom() {
    MonotonicTime now = MonotonicTime.now(watches.loop());
    if (periodEnd == null || now.isAfter(periodEnd)) {
      periodEnd = now.plus(PERIOD);
      failuresInPeriod = 0;
      View view = views.get();
      logged.keySet().removeIf(id -> view.service(id) == null);
    }
    if (++failuresInPeriod == LINES_PER_PERIOD + 1) {
      LOG.warn(
          "the tasks of further services have failed; call services().explain for the reasons");
    }
    return failuresInPeriod <= LINES_PER_PERIOD;
  }
}
