package io.swarm4j.sim;

import static io.swarm4j.sim.SimulatedCallers.QUEUED_JOB;
import static io.swarm4j.sim.SimulatedCallers.TENANT;

import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.orchestrator.internal.ServiceWrites;
import io.swarm4j.sim.SimulatedCallers.Action;
import io.swarm4j.time.Chance;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A simulator scenario in which a tenant's queue meets the troubles of ordinary operation. Nodes
 * close or are drained, deadlines pass, specs are mistyped and corrected, and quotas fill up.
 * Nothing crashes, so no finished work may be repeated.
 */
final class QueueRepairsStory extends Story {
  private static final List<String> WORKERS = List.of("w1", "w2");
  private static final int EPISODES = 5;

  /** The time in which the swarm works off the backlog of one episode. */
  private static final Duration TO_RECOVER = Duration.ofMinutes(3);

  private final ClientPrograms.Script clients;

  private QueueRepairsStory(Plan plan, Chance chance) {
    super(plan, chance);
    this.clients = new ClientPrograms.Script(plan, false);
  }

  static Scenario scenario() {
    SimulatedImage stubborn = SimulatedImage.exits(Duration.ofSeconds(4), 0).withIgnoresStop(true);
    return new Scenario(
        "queue-repairs",
        "a tenant's enqueued requests under closes, deadlines, corrected specs and full quotas",
        swarm -> swarm.workers(WORKERS.size()).image(QUEUED_JOB, stubborn),
        (plan, chance) -> new QueueRepairsStory(plan, chance).write());
  }

  private void write() {
    createJob();
    clients.begin(at);
    for (int i = 0; i < EPISODES; i++) {
      at = at.plusSeconds(5);
      switch (chance.nextInt(7)) {
        case 0 -> closeNode();
        case 1 -> drainNodes();
        case 2 -> between(Action.SHORTEN_DEADLINE, this::backlog);
        case 3 -> between(Action.MISTYPE_CONSTRAINT, this::backlog);
        case 4 -> between(Action.MISTYPE_CONSTRAINT, () -> act(Action.FILL_QUEUE));
        case 5 -> blockKey();
        default -> callBehindBacklog();
      }
      at = at.plus(TO_RECOVER);
      act(Action.INSPECT_QUEUE);
    }
    clients.finish(at.plusSeconds(5));
  }

  private void createJob() {
    ScopeQuota quota =
        ScopeQuota.NONE
            .with(ScopeQuota.Resource.TASKS, 2 + chance.nextInt(4))
            .with(ScopeQuota.Resource.STORED_BYTES, 60_000);
    ServiceSpec job =
        ServiceSpec.of(QUEUED_JOB, QUEUED_JOB)
            .withMode(new ServiceMode.ReplicatedJob(1, 1))
            .withConstraint(SimulatedCallers.CONSTRAINT)
            .withRestart(RestartPolicy.builder().maxAttempts(1).delay(Duration.ZERO).build())
            .withJob(
                JobPolicy.builder()
                    .onRequest(true)
                    .required(Set.of("id"))
                    .parameters(Map.of(SimulatedCallers.NOTE, ""))
                    .concurrentRuns(3)
                    .keepRuns(1)
                    .deadline(SimulatedCallers.DEADLINE)
                    .build());
    ServiceSpec spec =
        chance.withProbability(0.5)
            ? job
            : job.withDisconnect(new DisconnectPolicy.Fence(Duration.ZERO));
    String what = "create the tenant and its job";
    plan.at(
        at,
        what,
        c ->
            Users.request(
                c,
                what,
                tx -> {
                  tx.put(new Scope(c.ids().scope(), Meta.NEW, TENANT, quota, tx.revision(), null));
                  ServiceWrites.create(tx.in(TENANT), c.ids().service(), spec);
                }));
  }

  private void act(Action action) {
    at = at.plusMillis(200 + chance.nextInt(200));
    clients.act(at, any(ClientPrograms.MANAGERS), action);
  }

  private void backlog() {
    for (int i = 0; i < 12; i++) {
      act(i < 8 ? Action.ENQUEUE : any(CallsStory.OF_QUEUES));
    }
  }

  /** Changes the job for the worse while requests arrive, and then corrects it. */
  private void between(Action mistake, Runnable requests) {
    act(mistake);
    requests.run();
    at = at.plusSeconds(10 + chance.nextInt(50));
    act(Action.INSPECT_PROBLEMS);
    act(Action.CORRECT_JOB);
  }

  private void closeNode() {
    backlog();
    Duration from = at.plusMillis(chance.nextInt(8_000));
    at = from.plusSeconds(20 + chance.nextInt(20));
    plan.during(from, at, InjectedFault.shutdown(any(WORKERS)));
  }

  /** Lets requests wait for a node for most of their deadline. */
  private void drainNodes() {
    WORKERS.forEach(node -> Scenarios.availability(plan, at, node, Availability.DRAIN));
    Duration end = at.plus(SimulatedCallers.DEADLINE).minusMillis(chance.nextInt(2_000));
    backlog();
    WORKERS.forEach(node -> Scenarios.availability(plan, end, node, Availability.ACTIVE));
    at = end;
  }

  private void blockKey() {
    act(Action.ENQUEUE_WITH_NOTE);
    between(Action.DROP_NOTE, () -> act(Action.ENQUEUE_KEY_OF_NOTE));
  }

  private void callBehindBacklog() {
    backlog();
    act(Action.CALL_QUEUED_JOB);
  }
}
