package io.swarm4j;

import io.swarm4j.agent.ExecSpec;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.Interaction;
import io.swarm4j.model.Task;
import io.swarm4j.model.UsageReport;
import io.swarm4j.scheduler.Explanation;
import io.swarm4j.store.View;
import io.swarm4j.stream.LogQuery;
import io.swarm4j.stream.LogReceiver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The tasks of a swarm. Thread-safe.
 *
 * <p>You can name a task by id, name or unique id prefix. A name is that of a slot: {@code web.1},
 * or for a global service or job {@code agent.w1}, with the host name or id of the node. It means
 * the task that serves in that slot now, or else the slot's newest task. With the task's id at its
 * end, as in logs, a name means that very task.
 */
public interface Tasks {

  /** One task. */
  Task get(String task);

  /** All tasks. A large swarm has very many. */
  List<Task> list();

  /**
   * What a task should be, what it is, why the two differ, and what the swarm does about it; and
   * why each node can run it or not.
   */
  Explanation explain(String task);

  /**
   * Explains a task by a state that the caller has, such as {@link Swarm#knownView()}; never waits.
   */
  default Explanation explain(Task task, View state) {
    return explain(task.id().toString());
  }

  /**
   * Kills a task as if it had failed by itself. Its slot gets a new task under the restart policy.
   */
  default CompletionStage<Void> kill(String task) {
    return stop(task, Duration.ZERO);
  }

  /**
   * Sends a task its stop signal, and kills it after a grace period. Its slot gets a new task under
   * the restart policy.
   */
  CompletionStage<Void> stop(String task, Duration grace);

  /**
   * Sends a signal to a task. Java code receives the signals that it has registered for; otherwise
   * INT, QUIT and TERM ask it to stop.
   *
   * @param name name of the signal, such as {@code HUP}
   */
  CompletionStage<Void> signal(String task, String name);

  /** Reads the output of a task; see {@link Services#logs(String, LogQuery)}. */
  Logs logs(String task, LogQuery query);

  /** Like {@link #logs(String, LogQuery)}, but passes the lines to a receiver. */
  AutoCloseable logs(String task, LogQuery query, LogReceiver receiver);

  /**
   * Runs a command in a task, on whichever node it is.
   *
   * <p>Threads of the swarm read and write the streams. They do not close them, and do not
   * interrupt a read of the input that still waits at the end.
   *
   * @return completes once the command has ended and its output was written; its exit fails with
   *     {@link io.swarm4j.model.UnavailableException} if the node is unreachable, with {@link
   *     io.swarm4j.model.ConflictException} if the task does not run or its runtime refuses
   * @throws io.swarm4j.model.PermissionDeniedException if the access policy does not allow it
   */
  Interaction exec(String task, ExecSpec spec, ExecStreams streams);

  /** Runs a command without a terminal; completes with its exit code. */
  default CompletionStage<Integer> exec(String task, List<String> command, ExecStreams streams) {
    return exec(task, ExecSpec.of(command), streams).exit();
  }

  /** Runs a command, waits until it has ended, and returns its output. */
  ExecResult exec(String task, List<String> command, Duration timeout);

  /**
   * Connects to the output of a task from now on and, if its spec keeps the input open, to its
   * input. The task continues when the connection is closed.
   *
   * @param actor the user who asks, see {@link ExecSpec#actor}
   * @param stdin whether to pass on input
   */
  Interaction attach(String task, String actor, boolean stdin, ExecStreams streams);

  /** What a task uses, or has used if it has ended; see {@link Services#usage}. */
  default UsageReport usage(String task) {
    throw new UnsupportedOperationException("usage");
  }

  /** Asynchronous version of {@link #usage}. */
  default CompletionStage<UsageReport> usageAsync(String task) {
    throw new UnsupportedOperationException("usageAsync");
  }
}
