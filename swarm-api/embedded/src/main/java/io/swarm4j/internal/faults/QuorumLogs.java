package io.swarm4j.internal.faults;

import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.State;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Log;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.store.internal.MemoryLog;
import io.swarm4j.store.internal.ReplicatedLog;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory logs of a group of managers, which simulate a consensus protocol under injected
 * faults.
 *
 * <p>An entry commits after one round trip to a majority. A manager that the leader cannot reach
 * falls behind and catches up later. A leader without a majority loses leadership after the
 * election timeout, and the first manager that can reach a majority succeeds it. Thread-safe.
 */
final class QuorumLogs {
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

  private final Rules rules;
  private final View start;
  private final Loop loop;
  private final List<String> names;
  private final List<MemberLog> members = new ArrayList<>();
  private final ArrayDeque<Proposal> proposals = new ArrayDeque<>();
  private final Log sizes = MemoryLog.single();
  private @Nullable MemberLog leader;
  private @Nullable Timer election;
  private Timer commit = Timer.NONE;
  private long term;

  private record Proposal(LogEntry entry, Instant made, CompletableFuture<Void> done) {}

  private record Standing(String id, boolean leader, boolean reachable)
      implements ReplicatedLog.Member {}

  private QuorumLogs(Rules rules, Loop loop, List<String> names, View start) {
    this.start = start;
    this.rules = rules;
    this.loop = loop;
    this.names = List.copyOf(names);
    names.forEach(name -> members.add(new MemberLog(name)));
  }

  /**
   * Returns a log for each of the managers. The manager whose log is opened first becomes the
   * leader.
   */
  static List<? extends Log> of(Rules rules, Loop loop, List<String> managers, View start) {
    QuorumLogs group = new QuorumLogs(rules, loop, managers, start);
    rules.watch(group::advance);
    return List.copyOf(group.members);
  }

  private boolean hasLeaderWithQuorum() {
    return leader != null && rules.hasQuorum(leader.name, names);
  }

  /**
   * Makes as much progress as the current fault rules allow. Schedules an election if no leader has
   * a majority. Otherwise updates the reachable followers and commits the proposals whose
   * round-trip time has passed.
   */
  private synchronized void advance() {
    commit.cancel();
    MemberLog leading = leader;
    if (leading == null || !hasLeaderWithQuorum()) {
      if (election == null) {
        election = loop.schedule(ELECTION_TIMEOUT, this::elect);
      }
      return;
    }
    if (election != null) {
      election.cancel();
      election = null;
    }
    catchUp(leading);
    while (!proposals.isEmpty()) {
      Duration wait =
          roundTripToMajority(leading.name)
              .minus(Duration.between(proposals.element().made(), loop.now()));
      if (wait.compareTo(Duration.ZERO) > 0) {
        commit = loop.schedule(wait, this::advance);
        return;
      }
      Proposal next = proposals.remove();
      append(leading, replica -> replica.committed(next.entry()));
      next.done().complete(null);
    }
  }

  private Duration roundTripToMajority(String from) {
    List<Duration> times =
        names.stream()
            .filter(name -> rules.canCommunicate(from, name))
            .map(name -> rules.roundTrip(from, name))
            .sorted()
            .toList();
    return times.size() > names.size() / 2 ? times.get(names.size() / 2) : ELECTION_TIMEOUT;
  }

  private void append(MemberLog leading, Consumer<Log.Replica> news) {
    members.forEach(member -> member.backlog.add(news));
    catchUp(leading);
  }

  private void catchUp(MemberLog leading) {
    for (MemberLog member : members) {
      if (member == leading || rules.canCommunicate(leading.name, member.name)) {
        member.catchUp();
      }
    }
  }

  private synchronized void elect() {
    election = null;
    if (hasLeaderWithQuorum()) {
      return;
    }
    depose();
    members.stream()
        .filter(member -> member.replica != null && rules.hasQuorum(member.name, names))
        .findFirst()
        .ifPresent(this::lead);
  }

  private void lead(MemberLog successor) {
    long begun = ++term;
    leader = successor;
    append(successor, replica -> replica.termBegan(begun));
    successor.notifyReplica(replica -> replica.leadershipGained(begun));
  }

  private void depose() {
    MemberLog former = leader;
    leader = null;
    if (former != null) {
      former.notifyReplica(Log.Replica::leadershipLost);
    }
    while (!proposals.isEmpty()) {
      proposals
          .remove()
          .done()
          .completeExceptionally(new UnavailableException("the leader has lost its majority"));
    }
  }

  private final class MemberLog implements ReplicatedLog {
    private final String name;

    /** The committed entries and term changes that have not yet been delivered to this manager. */
    private final ArrayDeque<Consumer<Replica>> backlog = new ArrayDeque<>();

    private @Nullable Replica replica;

    MemberLog(String name) {
      this.name = name;
    }

    void notifyReplica(Consumer<Replica> news) {
      if (replica != null) {
        news.accept(replica);
      }
    }

    void catchUp() {
      while (replica != null && !backlog.isEmpty()) {
        notifyReplica(backlog.remove());
      }
    }

    @Override
    public void open(Replica opened) {
      synchronized (QuorumLogs.this) {
        replica = opened;
        opened.restore(start);
        if (term == 0) {
          lead(this);
        }
        advance();
      }
    }

    @Override
    public CompletionStage<Void> propose(LogEntry entry) {
      synchronized (QuorumLogs.this) {
        if (leader != this || entry.term() != term) {
          return CompletableFuture.failedFuture(
              new UnavailableException("this manager does not lead in term " + entry.term()));
        }
        Proposal proposal = new Proposal(entry, loop.now(), new CompletableFuture<>());
        proposals.add(proposal);
        advance();
        return proposal.done();
      }
    }

    @Override
    public List<? extends Member> members() {
      synchronized (QuorumLogs.this) {
        return members.stream()
            .map(other ->
                new Standing(other.name, other == leader, rules.canCommunicate(name, other.name)))
            .toList();
      }
    }

    @Override
    public int fullEntrySize(State head) {
      return sizes.fullEntrySize(head);
    }

    @Override
    public void close() {
      synchronized (QuorumLogs.this) {
        if (leader == this) {
          depose();
        }
        replica = null;
      }
    }
  }
}
