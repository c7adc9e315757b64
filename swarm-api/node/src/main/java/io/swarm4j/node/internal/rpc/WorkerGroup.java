package io.swarm4j.node.internal.rpc;

import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.rpc.NodeProtocol.Leadership;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a worker with its Raft group. A restored or recovered swarm has the certificates of the
 * original, but another group.
 *
 * <p>The worker names its group in each call, and a manager of another group refuses the call.
 * After such a refusal, the worker repeatedly asks all managers that it knows who leads their
 * group. It accepts the other group's leader once its own group has shown no leader for 30 s.
 *
 * <p>This class is thread-safe.
 */
public final class WorkerGroup {
  private static final Logger LOG = LoggerFactory.getLogger(WorkerGroup.class);

  /**
   * How long the worker waits for a leader of its own group, and how long it reports a conflict.
   */
  static final Duration PATIENCE = Duration.ofSeconds(30);

  /** The time that a manager has to answer a question. */
  public static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** The time after which a manager that has not accepted a connection counts as silent. */
  private static final Duration SILENT_AFTER = Duration.ofSeconds(3);

  /** The time without a sign of its leader after which a worker looks past a silent manager. */
  private static final Duration LEADERLESS_AFTER = Duration.ofSeconds(10);

  /** The parts of the node that this class uses. */
  public interface Node {
    /** Asks a manager who leads its group. The stage must complete within {@link #TIMEOUT}. */
    CompletionStage<Leadership> ask(HostPort manager);

    boolean hasSession();

    /** Ends the worker's session, so that it opens another. */
    void reconnect();

    /** Stores the worker's group, or removes it if it is null. The method must not block. */
    void store(@Nullable String group);
  }

  /** The latest contact with a manager of another group. */
  private record Conflict(HostPort manager, String group, MonotonicTime at) {}

  private final KnownManagers known;
  private final Loop loop;
  private final Node node;
  private volatile MonotonicTime ledAt;
  private @Nullable String own;
  private @Nullable Conflict conflict;

  /** The group that an operator has named, until its leader has accepted the worker. */
  private @Nullable String requested;

  /**
   * The group that the worker has left on request, until the new group's leader has accepted the
   * worker. A call that began before the change may still bring answers of that group.
   */
  private @Nullable String left;

  private boolean acceptsOthers;
  private boolean asking;

  /**
   * Creates the guard of a worker that is starting.
   *
   * @param stored the worker's group, or null if it is unknown
   */
  public WorkerGroup(@Nullable String stored, KnownManagers known, Loop loop, Node node) {
    this.own = stored;
    this.known = known;
    this.loop = loop;
    this.node = node;
    this.ledAt = MonotonicTime.now(loop);
  }

  /** Returns the group that must answer a call, or null if any group may answer. */
  public synchronized @Nullable String requiredFor(MethodDescriptor<?, ?> method) {
    return acceptsOthers && method == NodeProtocol.SESSION ? null : own;
  }

  /**
   * Changes to a group as soon as one of its managers names a leader. The worker searches for 30 s,
   * and keeps working for its own group meanwhile, so that a wrong id does no harm.
   */
  public synchronized void request(String group) {
    if (!group.equals(own)) {
      requested = group;
      loop.schedule(PATIENCE, this::giveUpRequest);
      beginToAsk();
    }
  }

  private synchronized void giveUpRequest() {
    if (requested != null && !requested.equals(own)) {
      LOG.warn(
          "this worker stays in its Raft group, because none of the managers {} has a leader in the group {}; check that id, and name a manager of that group with --join or SwarmNodeBuilder.managers",
          known.candidates(),
          requested);
    }
    requested = null;
  }

  private void beginToAsk() {
    if (!asking) {
      asking = true;
      loop.execute(this::askAll);
    }
  }

  /** Records a message from the leader that has accepted the worker. */
  void leaderSeen() {
    ledAt = MonotonicTime.now(loop);
  }

  /** Adopts the group of a leader that has accepted the worker's connection. */
  synchronized void acceptedBy(HostPort leader, @Nullable String group) {
    if (left != null) {
      if (left.equals(group) && !acceptsOthers) {
        return;
      }
      loop.execute(this::forgetLeftGroup); // Addresses of that group may still wait on the loop.
    }
    acceptsOthers = false;
    if (!Objects.equals(group, own)) {
      changeTo(group, List.of(leader.toString()));
    }
    if (Objects.equals(group, requested)) {
      requested = null;
    }
  }

  private synchronized void forgetLeftGroup() {
    left = null;
  }

  /** Takes over the addresses of the managers from a leader. Must be called on the loop. */
  public void managersAre(List<String> addresses) {
    synchronized (this) {
      if (left != null) {
        return;
      }
    }
    known.set(addresses);
  }

