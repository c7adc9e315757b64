package io.swarm4j.agent.internal;

import io.swarm4j.agent.NameResolver;
import io.swarm4j.agent.internal.protocol.Assignment;
import io.swarm4j.agent.internal.protocol.Managers;
import io.swarm4j.agent.internal.protocol.ToManager;
import io.swarm4j.agent.internal.protocol.ToNode;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskBuilder;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.testing.ScriptedRuntime;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A scripted manager with one real {@link Agent}, under virtual time. It records the agent's
 * messages, and sends the messages that the test specifies.
 */
final class FakeManager implements Managers {
  final VirtualTime time = new VirtualTime(1);
  final NodeId node = new NodeId(7, 7);
  final ScriptedRuntime runtime;
  final List<Instant> attempts = new ArrayList<>();
  final List<ToManager> heard = new ArrayList<>();
  final Map<TaskId, TaskStatus> reported = new LinkedHashMap<>();
  @Nullable NodeDescription described;
  Agent agent;
  boolean reachable = true;

  /** Whether connections count as having completed a handshake over a network. */
  boolean established;

  int busyRetries;

  boolean hasOtherManagers;

  /** How often the agent has asked the other managers for the leader. */
  int searches;

  /** Closes the most recent connection. */
  Runnable hangUp = () -> {};

  /** Whether the agent's status reports are dropped. */
  boolean losesReports;

  /** Whether this manager automatically opens sessions and acknowledges heartbeats and reports. */
  boolean answers = true;

  /** The term in which this manager is the leader. */
  long term = 1;

  /** The swarm's failover time, or null if it has none. */
  @Nullable Duration failover;

  @Nullable Duration unconfirmed = Duration.ZERO;

  /** The period over which nodes should spread their reconnection. */
  @Nullable Duration spread;

  final Loop loop = time.newLoop("agent");
  private @Nullable Consumer<ToNode> out;
  private long session;
  private long sequence;
  private long tasks;

  FakeManager() {
    runtime = new ScriptedRuntime(loop, "w1");
    agent = newAgent();
  }

  private Agent newAgent() {
    return new Agent(node, "10.0.0.1", runtime, loop, Chance.seeded(1), this, NameResolver.NONE);
  }

  FakeManager start() {
    agent.start();
    time.settle();
    return this;
  }

  /** Replaces the agent by a new one, without letting the old agent notify the manager. */
  void restartAgent() {
    agent.disconnect();
    reachable = false;
    time.settle();
    agent.close();
    time.settle();
    reachable = true;
    agent = newAgent();
    agent.start();
    time.settle();
  }

  @Override
  public Link connect(Consumer<ToNode> receiver, Runnable closed) {
    attempts.add(time.now());
    if (!reachable) {
      throw new UnavailableException("no manager in reach");
    }
    out = receiver;
    hangUp = closed;
    return new ReplicatedLink() {
      @Override
      public boolean hasOtherManagers() {
        return hasOtherManagers;
      }

      @Override
      public void seekOtherLeader() {
        searches++;
      }

      @Override
      public boolean isEstablished() {
        return established;
      }

      @Override
      public void retryBusyLeader() {
        busyRetries++;
      }

      @Override
      public void send(ToManager message) {
        heard.add(message);
        if (answers) {
          answer(message);
        }
      }

      @Override
      public void close() {}
    };
  }

  private void answer(ToManager message) {
    if (message instanceof ToManager.Register) {
      sequence = 0;
      say(new ToNode.Registered(++session, Duration.ofSeconds(5), term, failover, unconfirmed));
    } else if (message instanceof ToManager.Unfit unfit) {
      say(new ToNode.Refused(unfit.why(), unfit.closing()));
    } else if (message instanceof ToManager.Heartbeat beat) {
      say(
          new ToNode.HeartbeatHeard(
              session,
              Duration.ofSeconds(5),
              sequence,
              failover,
              unconfirmed,
              beat.sent(),
              spread,
              null,
              List.of(),
              false,
              List.of(),
              List.of(),
              List.of()));
    } else if (message instanceof ToManager.Report report && !losesReports) {
      described = report.description() == null ? described : report.description();
      report.tasks().forEach(task -> reported.put(task.task(), task.status()));
      say(new ToNode.ReportHeard(session, report.sequence()));
    }
  }

  private void say(ToNode message) {
    if (out != null) {
      out.accept(message);
    }
  }

  /** Sends a message to the agent, and runs all work that results from it. */
  void tell(ToNode message) {
    say(message);
    time.settle();
  }

  void assign(boolean complete, Assignment... assignments) {
    tell(
        new ToNode.Assignments(
            session, sequence++, complete, Arrays.asList(assignments), List.of(), null));
  }

  void remove(TaskId task) {
    tell(new ToNode.Assignments(session, sequence++, false, List.of(), List.of(task), null));
  }

  /** Simulates the loss of one assignment message by skipping its sequence number. */
  void skipOne() {
    sequence++;
  }

  Assignment newTask() {
    return newTask(ServiceSpec.of("web", "nginx"));
  }

  Assignment newTask(ServiceSpec spec) {
    Task task =
        TaskBuilder.builder()
            .id(new TaskId(1, ++tasks))
            .serviceId(new ServiceId(1, 1))
            .specVersion(1)
            .slot(new SlotKey.Numbered((int) tasks))
            .nodeId(node)
            .desiredState(TaskState.RUNNING)
            .status(TaskStatus.of(TaskState.ASSIGNED, time.now(), ""))
            .build();
    return new Assignment(task, spec, "web." + tasks, List.of(), List.of(), null, false, null);
  }

  /** Returns a copy of the assignment with the given desired state and the last reported status. */
  Assignment desire(Assignment assignment, TaskState desired) {
    Task task = assignment.task().withDesiredState(desired);
    TaskStatus status = reported.get(task.id());
    return new Assignment(
        status == null ? task : task.withStatus(status),
        assignment.service(),
        assignment.name(),
        assignment.files(),
        List.of(),
        null,
        false,
        null);
  }

  TaskState state(Assignment assignment) {
    return status(assignment).state();
  }

  TaskStatus status(Assignment assignment) {
    return reported.get(assignment.task().id());
  }

  int registrations() {
    return (int) heard.stream().filter(ToManager.Register.class::isInstance).count();
  }

  void passSeconds(long seconds) {
    time.advance(Duration.ofSeconds(seconds));
  }
}
