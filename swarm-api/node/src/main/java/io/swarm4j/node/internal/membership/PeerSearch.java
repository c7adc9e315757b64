package io.swarm4j.node.internal.membership;

import io.swarm4j.model.NodeId;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.rpc.KnownManagers;
import io.swarm4j.node.internal.rpc.ManagerClient;
import io.swarm4j.node.internal.rpc.ManagerClient.Refusal;
import io.swarm4j.node.internal.rpc.NodeProtocol;
import io.swarm4j.node.internal.rpc.NodeProtocol.ManageRequest;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.Failures;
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
 * Lets managers find each other while there is no leader, for example after most managers have
 * changed their addresses. Without a leader, the addresses in the state cannot be corrected.
 *
 * <p>Each leaderless manager periodically sends its own addresses to all managers that it knows,
 * and the receivers then connect to these addresses. A manager is trusted only about its own
 * addresses. This class is thread-safe.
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
   * Creates a search that calls no manager until {@link #start} is called.
   *
   * @param own returns this manager's current addresses
   * @param leaderless returns whether this manager knows of no leader
   */
  public PeerSearch(
      ManagerClient client,
      KnownManagers known,
      ManagerGroup group,
      Supplier<ManageRequest> own,
      BooleanSupplier leaderless) {
    this.client = client;
    this.known = known;
    // Copies the manager addresses that are known at startup. Loading a snapshot may later replace
    // the known addresses with older ones, and the search must still try these.
    this.remembered = known.all();
    this.group = group;
    this.own = own;
    this.leaderless = leaderless;
  }

  /**
   * Starts a periodic check that calls the other managers whenever no leader is known. The check
   * runs until the loop is closed.
   *
   * @param blocking runs the calls, because they may block on DNS lookups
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
   * Records the addresses at which the manager {@code caller} says that it can be reached. They are
   * ignored if this manager currently knows a leader.
   *
   * @return this manager's own addresses, as the reply to the caller
   */
  public ManageRequest handleLocate(NodeId caller, ManageRequest there) {
    HostPort.parse(there.address());
    if (leaderless.getAsBoolean() && group.suggest(caller, HostPort.parse(there.raft()))) {
      known.suggest(caller, there.address());
    }
    return own.get();
  }

  /**
   * Checks whether a manager that reports a new address has really moved, and is not a duplicate of
   * a process that still runs at the former address. This method calls the former address. The
   * result is true if that address is unreachable. It is also true if the process there reports the
   * same new addresses {@code now}, because one host may have both addresses.
   */
  public CompletionStage<Boolean> hasLeft(String former, ManageRequest now) {
    return call(HostPort.parse(former))
        .handle(
            (answer, failure) ->
                failure == null
                    ? now.equals(answer)
                    : Failures.cause(failure) instanceof Refusal refusal && refusal.isTransient());
  }
}
