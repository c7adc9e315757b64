package io.swarm4j.agent;

import io.swarm4j.agent.internal.CopyFacts.Presence;
import io.swarm4j.agent.internal.VolumeLedger;
import io.swarm4j.agent.internal.VolumeNeeds;
import io.swarm4j.agent.internal.VolumeNeeds.Need;
import io.swarm4j.agent.internal.VolumeUser;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Reason;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.store.internal.Encoded;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one task from getting its local volumes until they hold its data and have no former writer.
 * The leader states its conditions in {@link VolumeNeeds}, and the node's ledger knows which
 * volumes must exist. A waiting task does not fail, so it uses no restart attempt.
 *
 * <p>This class is confined to the agent's loop.
 */
final class VolumeGate {
  private static final Duration POLL = Duration.ofSeconds(5);

  /** How long a listing counts as current, so that the steps of one start share it. */
  private static final Duration FRESH = Duration.ofSeconds(1);

  private final Agent agent;
  private final Loop loop;
  private final TaskRun run;
  private final Map<String, Boolean> local = new HashMap<>();
  private VolumeNeeds needs = VolumeNeeds.NONE;
  private @Nullable Runnable waiting;
  private @Nullable CompletableFuture<Void> blockedContainer;
  private @Nullable MonotonicTime listedAt;
  private Timer poll = Timer.NONE;
  private boolean checksExistence;
  private boolean containerChecks;
  private boolean asking;

  /** Whether the latest question to the runtime is open or has failed. */
  private boolean unanswered;

  /** Whether a question has stayed unanswered until a poll. */
  private boolean overdue;

  private boolean reported;

  VolumeGate(Agent agent, Loop loop, TaskRun run) {
    this.agent = agent;
    this.loop = loop;
    this.run = run;
  }

  /** Takes over the conditions of a new assignment. */
  void update(Payload encoded) {
    needs = Encoded.read(VolumeNeeds.class, encoded);
    if (waiting != null && reported) {
      run.report(run.status()); // The leader clears the reason when it orders the task to run.
    }
    check();
  }

  boolean isRequired() {
    return needs.required();
  }

  /** Runs {@code prepare} once the container may create its volumes. */
  void beforePreparation(Container container, Runnable prepare) {
    containerChecks =
        container instanceof VolumeUser user
            && user.createVolumesAfter(() -> {
              CompletableFuture<Void> open = new CompletableFuture<>();
              loop.execute(() -> {
                blockedContainer = open;
                await(true, () -> open.complete(null));
              });
              return open;
            });
    await(true, prepare);
  }

  /** Runs {@code start} once the prepared task may start. */
  void beforeStart(Runnable start) {
    await(!containerChecks, start);
  }

  /** Enters the volumes of a task that has started in the ledger. */
  void started() {
    needs.volumes().forEach(need -> ledger().started(key(need), slot(), run.id(), need.writes()));
    agent.volumes().started(needs.volumes().stream().map(this::key).toList());
  }

  private void await(boolean withExistence, Runnable next) {
    checksExistence = withExistence;
    waiting = next;
    check();
  }

  /** Continues the waiting step if nothing keeps it, or cancels it if the task is being stopped. */
  void check() {
    Runnable next = waiting;
    poll.cancel();
    if (next == null || !run.isLive() || run.isStopping()) {
      if (blockedContainer != null) {
        blockedContainer.cancel(false);
      }
      return;
    }
    if (!needs.volumes().stream().allMatch(need -> isGranted(need) && hasNoFormerWriter(need))
        || (checksExistence && !needs.volumes().stream().allMatch(this::exists))) {
      poll =
          loop.schedule(
              POLL,
              () -> {
                overdue = unanswered;
                local.clear();
                check();
              });
      return;
    }
    waiting = null;
    if (reported) {
      reported = false;
      run.report(run.status().because(null, ""));
    }
    run.attempt(next);
  }

