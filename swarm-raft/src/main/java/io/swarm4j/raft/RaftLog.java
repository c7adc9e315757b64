package io.swarm4j.raft;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.raft.internal.ratis.Division;
import io.swarm4j.store.LogEntry;
import io.swarm4j.store.ReplicatedLog;
import io.swarm4j.store.State;
import io.swarm4j.store.seal.KeyRing;
import io.swarm4j.store.seal.Seal;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Time;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadFactory;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log of a manager that is one of several: an entry is committed once a majority of them has it
 * on disk, encrypted.
 *
 * <p>Managers are added and removed one at a time, while the group works. All methods may be called
 * from any thread; none but {@link #open} and {@link #close} waits. Closing takes up to a second,
 * in which Ratis's log writer ends.
 */
public final class RaftLog implements ReplicatedLog {
  private static final Logger LOG = LoggerFactory.getLogger(RaftLog.class);

  private final RaftOptions options;
  private final Seal seal;
  private final Proposals proposals;
  private final ThreadFactory changes;

  /** Held while a member starts or closes; taken before this object's lock. */
  private final Object lifeCycle = new Object();

  private @Nullable RaftNode node;
  private boolean closed;

  /** The last change of members that was asked for. */
  private CompletableFuture<Void> lastChange = CompletableFuture.completedFuture(null);

  /** Describes the log of a manager; nothing is touched before {@link #open}. */
  public RaftLog(RaftOptions options) {
    this.options = options;
    this.seal = new Seal(options.keys().ring(), Chance.secure(), this::missingKeys);
    this.proposals = new Proposals(this::send, seal, this::standDown);
    this.changes = options.time().newThreads("swarm-raft-" + options.id() + "-members");
  }

  /** Identity of this manager. */
  public String id() {
    return options.id();
  }

  /** Identity of the group of managers; a new member needs it. */
  public UUID group() {
    return options.group();
  }

  /**
   * The group that a manager's directory belongs to, if it holds a log: a manager that starts again
   * needs it.
   */
  public static Optional<UUID> groupIn(Path directory) {
    return MemberFile.read(directory).map(MemberFile::group);
  }

  /** The keys that a new member needs. */
  public KeyRing keys() {
    return seal.ring();
  }

  private KeyRing missingKeys() {
    Supplier<KeyRing> source = options.missingKeys();
    KeyRing known = options.keys().ring();
    if (source != null) {
      try {
        known = known.and(source.get());
      } catch (UnavailableException noAnswer) {
        throw new KeysUnavailableException(noAnswer);
      }
      options.keys().store(known);
    }
    return known;
  }

  /**
   * Adds a data key, which all managers encrypt with from then on. On the leader only.
   *
   * <p>The key travels through the log, under the key before it; a snapshot follows. The older keys
   * are forgotten when no entry is left in the log that needs them.
   *
   * @return completes once the key is in force; fails with {@link UnavailableException} if this
   *     manager does not lead, with {@link ConflictException} if another rotation came first
   */
  public CompletionStage<Void> rotateKeys() {
    KeyRing next = seal.ring().withNewKey(Chance.secure());
    return node()
        .write(KeyRotation.proposal(seal, next))
        .thenAccept(
            accepted -> {
              if (!accepted) {
                throw new ConflictException("another call has rotated the data key meanwhile");
              }
            });
  }

  /**
   * Does nothing.
   *
   * @deprecated {@link #open} loads what it needs
   */
  @Deprecated(since = "0.3.0")
  public static void load() {}

  /**
   * Does nothing.
   *
   * @deprecated {@link #open} loads what it needs
   */
  @Deprecated(since = "0.3.0")
  public static void loadLibraries() {}

  /**
   * Does nothing.
   *
   * @deprecated a member loads what a leader needs when it is elected
   */
  @Deprecated(since = "0.3.0")
  public static void loadToLead(Time time) {}

  /**
   * Starts this member: reads what is on disk and takes part. Does not wait for a leader.
   *
   * @throws io.swarm4j.store.CorruptDataException if what is on disk is damaged, naming the file
   */
  @Override
  public void open(Replica replica) {
    start(new ResumedReplica(replica));
  }

  private void start(Replica replica) {
    synchronized (lifeCycle) {
      RaftNode starting = new RaftNode(options, replica, seal, proposals, () -> reopen(replica));
      synchronized (this) {
        node = starting;
      }
      starting.start();
    }
  }

  /** Lets a member that Ratis has closed wait for a leader that adds it, as after its start. */
  private void reopen(Replica replica) {
    synchronized (lifeCycle) {
      RaftNode ended;
      synchronized (this) {
        ended = closed ? null : node;
      }
      if (ended == null) {
        return;
      }
      LOG.info("manager {} is not in the group; it waits until a leader adds it", options.id());
      ended.close();
      try {
        start(replica);
      } catch (SwarmException failed) {
        LOG.error("manager {} could not open its log again", options.id(), failed);
        replica.failed(RaftFailures.ended(options.id(), failed));
      }
    }
  }

  @Override
  public CompletionStage<Void> propose(LogEntry entry) {
    return proposals.propose(entry);
  }

  private CompletionStage<Boolean> send(Proposal proposal) {
    return node().write(proposal);
  }

  /** Gives up leadership, where there is still any: the store has given up on it. */
  private void standDown() {
    node()
        .transferLeadership(null)
        .whenComplete(
            (done, failure) -> {
              if (failure != null) {
                LOG.debug("no leadership to give up: {}", failure.getMessage());
              }
            });
  }

  @Override
  public Duration unconfirmedFor() {
    try {
      return node().unconfirmedFor();
    } catch (UnavailableException closed) {
      return Division.NEVER;
    }
  }

  @Override
  public int fullEntrySize(State head) {
    return Proposals.FULL_CHANGES;
  }

  /**
   * Completes once this member has handed over all that was committed when it was called, which a
   * linearizable read needs; on any member. A majority answers a message that is sent after this
   * call. Nothing is written.
   *
   * @return fails with {@link UnavailableException} if there is no leader that a majority confirms
   */
  public CompletionStage<Void> barrier() {
    return node().read();
  }

  /**
   * Why this member cannot write for the time being: its disk hangs. It then gives up the lead if
   * the others can write, and continues by itself when the disk does. Does not block.
   *
   * @return empty if the disk answers, or the log is not open
   */
  public synchronized Optional<String> trouble() {
    return node == null || closed ? Optional.empty() : node.trouble();
  }

  /** Who leads, as far as this member knows. */
  public Optional<String> leader() {
    return node().leader();
  }

  /** All members and their standing, as far as this one knows. */
  @Override
  public List<RaftMember> members() {
    return node().members();
  }

  /**
   * Adds a member, which must be running with the same group and keys and without founders. On the
   * leader only.
   *
   * @return completes once the member has caught up and votes; fails with {@link
   *     UnavailableException} if the member is not in reach
   */
  public CompletionStage<Void> add(String member) {
    return change(present -> MembershipChange.adding(present, member));
  }

  /**
   * Removes a member. On the leader only; when the leader itself is to go, it hands over leadership
   * first.
   *
   * @return fails with {@link ConflictException} if those that are left and reachable would not be
   *     a majority, with the numbers, or if it is the last member; with {@link NotFoundException}
   *     if there is no such member
   */
  public CompletionStage<Void> remove(String member) {
    return change(present -> MembershipChange.removing(present, member));
  }

  /** Makes a change once the one before is over, since it depends on who is a member then. */
  private CompletionStage<Void> change(Function<List<RaftMember>, MembershipChange> plan) {
    CompletableFuture<Void> change = new CompletableFuture<>();
    CompletionStage<Void> before;
    synchronized (this) {
      before = lastChange;
      lastChange = change;
    }
    // on a thread of its own, since Ratis holds locks where it says that the last change is over
    before.whenComplete((over, any) -> changes.newThread(() -> begin(plan, change)).start());
    return change.minimalCompletionStage();
  }

  private void begin(
      Function<List<RaftMember>, MembershipChange> plan, CompletableFuture<Void> change) {
    try {
      node()
          .change(plan.apply(node().members()))
          .whenComplete(
              (done, failure) -> {
                if (failure == null) {
                  change.complete(null);
                } else {
                  change.completeExceptionally(failure);
                }
              });
    } catch (RuntimeException refused) {
      change.completeExceptionally(refused);
    }
  }

  /**
   * Hands leadership to a member. On the leader only.
   *
   * @return fails with {@link UnavailableException} if the member does not take over in time
   */
  public CompletionStage<Void> transferLeadership(String member) {
    return node().transferLeadership(member);
  }

  private synchronized RaftNode node() {
    if (node == null || closed) {
      throw new UnavailableException(
          "the log of manager " + options.id() + (closed ? " is closed" : " is not open"));
    }
    return node;
  }

  @Override
  public void close() {
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
    }
    proposals.end("the log of manager " + options.id() + " is closed", null);
    synchronized (lifeCycle) {
      RaftNode open;
      synchronized (this) {
        open = node;
      }
      if (open != null) {
        open.close();
      }
    }
  }
}
