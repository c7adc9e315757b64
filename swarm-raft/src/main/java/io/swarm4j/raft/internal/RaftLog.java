package io.swarm4j.raft.internal;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.Trouble;
import io.swarm4j.raft.internal.ratis.Appenders;
import io.swarm4j.raft.internal.ratis.Division;
import io.swarm4j.raft.internal.ratis.TransportInitializer;
import io.swarm4j.store.State;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.DiskSpace;
import io.swarm4j.store.internal.Log.Replica;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.store.internal.LogHealth;
import io.swarm4j.store.internal.ReplicatedLog;
import io.swarm4j.store.internal.seal.KeyRing;
import io.swarm4j.store.internal.seal.Seal;
import io.swarm4j.time.Chance;
import io.swarm4j.time.internal.ThreadStarts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicated log of one manager, based on Apache Ratis. An entry is committed once a majority
 * of the managers has stored it on disk, in encrypted form. Commits therefore survive the loss of a
 * minority of the managers, but stop while no majority is reachable.
 *
 * <p>This class owns the running Ratis server, the cipher, and the queue of proposals. Managers are
 * added and removed one at a time while the group keeps working.
 *
 * <p>All methods may be called on any thread. Only {@link #open}, {@link #storedState} and {@link
 * #close} block. Closing takes up to a second, because it waits for Ratis's log writer to stop.
 * Methods that need the running server throw {@link UnavailableException} if the log is not open.
 */
public final class RaftLog implements ReplicatedLog {
  private static final Logger LOG = LoggerFactory.getLogger(RaftLog.class);

  /** How long a manager whose disk was full waits before each attempt to resume, in seconds. */
  private static final long RESUME_DELAY_SECONDS = 1;

  private final RaftOptions options;
  private final boolean fixedVoters;
  private final CountDownLatch closing = new CountDownLatch(1);
  private final Seal seal;
  private final Proposals proposals;
  private final ThreadFactory changes;

  /**
   * The lock that is held while the member starts or closes. It must be acquired before this
   * object's monitor.
   */
  private final Object lifeCycle = new Object();

  private @Nullable RaftNode node;
  private boolean closed;

  /** The most recently requested membership change, which the next change waits for. */
  private CompletableFuture<Void> lastChange = CompletableFuture.completedFuture(null);

  /**
   * Creates the log of a manager. The log is neither read nor started until {@link #open} is
   * called.
   */
  public RaftLog(RaftOptions options) {
    this(options, false);
  }

  /** Creates a log whose group, if {@code fixedVoters} is true, never adds or removes a member. */
  RaftLog(RaftOptions options, boolean fixedVoters) {
    TransportInitializer.requireUnsafe();
    this.fixedVoters = fixedVoters;
    this.options = options;
    this.seal = new Seal(options.keys().ring(), Chance.secure(), new FetchedKeys(options));
    this.proposals = new Proposals(this::send, seal, this::stepDown);
    this.changes = options.time().newThreads("swarm-raft-" + options.id() + "-members");
  }

  /** Returns the id of this manager. */
  public String id() {
    return options.id();
  }

  /** Returns the id of the Raft group, which a new member needs in order to join. */
  public UUID group() {
    return options.group();
  }

  /**
   * Returns the id of the Raft group that a manager's directory belongs to, or an empty optional if
   * the directory contains no log. A restarting manager needs this id for its options.
   */
  public static Optional<UUID> groupIn(Path directory) {
    return MemberFile.read(directory).map(MemberFile::group);
  }

  /** Returns the current data keys, which a new member needs in order to join. */
  public KeyRing keys() {
    return seal.ring();
  }

  /**
   * Generates a new data key, which all managers then use for encryption. Must be called on the
   * leader.
   *
   * <p>The new key is replicated through the log, encrypted with the previous key, and a snapshot
   * is taken afterwards. Older keys are deleted when no entry in the log needs them.
   *
   * @return a stage that completes when the key is active; it fails with {@link
   *     UnavailableException} if this manager is not the leader, or with {@link ConflictException}
   *     if a concurrent rotation came first
   */
  public CompletionStage<Void> rotateKeys() {
    KeyRing next = seal.ring().withNewKey(Chance.secure());
    return node()
        .write(KeyRotation.proposal(seal, next))
        .thenAccept(accepted -> {
          if (!accepted) {
            throw new ConflictException("the data key was rotated concurrently by another call");
          }
        });
  }

  /**
   * Loads the log from disk and starts participating in the Raft group. Does not wait for a leader
   * to be elected.
   *
   * @throws io.swarm4j.store.internal.CorruptDataException if the data on disk is damaged; the
   *     message names the file
   */
  @Override
  public void open(Replica replica) {
    start(new ResumedReplica(replica));
  }

  private RaftNode start(Replica replica) {
    synchronized (lifeCycle) {
      RaftNode starting =
          new RaftNode(
              options, replica, seal, proposals, ended -> reopen(ended, replica), fixedVoters);
      synchronized (this) {
        node = starting;
      }
      starting.start();
      return starting;
    }
  }

  /**
   * Restarts this manager's Ratis server as soon as its disk has room. Ratis also closes the server
   * when the manager is not a member of the Raft group. The server must keep running, so that a
   * leader can still add the manager to the group.
   */
  private void reopen(RaftNode ended, Replica replica) {
    ended.close();
    if (!ended.hasFailed()) {
      LOG.info("manager {} is not in the group; it waits until a leader adds it", options.id());
      if (tryToResume(ended, replica)) {
        return;
      }
    }
    try {
      while (!closing.await(RESUME_DELAY_SECONDS, TimeUnit.SECONDS)
          && !tryToResume(ended, replica)) {
        LOG.debug("the disk of manager {} is still full", options.id());
      }
    } catch (InterruptedException stop) {
      replica.failed(RaftFailures.ended(options.id(), stop));
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Opens the log again, and returns false if the attempt must be repeated because the disk is
   * full.
   */
  private boolean tryToResume(RaftNode ended, Replica replica) {
    synchronized (lifeCycle) {
      synchronized (this) {
        if (closed || node != ended) {
          return true;
        }
      }
      try {
        if (MemberFile.isMissing(options.directory())) {
          // A member must never continue under its id with an empty log.
          throw DamageErrors.missing("the log in " + options.directory());
        }
        start(replica).reportResumption();
        LOG.info("manager {} has opened its log again", options.id());
        return true;
      } catch (RuntimeException | Error failed) {
        if (DiskSpace.isFull(options.directory(), failed)) {
          synchronized (this) {
            node = ended;
          }
          replica.failed(DiskSpace.lost("manager " + options.id(), options.directory(), failed));
          return false;
        }
        replica.failed(RaftFailures.ended(options.id(), failed));
        LOG.error("manager {} could not open its log again", options.id(), failed);
        return true;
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

  /**
   * Steps down if this manager is still the Raft leader. Called after a failed proposal, when the
   * store no longer acts as the leader.
   */
  private void stepDown() {
    node()
        .transferLeadership(null)
        .whenComplete((_, failure) -> {
          if (failure != null) {
            LOG.debug("this manager could not step down as leader: {}", failure.getMessage());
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
   * Waits asynchronously until this member has delivered every entry that was committed before the
   * call, as a linearizable read requires. May be called on any member. It takes a round trip to a
   * majority, but writes nothing.
   *
   * @return a stage that completes when the entries have been delivered, or fails with {@link
   *     UnavailableException} if there is no leader that a majority confirms
   */
  public CompletionStage<Void> barrier() {
    return node().read();
  }

  /**
   * Returns a description of the problem if this member's disk has stalled, or if the member
   * applies no entries or does not know its voters. A leader with a stalled disk transfers
   * leadership if the other members can write, and the member resumes automatically when the disk
   * responds again. Does not block.
   *
   * @return the description, or an empty optional if the member works or the log is not open
   * @since 0.4.0
   */
  public Optional<String> trouble() {
    return health().trouble().map(Trouble::message);
  }

  /** Returns the appenders, or an empty optional if the log was never opened. */
  public synchronized Optional<Appenders> appenders() {
    return Optional.ofNullable(node).map(RaftNode::appenders);
  }

  public synchronized LogHealth health() {
    return node == null || closed ? LogHealth.WELL : node.health();
  }

  /**
   * Reads the state that results from all entries on this member's disk, including entries that the
   * member does not know to be committed. Use this state for a backup if {@link #barrier} fails,
   * because a member that has started without a leader has delivered only its last snapshot. This
   * method blocks.
   *
   * @return the state at the end of this member's log
   * @throws SwarmException if the files are damaged, or were replaced during the read
   * @since 0.7.0
   */
  public View storedState() {
    return DiskState.readWhileRunning(options.directory(), seal.ring());
  }

  /** Returns the id of the leader, or an empty optional if this member knows of no leader. */
  public Optional<String> leader() {
    return node().leader();
  }

  /** Returns all members and their status, as far as this member knows. */
  @Override
  public List<RaftMember> members() {
    return node().members();
  }

  /**
   * Adds a member to the group. Must be called on the leader. The new member must already be
   * running with the same group id and data keys, and with an empty list of founders.
   *
   * @return a stage that completes when the member has caught up and become a voter, or fails with
   *     {@link UnavailableException} if the member is unreachable
   */
  public CompletionStage<Void> add(String member) {
    return change(present -> MembershipChange.adding(present, member));
  }

  /**
   * Removes a member from the group. Must be called on the leader. A leader that is asked to remove
   * itself only transfers leadership, and then fails the stage with {@link UnavailableException},
   * so the call must be repeated on the new leader.
   *
   * @return a stage that completes when the member has been removed; it fails with {@link
   *     ConflictException} if the member is the last one or the reachable remaining members would
   *     not be a majority, or with {@link NotFoundException} if there is no such member
   */
  public CompletionStage<Void> remove(String member) {
    return change(present -> MembershipChange.removing(present, member));
  }

  /**
   * Runs a membership change after the previous change has finished, because the new member list
   * depends on the result of the previous change.
   */
  private CompletionStage<Void> change(Function<List<RaftMember>, MembershipChange> plan) {
    CompletableFuture<Void> change = new CompletableFuture<>();
    CompletionStage<Void> before;
    synchronized (this) {
      before = lastChange;
      lastChange = change;
    }
    // Starts the change on a new thread. This callback may run on the Ratis thread that completed
    // the previous change, and that thread still holds Ratis's locks.
    before.whenComplete((_, _) -> {
      if (!ThreadStarts.tryStart(changes.newThread(() -> begin(plan, change)))) {
        change.completeExceptionally(
            new UnavailableException(
                "the JVM cannot start a thread to change the managers; try again"));
      }
    });
    return change.minimalCompletionStage();
  }

  private void begin(
      Function<List<RaftMember>, MembershipChange> plan, CompletableFuture<Void> change) {
    try {
      node()
          .change(plan.apply(node().members()))
          .whenComplete((_, failure) -> {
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
   * Transfers leadership to the given member. Must be called on the leader.
   *
   * @return a stage that completes after the transfer, or fails with {@link UnavailableException}
   *     if the member does not take over within 10 seconds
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
    closing.countDown();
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