  private void changeTo(@Nullable String group, List<String> managers) {
    if (own != null && group != null) {
      LOG.warn(
          "this node leaves the Raft group {}, and follows the swarm with the same id in the group {}",
          own,
          group);
      known.keepAsFallbacks();
      // The new leader sends its addresses only in a session, and the first session may fail.
      loop.execute(() -> known.set(managers));
    }
    own = group;
    conflict = null;
    node.store(group);
  }

  /**
   * Asks the other managers for their group if a connection attempt gets no answer. A recovered
   * leader waits only for workers that have called it. Trying the addresses of lost machines one
   * after another could take longer than that leader waits for the first call.
   *
   * @param unanswered checks whether the attempt still waits for its connection
   */
  void connecting(HostPort manager, BooleanSupplier unanswered) {
    loop.schedule(
        SILENT_AFTER,
        () -> {
          if (unanswered.getAsBoolean()) {
            lookPast(manager);
          }
        });
  }

  private synchronized void lookPast(HostPort silent) {
    if (own == null || asking || ledAt.plus(LEADERLESS_AFTER).isAfter(MonotonicTime.now(loop))) {
      return;
    }
    for (HostPort other : known.besides(silent)) {
      var _ = node.ask(other).thenAcceptAsync(answer -> answeredBy(other, answer), loop);
    }
  }

  private synchronized void answeredBy(HostPort manager, Leadership answer) {
    if (own != null && !answer.group().equals(own)) {
      refusedBy(manager, answer.group());
    } else if (answer.leader() != null) {
      leaderSeen();
    }
  }

  /** Records that a manager of another group has refused the worker. */
  synchronized void refusedBy(HostPort manager, String group) {
    if (group.equals(own)) {
      return; // The call began before the worker changed to that group.
    }
    boolean isNew = conflict().isEmpty();
    conflict = new Conflict(manager, group, MonotonicTime.now(loop));
    if (isNew) {
      conflict().ifPresent(found -> LOG.warn("{}", found));
    }
    beginToAsk();
  }

  /** Returns a finding if the worker has recently met a manager of another group. */
  public synchronized Optional<Difference> conflict() {
    return Optional.ofNullable(conflict)
        .filter(last -> last.at().plus(PATIENCE).isAfter(MonotonicTime.now(loop)))
        .map(last ->
            new Difference(
                "manager at " + last.manager(),
                "",
                "it belongs to a second swarm with the same id, in the Raft group "
                    + last.group()
                    + ". This worker follows that swarm only if its own shows no leader for "
                    + PATIENCE.toSeconds()
                    + " s",
                "stop one of the two swarms; see docs/recovery.md#a-restored-and-the-original-swarm-meet"));
  }

  private synchronized void askAll() {
    if (requested == null && (conflict().isEmpty() || node.hasSession())) {
      asking = false;
      acceptsOthers = false;
      return;
    }
    MonotonicTime began = MonotonicTime.now(loop);
    Map<HostPort, CompletableFuture<Leadership>> answers = new LinkedHashMap<>();
    Stream.concat(known.candidates().stream(), Stream.ofNullable(conflict).map(Conflict::manager))
        .distinct()
        .forEach(manager -> answers.put(manager, node.ask(manager).toCompletableFuture()));
    var _ =
        CompletableFuture.allOf(answers.values().toArray(CompletableFuture[]::new))
            .whenComplete((_, _) -> loop.execute(() -> decide(answers, began)));
  }

  private synchronized void decide(
      Map<HostPort, CompletableFuture<Leadership>> answers, MonotonicTime began) {
    loop.schedule(PAUSE, this::askAll);
    if (conflict == null && requested == null) {
      return; // The worker has changed groups in the meantime.
    }
    MonotonicTime now = MonotonicTime.now(loop);
    String otherLeader = null;
    for (Map.Entry<HostPort, CompletableFuture<Leadership>> each : answers.entrySet()) {
      if (each.getValue().isCompletedExceptionally()) {
        continue;
      }
      Leadership answer = each.getValue().join();
      if (answer.group().equals(requested)
          && !answer.group().equals(own)
          && answer.leader() != null) {
        left = own;
        changeTo(requested, List.of(answer.leader(), each.getKey().toString()));
        ledAt = now;
        known.leads(answer.leader());
        node.reconnect();
        return;
      } else if (own != null && !answer.group().equals(own)) {
        conflict = new Conflict(each.getKey(), answer.group(), now);
        otherLeader = answer.leader() != null ? answer.leader() : otherLeader;
      } else if (answer.leader() != null) {
        ledAt = now;
      }
    }
    // Missing answers prove nothing if this process was suspended while it waited for them.
    boolean suspended = now.isAfter(began.plus(TIMEOUT.multipliedBy(2)));
    acceptsOthers = otherLeader != null && !suspended && now.isAfter(ledAt.plus(PATIENCE));
    if (acceptsOthers) {
      known.leads(otherLeader);
    }
  }
}
