package io.swarm4j.sim;

import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.Log;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * One manager's access to the simulated replicated log. Each start of the manager's process creates
 * a new instance.
 *
 * <p>The instance tracks whether its manager believes that it is the leader, and which of its
 * proposals are unanswered. It is used on the manager's loop. {@link SimulatedConsensus} decides
 * about elections and commits, and the {@link Voter} keeps the state across restarts in memory, so
 * no serialization or disk I/O is exercised.
 */
final class SimulatedLog implements Log {
  final Voter voter;
  final Loop loop;

  /** The elapsed virtual time at which a majority last confirmed this manager's leadership. */
  Duration confirmed = Duration.ZERO;

  private final SimulatedConsensus consensus;
  private final List<Proposal> unanswered = new ArrayList<>();
  private @Nullable Replica replica;
  private boolean leading;
  private long term;

  SimulatedLog(SimulatedConsensus consensus, Voter voter, Loop loop) {
    this.consensus = consensus;
    this.voter = voter;
    this.loop = loop;
  }

  /**
   * An entry that has been proposed but not yet answered, with the future on which its proposer
   * waits.
   */
  static final class Proposal {
    final LogEntry entry;
    final SimulatedLog proposer;
    final CompletableFuture<@Nullable Void> done = new CompletableFuture<>();

    /**
     * The virtual time at which a majority has the entry on disk, in nanoseconds since the start of
     * the simulation. It is {@link Long#MAX_VALUE} while no majority can write the entry.
     */
    long durableAt = Long.MAX_VALUE;

    long committedAt = Long.MAX_VALUE;

    Proposal(LogEntry entry, SimulatedLog proposer) {
      this.entry = entry;
      this.proposer = proposer;
    }
  }

  @Override
  public void open(Replica newReplica) {
    replica = newReplica;
    if (voter.storedState.revision() > 0) {
      newReplica.restore(voter.storedState);
    }
    newReplica.termBegan(voter.term);
    consensus.opened(this);
  }

  Replica replica() {
    return Objects.requireNonNull(replica, "the log is not open yet");
  }

  boolean isOpen() {
    return replica != null;
  }

  void gain(long newTerm) {
    leading = true;
    term = newTerm;
    replica().leadershipGained(newTerm);
  }

  /**
   * Notifies the manager that it is no longer the leader, and fails its unanswered proposals. These
   * proposals may still have been committed.
   */
  void lose() {
    if (leading) {
      leading = false;
      replica().leadershipLost();
    }
    List<Proposal> lost = List.copyOf(unanswered);
    unanswered.clear();
    lost.forEach(proposal -> fail(proposal, "leadership was lost"));
  }

  @Override
  public CompletionStage<Void> propose(LogEntry entry) {
    Proposal proposal = new Proposal(entry, this);
    if (!leading || entry.term() != term) {
      fail(proposal, "this manager does not lead in term " + entry.term());
    } else if (voter.diskFull) {
      fail(proposal, "no space left on the simulated disk of " + voter.name);
      loop.execute(() -> consensus.resigned(this));
    } else {
      unanswered.add(proposal);
      consensus.propose(proposal);
    }
    return proposal.done;
  }

  private static void fail(Proposal proposal, String why) {
    proposal.done.completeExceptionally(new UnavailableException(why));
  }

  void answer(Proposal proposal) {
    unanswered.remove(proposal);
    proposal.done.complete(null);
  }

  @Override
  public Duration unconfirmedFor() {
    return consensus.unconfirmedFor(this);
  }

  @Override
  public int fullEntrySize(State head) {
    return consensus.fullEntrySize();
  }

  @Override
  public void close() {
    if (voter.log == this) {
      lose();
      consensus.left(voter, replica().state());
    }
  }
}
