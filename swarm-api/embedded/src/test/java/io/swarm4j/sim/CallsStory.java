package io.swarm4j.sim;

import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.JobSchedule;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.sim.SimulatedCallers.Action;
import io.swarm4j.time.Chance;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * A simulator scenario that tests the Java API under faults. Client programs on all managers call
 * jobs, write records that are owned by other records, watch records, and cancel writes. Meanwhile,
 * responses get lost, followers lag and install snapshots, managers restart, and one clock is
 * skewed. The faults are injected in episodes that do not overlap.
 */
final class CallsStory extends Story {
  private static final List<String> MANAGERS = ClientPrograms.MANAGERS;
  private static final List<Action> ANY_TIME =
      List.of(
          Action.CALL,
          Action.RUN,
          Action.PUT_ORDER,
          Action.REMOVE_ORDER,
          Action.REPLACE_ORDER,
          Action.ADD_LINE,
          Action.CLAIM,
          Action.WATCH);
  static final List<Action> OF_QUEUES =
      List.of(
          Action.ENQUEUE,
          Action.ENQUEUE_FROM_THREADS,
          Action.ENQUEUE_FOR_LATER,
          Action.ENQUEUE_SHARED_KEY,
          Action.CANCEL_REQUEST,
          Action.POSTPONE_REQUEST,
          Action.RETRY_REQUEST,
          Action.CANCEL_ATTEMPT);
  private static final int EPISODES = 6;
  private static final Duration BETWEEN_EPISODES = Duration.ofSeconds(15);

  /**
   * The pause between the last fault and the final job calls. It is longer than the timeout of a
   * job call, so all earlier calls have ended by then.
   */
  private static final Duration TO_RECOVER = Duration.ofMinutes(6);

  private final boolean enqueues;
  private final ClientPrograms.Script clients;

  private CallsStory(Plan plan, Chance chance, boolean enqueues) {
    super(plan, chance);
    this.enqueues = enqueues;
    this.clients = new ClientPrograms.Script(plan, true);
  }

  static Scenario scenario() {
    return new Scenario(
        "calls",
        "calls, owners, hooks, watches and cancelled writes under lost answers, snapshots, restarts and a wrong clock",
        swarm ->
            swarm
                .workers(1)
                .image(SimulatedCallers.CALLED_JOB, SimulatedImage.exits(Duration.ofSeconds(1), 0)),
        (plan, chance) -> new CallsStory(plan, chance, false).write());
  }

  /**
   * Returns the variant whose programs enqueue requests for a job that often fails and stops
   * slowly.
   */
  static Scenario withQueue() {
    SimulatedImage brief = SimulatedImage.exits(Duration.ofSeconds(1), 0);
    SimulatedImage unreliable =
        SimulatedImage.exits(Duration.ofSeconds(4), 0).withStartFailure(0.3).withIgnoresStop(true);
    return new Scenario(
        "queue",
        "enqueued requests with keys, due times and retries under lost answers, lost nodes, a stop of all and a wrong clock",
        swarm ->
            swarm
                .workers(1)
                .image(SimulatedCallers.CALLED_JOB, brief)
                .image(SimulatedCallers.QUEUED_JOB, unreliable),
        (plan, chance) -> new CallsStory(plan, chance, true).write());
  }

  private void createQueuedJob() {
    ServiceSpec job = ServiceSpec.of(SimulatedCallers.QUEUED_JOB, SimulatedCallers.QUEUED_JOB);
    RestartPolicy retries =
        RestartPolicy.builder().maxAttempts(2).delay(Duration.ofMillis(100)).build();
    Duration deadline = Duration.ofSeconds(any(List.of(2, 6, 600)));
    create(
        job.withTask(job.task().withRestart(retries))
            .withMode(new ServiceMode.ReplicatedJob(1, 1))
            .withDisconnect(new DisconnectPolicy.Fence(Duration.ZERO))
            .withJob(
                JobPolicy.builder()
                    .onRequest(true)
                    .required(Set.of("id"))
                    .concurrentRuns(4)
                    .keepRuns(1)
                    .deadline(deadline)
                    .build()));
  }

  /** Cuts off the worker or powers off all managers while requests run. */
  private void loseNodes() {
    burst(at);
    Duration from = at.plusMillis(chance.nextInt(3_000));
    at = from.plusSeconds(1 + chance.nextInt(40));
    if (chance.withProbability(0.5)) {
      plan.during(from, at, InjectedFault.isolation("w1"));
    } else {
      MANAGERS.forEach(name -> plan.during(from, at, InjectedFault.powerOff(name)));
    }
  }

  private void write() {
    ServiceSpec job =
        ServiceSpec.of(SimulatedCallers.CALLED_JOB, SimulatedCallers.CALLED_JOB)
            .withMode(new ServiceMode.ReplicatedJob(1, 1));
    create(
        job.withJob(
            JobPolicy.builder()
                .onRequest(true)
                .required(Set.of("id"))
                .concurrentRuns(2)
                .keepRuns(1)
                .build()));
    if (enqueues) {
      createQueuedJob();
    }
    clients.begin(at);
    for (int i = 0; i < EPISODES; i++) {
      at = at.plus(BETWEEN_EPISODES);
      switch (chance.nextInt(enqueues ? 8 : 6)) {
        case 0, 1 -> loseAnswers();
        case 2 -> cancelWrite();
        case 3 -> wrongClock(job);
        case 6, 7 -> loseNodes();
        default -> anyFault();
      }
    }
    at = at.plus(TO_RECOVER);
    for (int i = 0; i < 8; i++) {
      act(at.plusMillis(200L * i), any(MANAGERS), Action.CALL_IN_ORDER);
    }
    clients.finish(at.plusMinutes(1));
  }

