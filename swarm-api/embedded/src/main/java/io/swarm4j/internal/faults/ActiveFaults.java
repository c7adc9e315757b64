package io.swarm4j.internal.faults;

import io.swarm4j.Faults.Active;
import io.swarm4j.Faults.Event;
import io.swarm4j.internal.calls.Waiting;
import io.swarm4j.internal.faults.LocalTasks.LocalTask;
import io.swarm4j.internal.runtime.Losses;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.TaskId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the faults that are in effect, the timeline of fault events and the warnings. {@link
 * FaultsApi} serializes all changes, and any thread may read.
 */
final class ActiveFaults {
  private static final Logger LOG = LoggerFactory.getLogger(FaultsApi.class);

  private final Waiting waiting;
  private final FaultEffectWaiter settling;
  private final FaultCoverage coverage;
  private final Losses losses;
  private final Consumer<ActiveFault> closer;
  private final Rules rules;
  private final LocalTasks tasks;
  private final NodePower power;
  private final List<ActiveFault> activeFaults = new CopyOnWriteArrayList<>();
  private final List<Event> timeline = new CopyOnWriteArrayList<>();
  private final List<String> warnings = new CopyOnWriteArrayList<>();

  ActiveFaults(
      Waiting waiting,
      FaultEffectWaiter settling,
      FaultCoverage coverage,
      Losses losses,
      Consumer<ActiveFault> closer) {
    this.waiting = waiting;
    this.settling = settling;
    this.coverage = coverage;
    this.losses = losses;
    this.closer = closer;
    this.rules = settling.rules();
    this.tasks = settling.tasks();
    this.power = settling.power();
    tasks.onEnd(task -> activeFaults.forEach(fault -> fault.noteIfMissed(task)));
  }

  /** Creates the handle of a fault, which becomes active with {@link ActiveFault#begun}. */
  ActiveFault create(
      String text,
      List<TrafficRule> added,
      Target target,
      @Nullable FaultTarget stopped,
      Runnable undo) {
    return new ActiveFault(text, added, target, stopped, undo);
  }

  List<ActiveFault> all() {
    return List.copyOf(activeFaults);
  }

  List<Event> timeline() {
    return List.copyOf(timeline);
  }

  List<String> warnings() {
    return Stream.concat(warnings.stream(), losses.known().stream().map(Losses.Loss::cause))
        .toList();
  }

  /** Ends the network and freeze faults, and forgets the others. */
  void endForClose() {
    for (ActiveFault fault : activeFaults) {
      if (fault.stopped == null && fault.target != Target.SERVICE) {
        rules.remove(fault.added);
        fault.undo.run();
        fault.warnIfWithoutEffect();
      }
    }
    activeFaults.clear();
  }

  void heal(Predicate<Active> selected) {
    List<ActiveFault> faults = new ArrayList<>(activeFaults);
    faults.removeIf(selected.negate());
    Collections.reverse(faults);
    RuntimeException first = null;
    for (ActiveFault fault : faults) {
      try {
        fault.end();
      } catch (RuntimeException failure) {
        first = first == null ? failure : first;
      }
    }
    settling.awaitNodes(_ -> true);
    if (first != null) {
      throw first;
    }
  }

  /** Records that the test itself has ended the freeze of some tasks, by killing them. */
  void release(List<LocalTask> killed) {
    for (ActiveFault fault : activeFaults) {
      if (fault.target == Target.PROCESSES) {
        killed.forEach(task -> fault.affected.remove(task.id()));
      }
    }
  }

  void restart(FaultTarget node) {
    if (!power.hasAgent(node.name())) {
      power.powerOn(node.name());
      settling.awaitNodes(node.name()::equals);
    }
  }

  void recordEvent(String text) {
    LOG.info("fault: {}", text);
    timeline.add(new Event(waiting.time().now(), text));
  }

  void warn(String warning) {
    report(warning);
    warnings.add(warning);
  }

