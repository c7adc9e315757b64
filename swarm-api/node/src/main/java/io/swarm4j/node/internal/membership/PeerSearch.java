package io.swarm4j.node.internal.membership;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.rpc.KnownManagers;
import io.swarm4j.node.internal.rpc.ManagerClient;
import io.swarm4j.node.internal.rpc.ManagerClient.Refusal;
import io.swarm4j.node.internal.rpc.NodeProtocol;
import io.swarm4j.node.internal.rpc.NodeProtocol.Located;
import io.swarm4j.node.internal.rpc.NodeProtocol.ManageRequest;
import io.swarm4j.store.View;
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
 * Lets managers find each other after their addresses have changed. Without a leader, the addresses
 * in the state cannot be corrected. A manager searches while it knows no leader, and while another
 * node answers at the address of one of its peers.
 *
 * <p>A searching manager periodically sends its own addresses to all addresses that it knows, and
 * the receivers then connect to it. Each receiver replies with the addresses that it knows, so one
 * manager that everybody reaches is enough. Those addresses are only places to search, because a
 * manager is trusted only about its own addresses. This class is thread-safe.
 */
public final class PeerSearch {
  private static final Duration PERIOD = Duration.ofSeconds(1);
  private static final Duration LIMIT = Duration.ofSeconds(3);

  /** How many checks pass between two searches for a manager that may have joined a rival group. */
  private static final int CHECKS_PER_RIVAL_SEARCH = 10;

  private final ManagerClient client;
  private final KnownManagers known;
  private final List<HostPort> remembered;
  private final ManagerGroup group;
  private final RivalGroups rivals;
  private final Supplier<ManageRequest> own;
  private final BooleanSupplier leaderless;
  private final Supplier<View> states;
  private final Set<HostPort> calling = ConcurrentHashMap.newKeySet();
  private int checks; // Accessed only on the loop.

  /**
   * Creates a search that calls no manager until {@link #start} is called.
   *
   * @param own returns this manager's current addresses
   * @param leaderless returns whether this manager knows of no leader
   * @param states returns the state from which the names of nodes are taken
   */
  public PeerSearch(
      ManagerClient client,
      KnownManagers known,
      ManagerGroup group,
      RivalGroups rivals,
      Supplier<ManageRequest> own,
      BooleanSupplier leaderless,
      Supplier<View> states) {
    this.states = states;
    this.client = client;
    this.known = known;
    // Copies the manager addresses that are known at startup. Loading a snapshot may later replace
    // the known addresses with older ones, and the search must still try these.
    this.remembered = known.all();
    this.group = group;
    this.rivals = rivals;
    this.own = own;
    this.leaderless = leaderless;
  }

  /**
   * Starts a periodic check that calls the other managers whenever one must be found. The check
   * runs until the loop is closed.
   *
   * @param blocking runs the calls, because they may block on DNS lookups
   */
  public void start(Loop loop, Executor blocking) {
    loop.schedule(
        PERIOD,
        () -> {
          start(loop, blocking);
          View state = states.get();
          group.logMisplacedPeers(state);
          boolean led = !leaderless.getAsBoolean();
          if (led) {
            rivals.leaderSeen();
          }
          if (!led
              || !group.misplacedPeers(state).isEmpty()
              || (++checks % CHECKS_PER_RIVAL_SEARCH == 0 && hasUnreachableVoter(state))) {
            callAll(blocking);
          }
        });
  }

  private boolean hasUnreachableVoter(View state) {
    for (String voter : group.voters()) {
      Node node = state.node(NodeId.parse(voter));
      if (node != null && node.manager() != null && !node.manager().reachable()) {
        return true;
      }
    }
    return false;
  }

  private void callAll(Executor blocking) {
    ManageRequest here = own.get();
    for (HostPort each : candidates(here)) {
      if (calling.add(each)) {
        try {
          blocking.execute(() -> call(each, here));
        } catch (RejectedExecutionException closing) {
          return;
        }
      }
    }
  }

  private Set<HostPort> candidates(ManageRequest here) {
    Set<HostPort> all = new LinkedHashSet<>(known.candidates());
    all.addAll(remembered);
    all.remove(HostPort.parse(here.address()));
    return all;
  }

  private void call(HostPort address, ManageRequest here) {
    client
        .call(address, NodeProtocol.LOCATE, here, LIMIT)
        .whenComplete((answer, failure) -> {
          calling.remove(address);
          if (failure != null) {
            rivals.callFailed(address, failure);
          } else if (leaderless.getAsBoolean()) {
            answer.others().forEach(HostPort::parse);
            known.refer(answer.others());
          }
        });
  }

  /**
   * Records the addresses at which the manager {@code caller} says that it can be reached. They are
   * ignored if this manager currently knows a leader, because the leader then corrects the state.
   *
   * @return the reply to the caller
   */
  public Located handleLocate(NodeId caller, ManageRequest there) {
    HostPort.parse(there.address());
    if (leaderless.getAsBoolean()) {
      group.suggest(caller, HostPort.parse(there.raft()));
      known.suggest(caller, there.address());
    }
    ManageRequest here = own.get();
    return new Located(
        here.address(), here.raft(), candidates(here).stream().map(HostPort::toString).toList());
  }

  /**
   * Checks whether a manager that reports a new address has really moved, and is not a duplicate of
   * a process that still runs at the former address. This method calls the manager at its former
   * address. The result is true if nobody or another node answers there. It is also true if the
   * process there reports the same new addresses {@code now}, because one host may have both
   * addresses.
   */
  public CompletionStage<Boolean> hasLeft(NodeId manager, String former, ManageRequest now) {
    return client
        .call(manager, HostPort.parse(former), NodeProtocol.LOCATE, own.get(), LIMIT)
        .handle((answer, failure) ->
            failure == null
                ? now.equals(new ManageRequest(answer.address(), answer.raft()))
                : Failures.cause(failure) instanceof Refusal refusal && refusal.isTransient());
  }
}
