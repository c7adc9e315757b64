package io.swarm4j.node.internal.membership;

import io.swarm4j.internal.Waiting;
import io.swarm4j.model.NodeId;
import io.swarm4j.node.internal.rpc.HostPort;
import io.swarm4j.node.internal.rpc.KnownManagers;
import io.swarm4j.node.internal.rpc.ManagerClient;
import io.swarm4j.node.internal.rpc.ManagerClient.Refusal;
import io.swarm4j.node.internal.rpc.NodeProtocol;
import io.swarm4j.node.internal.rpc.NodeProtocol.ManageRequest;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Lets managers find each other while none leads, as after most of them have moved: the addresses
 * in the state cannot be corrected then. Each tells all that it knows of where it is, and those
 * call back. A manager believes another one only about itself. Thread-safe.
 */
public final class PeerSearch {
  private static final Duration PERIOD = Duration.ofSeconds(1);
  private static final Duration LIMIT = Duration.ofSeconds(3);

  private final ManagerClient client;
  private final KnownManagers known;
  private final List<HostPort> remembered;
  private final ManagerGroup group;
  private final Supplier<ManageRequest> own;
  private final BooleanSupplier leaderless;
  private final Set<HostPort> calling = ConcurrentHashMap.newKeySet();

  /**
   * Calls no manager before {@link #start}.
   *
   * @param own where this manager is
   * @param leaderless whether it knows of no leader
   */
  public PeerSearch(
      ManagerClient client,
      KnownManagers known,
      ManagerGroup group,
      Supplier<ManageRequest> own,
      BooleanSupplier leaderless) {
    this.client = client;
    this.known = known;
    this.remembered = known.all(); // a state that is read from a snapshot may be older
    this.group = group;
    this.own = own;
    this.leaderless = leaderless;
  }

  /**
   * Searches whenever no leader is known, until the loop ends.
   *
   * @param blocking where names are looked up
   */
  public void start(Loop loop, Executor blocking) {
    loop.schedule(
        PERIOD,
        () -> {
          start(loop, blocking);
          if (leaderless.getAsBoolean()) {
            callAll(blocking);
          }
        });
  }

  private void callAll(Executor blocking) {
    ManageRequest here = own.get();
    Set<HostPort> all = new LinkedHashSet<>(known.candidates());
    all.addAll(remembered);
    all.remove(HostPort.parse(here.address()));
    for (HostPort each : all) {
      if (calling.add(each)) {
        try {
          blocking.execute(() -> call(each).whenComplete((answer, why) -> calling.remove(each)));
        } catch (RejectedExecutionException closing) {
          return;
        }
      }
    }
  }

  private CompletionStage<ManageRequest> call(HostPort manager) {
    return client.call(manager, NodeProtocol.LOCATE, own.get(), LIMIT);
  }

  /**
   * Another manager says where it is, which counts while no leader decides that.
   *
   * @return where this one is
   */
  public ManageRequest called(NodeId caller, ManageRequest there) {
    HostPort.parse(there.address());
    if (leaderless.getAsBoolean() && group.suggest(caller, HostPort.parse(there.raft()))) {
      known.suggest(caller, there.address());
    }
    return own.get();
  }

  /** Whether no process is at a manager's former address but the one that names new ones. */
  public CompletionStage<Boolean> hasLeft(String former, ManageRequest now) {
    return call(HostPort.parse(former))
        .handle(
            (answer, failure) ->
                failure == null
                    ? now.equals(answer)
                    : Waiting.cause(failure) instanceof Refusal refusal && refusal.isPassing());
  }
}