  /** Logs a warning, and also prints it, because many test suites have no logger. */
  static void report(String warning) {
    LOG.warn("{}", warning);
    System.err.println("swarm4j: warning: " + warning);
  }

  enum Target {
    NETWORK,
    PROCESSES,
    SERVICE
  }

  final class ActiveFault implements Active {
    private final String text;
    private final List<TrafficRule> added;
    private final Target target;
    final @Nullable FaultTarget stopped;
    private final Runnable undo;
    private final int earlierLosses = losses.known().size();

    /** The tasks that this fault has frozen, or whose traffic it has concerned. */
    final Set<TaskId> affected = ConcurrentHashMap.newKeySet();

    private final Set<String> reportedGaps = ConcurrentHashMap.newKeySet();
    Predicate<LocalTask> escapesFreeze = _ -> false;
    private volatile @Nullable String missed;
    boolean includesApplication;

    /** Whether the application can meet this fault only through {@code Services.connect}. */
    boolean needsConnect;

    /**
     * Creates the handle of a fault whose rules have already been added.
     *
     * @param stopped the node to restart when the fault ends, or null if the fault did not stop a
     *     node
     */
    ActiveFault(
        String text,
        List<TrafficRule> added,
        Target target,
        @Nullable FaultTarget stopped,
        Runnable undo) {
      this.text = text;
      this.added = added;
      this.target = target;
      this.stopped = stopped;
      this.undo = undo;
    }

    ActiveFault begun() {
      activeFaults.add(this);
      recordEvent("begins: " + text);
      return this;
    }

    /**
     * Reports and records a warning if this is a network fault that has not affected any
     * connection. This is not an error, because a test may inject a fault to verify that a program
     * does not depend on a connection.
     */
    private void warnIfWithoutEffect() {
      if (target == Target.NETWORK && added.stream().noneMatch(TrafficRule::wasApplied)) {
        String warning =
            text
                + " has affected no connection; "
                + (includesApplication
                    ? "send traffic while the fault lasts, to the service or a container's"
                        + " address, because connections to a slot's uri bypass all faults"
                    : "if the test's own connections were meant, name Faults.APPLICATION as one"
                        + " side");
        warn(warning);
      }
    }

    private void warnOnce(String gap) {
      if (reportedGaps.add(gap)) {
        warn(text + " " + gap);
      }
    }

    void noteIfMissed(LocalTask task) {
      if (escapesFreeze.test(task)) {
        warnOnce(
            "has not paused a task of "
                + task.peer().slot()
                + " that started later; freeze the slot again when its new task runs");
      }
      if (target == Target.NETWORK) {
        coverage.findBypass(added, task).ifPresent(why -> missed = why);
        if (coverage.concerns(added, task)) {
          affected.add(task.id());
        }
      }
    }

    @Override
    public void close() {
      closer.accept(this);
    }

    void end() {
      tasks.live().forEach(this::noteIfMissed);
      if (!activeFaults.remove(this)) {
        return;
      }
      Losses.Loss loss =
          losses.verified().stream()
              .skip(earlierLosses)
              .filter(each -> !Collections.disjoint(each.tasks(), affected))
              .findFirst()
              .orElse(null);
      if (target == Target.NETWORK) {
        coverage.findDirectBypass(added).ifPresent(why -> missed = why);
      }
      rules.remove(added);
      undo.run();
      recordEvent("ends: " + text);
      warnIfWithoutEffect();
      if (stopped != null
          && activeFaults.stream().noneMatch(other -> stopped.equals(other.stopped))) {
        restart(stopped);
      }
      if (loss != null) {
        throw new ConflictException(text + " has ended early, because " + loss.cause());
      } else if (needsConnect && added.stream().noneMatch(TrafficRule::wasApplied)) {
        throw new ConflictException(
            text
                + " has affected no connection, because the other side has no published port; publish one, or connect through Services.connect or Faults.proxy()");
      } else if (missed != null) {
        throw new ConflictException(text + " has ended, but was incomplete: it " + missed);
      }
    }

    @Override
    public String toString() {
      return text;
    }
  }
}
