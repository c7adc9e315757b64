package io.swarm4j.internal.services;

import io.swarm4j.Convergence;
import io.swarm4j.Convergence.Problem;
import io.swarm4j.StackConvergence;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.streams.TaskAccess;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.Printable;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.TaskErrors;
import io.swarm4j.stream.LogEntry;
import io.swarm4j.stream.LogGap;
import io.swarm4j.stream.LogQuery;
import io.swarm4j.stream.LogReceiver;
import io.swarm4j.stream.internal.LogSource;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the exception of a wait whose services have not converged. For the default scope, the
 * message says more than the outcome does. It has the last lines of each service's failed task, and
 * the paths and the program in that task's error. These details are neither stored nor logged.
 */
public final class FailedWaits {
  private static final int LINES = 20;
  private static final int LINE_LENGTH = 500;
  private static final int MAX_TASKS = 5;
  private static final Duration FETCH_LIMIT = Duration.ofSeconds(2);

  private FailedWaits() {}

  /** Returns the message for a service, without the details. */
  public static String ofService(String service, Convergence outcome) {
    return "service " + service + " has not converged: " + outcome;
  }

  /** Returns the message for a stack, without the details. */
  public static String ofStack(String stack, StackConvergence outcome, List<String> warnings) {
    Map<String, Convergence> behind = new LinkedHashMap<>(outcome.services());
    behind.values().removeIf(Convergence::isConverged);
    return "stack "
        + stack
        + " has not converged:\n"
        + new StackConvergence(behind)
        + warnings.stream().map(warning -> "\nwarning: " + warning).collect(Collectors.joining());
  }

  /** Returns the exception with the details. This method blocks for up to two seconds. */
  public static ConflictException exception(
      Host host, String message, Collection<Convergence> outcomes) {
    return new ConflictException(host.join(withDetails(host, message, outcomes)));
  }

  /** Returns a stage that fails with the {@link #exception}. */
  public static <T> CompletionStage<T> stage(
      Host host, String message, Collection<Convergence> outcomes) {
    return host.forUsers(
        withDetails(host, message, outcomes)
            .thenCompose(text -> CompletableFuture.failedFuture(new ConflictException(text))));
  }

  private static CompletionStage<String> withDetails(
      Host host, String message, Collection<Convergence> outcomes) {
    if (host.isTenant()) {
      return CompletableFuture.completedFuture(message);
    }
    View view = host.confined().known();
    List<Task> failed =
        outcomes.stream()
            .flatMap(outcome -> failedTask(view, outcome).stream())
            .distinct()
            .limit(MAX_TASKS)
            .toList();
    String text = message;
    for (Task task : failed) {
      String explained = TaskErrors.forExplanation(view, task).err();
      if (!explained.isEmpty()) {
        text = text.replace(explained, Printable.line(TaskErrors.forInspection(view, task).err()));
      }
    }
    CompletionStage<String> whole = CompletableFuture.completedFuture(text);
    for (Task task : failed) {
      if (!TaskEnds.hasNeverStarted(task)) {
        whole =
            whole.thenCombine(
                lastLines(host, task), (start, lines) -> start + quote(view, task, lines));
      }
    }
    return whole;
  }

  /** Returns the latest of the failed tasks that have caused an outcome. */
  private static Optional<Task> failedTask(View view, Convergence outcome) {
    Stream<Task> candidates =
        outcome instanceof Convergence.RolledBack rolledBack
            ? view.tasksOf(rolledBack.service().id()).stream()
            : problems(outcome).stream()
                .map(Problem::task)
                .filter(Objects::nonNull)
                .flatMap(id -> Stream.ofNullable(view.task(id)));
    return candidates
        .filter(TaskEnds::isOwnFailure)
        .max(Comparator.comparingLong(Task::generation));
  }

  private static List<Problem> problems(Convergence outcome) {
    return switch (outcome) {
      case Convergence.TimedOut timedOut -> timedOut.problems();
      case Convergence.Paused paused -> paused.problems();
      case Convergence.JobFailed job -> job.problems();
      case Convergence.Converged _, Convergence.RolledBack _, Convergence.Removed _ -> List.of();
    };
  }

  /** Fetches the end of a task's log. The result is empty if the log does not arrive in time. */
  private static CompletionStage<List<String>> lastLines(Host host, Task task) {
    CompletableFuture<List<String>> result = new CompletableFuture<>();
    host.watches().untilClosed(result);
    if (!result.isDone()) {
      List<String> lines = new ArrayList<>();
      LogReceiver receiver =
          new LogReceiver() {
            @Override
            public void entry(LogEntry entry) {
              lines.add(entry.text());
            }

            @Override
            public void end(List<LogGap> gaps) {
              result.complete(lines.subList(Math.max(0, lines.size() - LINES), lines.size()));
            }
          };
      TaskAccess access = host.taskAccess();
      Timer limit = access.after(FETCH_LIMIT, () -> result.complete(List.of()));
      AutoCloseable reading =
          access.logs(new LogSource.OfTask(task.id()), LogQuery.ALL.withTail(LINES), receiver);
      var _ =
          result.whenComplete((_, _) -> {
            limit.cancel();
            Closeables.quietly(reading);
          });
    }
    return result.exceptionally(_ -> List.of());
  }

  private static String quote(View view, Task task, List<String> lines) {
    String output = lines.isEmpty() ? "" : TaskErrors.output(view, task, String.join("\n", lines));
    if (output.isBlank()) {
      return "";
    }
    return Printable.lines(output)
        .lines()
        .map(line ->
            line.length() > LINE_LENGTH ? line.substring(0, LINE_LENGTH) + " ... (cut)" : line)
        .collect(
            Collectors.joining("\n  ", "\nthe last lines of " + view.nameOf(task) + ":\n  ", ""));
  }
}