  /**
   * Adds an episode in which one manager can send requests but receives no messages, while the
   * other managers continue without it.
   */
  private void loseAnswers() {
    String deaf = any(MANAGERS);
    List<String> others = MANAGERS.stream().filter(name -> !name.equals(deaf)).toList();
    act(at, deaf, Action.PUT_ORDER);
    at = at.plusSeconds(1);
    Duration end = at.plusSeconds(chance.withProbability(0.2) ? 200 : 16 + chance.nextInt(12));
    act(at, deaf, any(enqueues ? OF_QUEUES : List.of(Action.CALL, Action.RUN)));
    // The fault starts just after the request has been sent, so that the response is lost.
    plan.during(at.plusNanos(1_000), end, InjectedFault.deafness(deaf));

    act(at.plusMillis(10), others.getFirst(), Action.REMOVE_ORDER);
    for (Action action : List.of(Action.CALL, Action.ADD_LINE, Action.WATCH)) {
      act(at.plusMillis(100 + chance.nextInt(100)), deaf, action);
    }
    for (int i = 0; i < 4; i++) {
      act(at.plusSeconds(2 + i), any(others), Action.CALL);
    }
    burst(at.plusSeconds(3));
    if (chance.withProbability(0.8)) {
      snapshot(at.plusSeconds(8), others.getFirst());
    }
    if (chance.withProbability(0.6)) {
      others.forEach(
          name -> plan.during(at.plusSeconds(10), at.plusSeconds(11), InjectedFault.kill(name)));
    }
    at = end;
  }

  /** Adds an episode in which a client cancels a write while its manager is isolated. */
  private void cancelWrite() {
    String cutOff = any(MANAGERS);
    act(at, cutOff, Action.PUT_ORDER);
    at = at.plusSeconds(1);
    Duration end = at.plusSeconds(3 + chance.nextInt(15));
    plan.during(at, end, InjectedFault.isolation(cutOff));
    act(at.plusMillis(10), cutOff, Action.CANCELLED_WRITE);
    burst(at.plusSeconds(1));
    at = end;
  }

  /**
   * Adds an episode with a scheduled job, in which one manager is down and the other two restart
   * while one of them has a skewed clock.
   */
  private void wrongClock(ServiceSpec job) {
    int down = chance.nextInt(MANAGERS.size());
    String wrong = MANAGERS.get((down + 1) % MANAGERS.size());
    String right = MANAGERS.get((down + 2) % MANAGERS.size());
    JobSchedule schedule =
        new JobSchedule(
            "*/10 * * * * *",
            "UTC",
            JobSchedule.MissedRuns.RUN_ONCE,
            JobSchedule.Concurrency.FORBID);
    create(
        job.withName(SimulatedCallers.SCHEDULED_JOB)
            .withJob(JobPolicy.builder().schedule(schedule).build()));
    at = at.plusSeconds(2);
    Duration end = at.plusSeconds(45);
    plan.during(at, end, InjectedFault.kill(MANAGERS.get(down)));
    plan.during(
        at,
        end,
        InjectedFault.clockSkew(wrong, Duration.ofSeconds(any(List.of(-3600, -20, 20, 3600)))));
    for (String name : List.of(wrong, right)) {
      plan.during(at.plusSeconds(20), at.plusSeconds(21), InjectedFault.kill(name));
    }
    burst(at.plusSeconds(30));
    // The scenario waits here, because the swarm accepts a clock that was set back only after
    // several heartbeats.
    at = end.plusSeconds(30);
    plan.at(at, "remove the schedule", c -> Users.remove(c, SimulatedCallers.SCHEDULED_JOB));
  }

  /** Adds an episode in which the clients keep working during one randomly chosen fault. */
  private void anyFault() {
    String manager = any(MANAGERS);
    Duration from = at.plusMillis(chance.nextInt(30));
    Duration end = from.plusMillis(100 + chance.nextInt(15_000));
    plan.during(
        from,
        end,
        any(
            List.of(
                InjectedFault.leaderLoss(),
                InjectedFault.leadershipLoss(),
                InjectedFault.kill(manager),
                InjectedFault.muteness(manager),
                InjectedFault.slowDisk(manager, Duration.ofMillis(300)))));
    burst(at);
    burst(at.plusMillis(chance.nextInt(3_000)));
    snapshot(chance.between(from, end), any(MANAGERS));
    at = end;
  }

  /** Schedules a claim on every manager, and eight random client actions within 40 milliseconds. */
  private void burst(Duration from) {
    MANAGERS.forEach(name -> act(from, name, Action.CLAIM));
    for (int i = 0; i < 8; i++) {
      act(from.plusMillis(chance.nextInt(40)), any(MANAGERS), any(enqueues ? OF_QUEUES : ANY_TIME));
    }
  }

  /** Requests a snapshot at the next commit, and schedules a write to cause that commit. */
  private void snapshot(Duration when, String writer) {
    plan.at(when, "the log is cut off at the next commit", SimulatedCluster::snapshotAtNextCommit);
    act(when, writer, Action.PUT_ORDER);
  }

  private void act(Duration when, String manager, Action action) {
    clients.act(when, manager, action);
  }
}
