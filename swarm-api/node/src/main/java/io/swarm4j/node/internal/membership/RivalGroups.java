package io.swarm4j.node.internal.membership;

import io.swarm4j.formation.internal.Standing;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.rpc.Denial;
import io.swarm4j.node.internal.rpc.ManagerClient;
import io.swarm4j.node.internal.rpc.NodeProtocol;
import io.swarm4j.store.State;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.Failures;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a manager apart from the managers of another Raft group of the same swarm, and reports
 * them. Such a rival group exists if a backup was restored, or a new cluster was forced, while
 * former managers still run. Both groups accept each other's certificates.
 *
 * <p>A manager names its group in each call, and a manager of another group refuses the call. The
 * rival's leader can therefore neither take the manager's writes, nor demote or remove it. This
 * class is thread-safe.
 */
public final class RivalGroups {
  private static final Logger LOG = LoggerFactory.getLogger(RivalGroups.class);

  /** How long a contact with a rival is reported, and how long a lost leader may take to return. */
  private static final Duration MEMORY = Duration.ofSeconds(30);

  private final String group;
  private final Loop clock;
  private final Map<String, MonotonicTime> reportedUntil = new TreeMap<>();
  private final Map<NodeId, MonotonicTime> workersUntil = new TreeMap<>();
  private volatile MonotonicTime ledUntil;

  public RivalGroups(String group, Loop clock) {
    this.group = group;
    this.clock = clock;
    this.ledUntil = MonotonicTime.now(clock).plus(MEMORY);
  }

  /** Records that this manager currently has a leader in its own group. */
  void leaderSeen() {
    ledUntil = MonotonicTime.now(clock).plus(MEMORY);
  }

  /**
   * Returns the group that must answer a call, or null if any group may answer. A manager that
   * stays without a leader opens its session in any group. If a recovery has removed the manager,
   * it thus stops its tasks, but keeps its log.
   */
  public @Nullable String requiredFor(MethodDescriptor<?, ?> method) {
    return method == NodeProtocol.SESSION && MonotonicTime.now(clock).isAfter(ledUntil)
        ? null
        : group;
  }

  /** Returns the status with which to refuse a manager of a rival group, or null for this group. */
  public @Nullable Status rejection(NodeId caller, String groupOfCaller) {
    if (groupOfCaller.equals(group)) {
      return null;
    }
    record("manager " + caller);
    return Denial.RIVAL_GROUP.status("");
  }

  /** Records the manager at an address as a rival if that is why a call has failed. */
  void callFailed(HostPort address, Throwable failure) {
    if (Failures.cause(failure) instanceof ManagerClient.Refusal refusal
        && refusal.denial() == Denial.RIVAL_GROUP) {
      record("the manager at " + address);
    }
  }

  private synchronized void record(String rival) {
    if (reportedUntil.put(rival, MonotonicTime.now(clock).plus(MEMORY)) == null) {
      LOG.warn("{}", Standing.describeRival(rival));
    }
  }

  /** Records a call from a worker that has named another group. */
  public synchronized void calledByWorker(NodeId worker) {
    workersUntil.values().removeIf(MonotonicTime.now(clock)::isAfter);
    if (workersUntil.put(worker, MonotonicTime.now(clock).plus(MEMORY)) == null) {
      LOG.info("{}", describe(worker.toString()));
    }
  }

  /** Returns a finding for each worker that has recently named another group, and is not ready. */
  public synchronized List<Difference> workersOfOthers(State state) {
    workersUntil.values().removeIf(MonotonicTime.now(clock)::isAfter);
    List<Difference> found = new ArrayList<>();
    for (NodeId id : workersUntil.keySet()) {
      Node worker = state.node(id);
      if (worker == null || worker.status().state() != Node.NodeState.READY) {
        found.add(describe(worker == null ? id.toString() : worker.hostname()));
      }
    }
    return found;
  }

  private Difference describe(String worker) {
    return new Difference(
        "worker " + worker,
        "",
        "it belongs to another Raft group of this swarm, and follows this group, "
            + group
            + ", only when its own has shown no leader for "
            + MEMORY.toSeconds()
            + " s",
        "if that lasts, stop one of the two swarms; see docs/recovery.md#a-restored-and-the-original-swarm-meet");
  }

  /** Returns a message if this manager has recently had contact with a rival group. */
  public synchronized List<String> conflicts() {
    reportedUntil.values().removeIf(MonotonicTime.now(clock)::isAfter);
    return reportedUntil.isEmpty()
        ? List.of()
        : List.of(Standing.describeRival(String.join(" and ", reportedUntil.keySet())));
  }
}