  /**
   * Checks that the leader has no objection, or that the objection does not apply to this volume.
   */
  private boolean isGranted(Need need) {
    VolumeNeeds.Hold hold = need.hold();
    if (hold == null) {
      return true;
    }
    if (run.container() instanceof VolumeUser user && !local.containsKey(need.name())) {
      ask(() ->
          user.isLocal(need.name(), hold.homes())
              .thenApplyAsync(
                  answer -> {
                    local.put(need.name(), answer);
                    return true;
                  },
                  loop));
      return overdue && waitFor(need, hold.message());
    }
    return !local.getOrDefault(need.name(), hold.seen()) || waitFor(need, hold.message());
  }

  private boolean hasNoFormerWriter(Need need) {
    for (TaskId id : need.formerWriters()) {
      TaskRun writer = agent.run(id);
      if (writer != null && writer.isLive() && writer.container() instanceof VolumeUser) {
        if (report(
            new Reason.AwaitingPredecessor(id),
            "waiting for a stopping task that writes to volume " + need.name())) {
          writer.over().thenRunAsync(this::check, loop);
        }
        return false;
      }
    }
    return true;
  }

  /** Checks that a volume still has its data, or that the task may start without the data. */
  private boolean exists(Need need) {
    Volumes.Held volume = key(need);
    if (!ledger().expects(volume)) {
      return true;
    }
    if (listedAt == null || listedAt.plus(FRESH).isBefore(MonotonicTime.now(loop))) {
      boolean silent = overdue && (asking || listedAt == null);
      if (silent && !needs.required() && !ledger().isRequired(volume)) {
        return true;
      }
      ask(() ->
          agent
              .volumes()
              .list()
              .thenApply(answered -> {
                listedAt = answered ? MonotonicTime.now(loop) : null;
                return answered;
              }));
      return silent
          && waitFor(
              need,
              "volume "
                  + need.name()
                  + " cannot be checked, because the node cannot list its volumes; repair the node's engine");
    }
    boolean missing = !agent.volumes().holds(volume);
    if (needs.required() && (missing || ledger().isReplacedFor(volume, slot()))) {
      return waitFor(
          need,
          VolumeNeeds.describe(
              missing ? Presence.MISSING : Presence.REPLACED,
              run.assignment().task().scope(),
              need.name(),
              agent.runtime().describe().hostname()));
    } else if (missing) {
      // Another service must not mistake the empty volume for its data, even after a power failure.
      CompletableFuture<Boolean> recorded = ledger().replace(volume);
      if (ledger().isRequired(volume) && !recorded.getNow(false)) {
        ask(() -> recorded);
        return waitFor(
            need,
            "volume "
                + need.name()
                + " is missing, and the node has yet to record that; if this lasts, check its data directory");
      }
    }
    return true;
  }

  /**
   * Asks the runtime, and checks again if it answers. After a failure, the next poll asks again.
   */
  private void ask(Supplier<CompletionStage<Boolean>> question) {
    if (!asking) {
      asking = true;
      unanswered = true;
      question
          .get()
          .whenCompleteAsync(
              (answered, failure) -> {
                asking = false;
                if (failure == null && answered) {
                  unanswered = false;
                  overdue = false;
                  check();
                }
              },
              loop);
    }
  }

  /** Reports that the task waits for a volume, and returns false. */
  private boolean waitFor(Need need, String message) {
    report(new Reason.AwaitingVolume(need.name()), message);
    return false;
  }

  /** Sets the reason why the task waits, and returns whether the reason is new. */
  private boolean report(Reason reason, String message) {
    TaskStatus status = run.status().because(reason, message);
    boolean changed = !status.equals(run.status());
    reported = true;
    if (changed) {
      run.report(status);
    }
    return changed;
  }

  private VolumeLedger ledger() {
    return agent.volumes().ledger();
  }

  private Volumes.Held key(Need need) {
    return new Volumes.Held(run.assignment().scope(), need.name());
  }

  private String slot() {
    return run.assignment().service().name() + "." + run.assignment().task().slot();
  }
}
