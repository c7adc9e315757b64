package io.swarm4j.node.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.internal.BrokenNotice;
import io.swarm4j.model.internal.FormerTroubleTexts;
import io.swarm4j.model.internal.Trouble;
import io.swarm4j.model.internal.Trouble.Cause;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.raft.RaftMember;
import io.swarm4j.store.View;
import io.swarm4j.time.internal.Callbacks;
import io.swarm4j.time.internal.CpuShare;
import java.io.IOException;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Collects the facts about a running manager for {@link ManagerHealth}, on the loop of that class.
 */
final class ManagerProbe implements ManagerHealth.Subject {
  /** Takes the place of the failover time in a swarm that has Docker's timeouts. */
  private static final Duration DEFAULT_FAILOVER = Duration.ofSeconds(30);

  private static final int CONNECT_MILLIS = 500;
  private static final int CHECKS_PER_LOOP_PROBE = 4;

  private final ManagerPart part;
  private final MemberNode node;
  private volatile boolean loopProbeQueued;
  private boolean hasBacklog;
  private volatile String unreachableLeader = "";
  private int checks;
  private long lastRevision;
  private final Set<NodeId> callers = ConcurrentHashMap.newKeySet();
  private final AtomicInteger pendingReads = new AtomicInteger();
  private volatile boolean readFailed;
  private volatile boolean readAnswered;

  ManagerProbe(ManagerPart part, MemberNode node) {
    this.part = part;
    this.node = node;
  }

  /** Records a call of another manager. May be called on any thread. */
  void calledBy(NodeId manager) {
    callers.add(manager);
  }

  /**
   * Records a read that needs the leader's answer, and returns its result. May be called on any
   * thread.
   */
  CompletionStage<Void> track(CompletionStage<Void> read) {
    pendingReads.incrementAndGet();
    return read.whenComplete(
        (done, failure) -> {
          readFailed = failure != null;
          readAnswered = failure == null;
          pendingReads.decrementAndGet();
        });
  }

  @Override
  public String id() {
    return part.id().toString();
  }

  @Override
  public Duration failover() {
    View view = part.view();
    return Objects.requireNonNullElse(
        view.revision() == 0 ? null : view.cluster().spec().failover(), DEFAULT_FAILOVER);
  }

  @Override
  public Optional<Trouble> fault() {
    return node.troubles().fault(part);
  }

  @Override
  public double cpuWeight() {
    return CpuShare.weight();
  }

  /** Checks whether the manager's loop has yet to reach the latest probe. */
  boolean hasBacklog() {
    return hasBacklog;
  }

  String unreachableLeader() {
    return unreachableLeader;
  }

  @Override
  public boolean isLoopBusy() {
    // A loop that is working through a backlog of entries is slow, but not blocked.
    long revision = part.view().revision();
    boolean busy = loopProbeQueued && revision == lastRevision;
    lastRevision = revision;
    hasBacklog = loopProbeQueued;
    if (!loopProbeQueued && ++checks % CHECKS_PER_LOOP_PROBE == 0) {
      loopProbeQueued = true;
      part.manager().loop().execute(() -> loopProbeQueued = false);
    }
    return busy;
  }

  @Override
  public boolean isLeading() {
    return part.id().equals(part.group().leader());
  }

  @Override
  public String leader() {
    return Objects.toString(part.group().leader(), "");
  }

  @Override
  public boolean hasSession() {
    return node.hasSession();
  }

  @Override
  public Optional<Trouble> blockedDirection() {
    NodeId leader = part.group().leader();
    if (leader == null) {
      return Optional.of(
          new Trouble(
              Cause.NO_ENTRIES,
              "this manager reaches the leader, but receives no entries from it. Check that the firewall lets the other managers connect to "
                  + part.group().address()
                  + ", and that a leader of an earlier version may use TLS 1.3"));
    }
    // A connection is tried only while reads get no answer, so an idle manager opens none.
    boolean unanswered = (readFailed || pendingReads.get() > 0) && !readAnswered;
    readAnswered = false;
    return Optional.ofNullable(unanswered ? part.view().node(leader) : null)
        .map(Node::manager)
        .map(Node.ManagerStatus::raft)
        .filter(address -> !address.isEmpty() && !accepts(address))
        .map(this::cannotConnectTo);
  }

  private Trouble cannotConnectTo(String address) {
    unreachableLeader = address;
    return new Trouble(Cause.LEADER_UNREACHABLE, FormerTroubleTexts.cannotConnectTo(address));
  }

  private boolean accepts(String address) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(HostPort.parse(address).resolve(), CONNECT_MILLIS);
      readFailed = false;
      return true;
    } catch (IOException | SwarmException unreachable) {
      return false;
    }
  }

  @Override
  public List<ManagerHealth.Voter> voters() {
    if (node.awaitsFormation()) {
      return List.of(); // The members open their sessions only when the cluster has formed.
    }
    View view = part.view();
    String own = part.group().address().toString();
    List<ManagerHealth.Voter> voters = new ArrayList<>();
    for (RaftMember member : part.group().members()) {
      Node voter = view.node(NodeId.parse(member.id()));
      if (voter != null && !voter.id().equals(part.id())) {
        boolean ready = voter.status().state() == Node.NodeState.READY;
        boolean complains = ready && BrokenNotice.cannotReach(voter.description(), own);
        boolean calls = callers.remove(voter.id()) || ready;
        voters.add(
            new ManagerHealth.Voter(
                member.id(),
                member.reachable(),
                calls && !complains,
                ready && !complains && BrokenNotice.isIn(voter.description())));
      }
    }
    return voters;
  }

  @Override
  public void transferLeadership(String successor, Runnable onFailure) {
    Callbacks.whenComplete(
        part.group().transferLeadership(successor),
        (done, failure) -> {
          if (failure != null) {
            onFailure.run();
          }
        });
  }
}
