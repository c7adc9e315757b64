package io.swarm4j.raft.internal;

import io.swarm4j.model.UnavailableException;
import io.swarm4j.os.internal.HeapShare;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.store.internal.seal.Seal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Queues and batches the entries that the leader proposes to Raft. An entry is sent immediately if
 * nothing is in flight. Entries that are queued in the meantime are sent together in the next
 * batch.
 *
 * <p>Entries keep their order. Each entry builds on the previous entry, so after one fails, all
 * later entries fail until leadership is gained again.
 *
 * <p>This class is thread-safe. Only one thread sends at a time, and no lock is held during
 * callbacks.
 */
final class Proposals {
  /** Number of changed objects at which a batch is full. */
  static final int FULL_CHANGES = 200;

  /** The size in bytes at which a batch of entries for the Raft log is full. */
  static final int FULL_BYTES = 3 << 19; // 1.5 MiB

  /**
   * Maximum encoded size of one store entry, in bytes. It leaves room for framing and encryption
   * within Ratis's limit.
   */
  static final int MAX_LENGTH = RatisSettings.MAX_ENTRY_LENGTH - (1 << 16);

  /** Maximum number of batches in flight at the same time. */
  private static final int MAX_IN_FLIGHT = 8;

  /**
   * The memory limit for encoded log entries, in bytes. It applies separately to the entries in
   * flight and to the queued entries.
   *
   * <p>If the entries in flight exceed the limit, the next batch waits. If the queued entries
   * exceed it, further entries are queued without their encoding and are encoded again when they
   * are sent. Their objects take no extra memory, because the state holds them anyway.
   */
  private static final long MAX_ENCODED = HeapShare.of(64, FULL_BYTES, 64 << 20);

  private final Function<Proposal, CompletionStage<Boolean>> sender;
  private final Seal seal;
  private final Runnable onFailure;
  private final ArrayDeque<Waiting> queue = new ArrayDeque<>();
  private int queuedChanges;
  private long queuedBytes;
  private long bytesInFlight;
  private int inFlight;
  private boolean sending;
  private long term = -1;

  /**
   * Creates a queue for entries that are to be appended to the Raft log. The queue rejects all
   * entries until {@link #begin} is called.
   *
   * @param sender appends a batch of entries to the Raft log, and returns a stage that completes
   *     with whether they were accepted. It must append batches in the order of the calls, and must
   *     not block
   * @param onFailure called when entries of the current term could not be appended. The queue then
   *     rejects all entries until this manager becomes leader again. The callback must not block
   */
  Proposals(Function<Proposal, CompletionStage<Boolean>> sender, Seal seal, Runnable onFailure) {
    this.sender = sender;
    this.onFailure = onFailure;
    this.seal = seal;
  }

  /**
   * Starts accepting entries for a new leadership term, and fails any entries that are still
   * queued.
   */
  void begin(long newTerm) {
    restart(newTerm, "a new leadership term began before the change was sent", null);
  }

  /** Fails all queued entries, and rejects new entries until {@link #begin} is called. */
  void end(String why, @Nullable Throwable cause) {
    restart(-1, why, cause);
  }

  private void restart(long newTerm, String why, @Nullable Throwable cause) {
    List<Waiting> dropped;
    synchronized (this) {
      dropped = new ArrayList<>(queue);
      queue.clear();
      queuedChanges = 0;
      queuedBytes = 0;
      inFlight = 0;
      bytesInFlight = 0;
      term = newTerm;
    }
    fail(dropped, why, cause);
  }

  private static void fail(List<Waiting> entries, String why, @Nullable Throwable cause) {
    entries.forEach(entry ->
        entry.done.completeExceptionally(
            cause == null ? new UnavailableException(why) : new UnavailableException(why, cause)));
  }

  CompletionStage<@Nullable Void> propose(LogEntry entry) {
    byte[] bytes = Batch.encode(entry);
    if (bytes.length > MAX_LENGTH) {
      return refuse(entry, bytes.length);
    }
    CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    synchronized (this) {
      if (entry.term() != term) {
        return CompletableFuture.failedFuture(
            new UnavailableException("this manager does not lead in term " + entry.term()));
      }
      queue.add(new Waiting(entry, bytes.length, queuedBytes < MAX_ENCODED ? bytes : null, done));
      queuedChanges += entry.size();
      queuedBytes += bytes.length;
    }
    send();
    return done;
  }

  /**
   * Rejects an entry that is too large for the Raft log, and stops the queue. The store has already
   * applied the entry to its uncommitted state, on which later entries depend. The store must
   * therefore give up leadership and discard that state.
   */
  private CompletionStage<@Nullable Void> refuse(LogEntry entry, int length) {
    String why =
        String.format(
            Locale.ROOT,
            "a change of %d objects needs a log entry of %d bytes, but the limit is %d bytes; split"
                + " the change into several steps",
            entry.size(),
            length,
            MAX_LENGTH);
    end(why, null);
    onFailure.run();
    return CompletableFuture.failedFuture(new UnavailableException(why));
  }

  private void send() {
    for (Load next = take(); next != null; next = take()) {
      Load load = next;
      CompletionStage<Boolean> sent;
      try {
        sent = sender.apply(load.seal(seal));
      } catch (RuntimeException fault) {
        sent = CompletableFuture.failedFuture(fault);
      }
      synchronized (this) {
        sending = false;
      }
      sent.whenComplete((accepted, failure) -> ended(load, accepted, failure));
    }
  }

  /**
   * Removes the next batch from the queue and makes the caller the only sending thread. Returns
   * null if nothing can be sent now.
   */
  private synchronized @Nullable Load take() {
    boolean full = queuedChanges >= FULL_CHANGES || queuedBytes >= FULL_BYTES;
    boolean free =
        inFlight == 0 || (full && inFlight < MAX_IN_FLIGHT && bytesInFlight < MAX_ENCODED);
    if (sending || queue.isEmpty() || !free) {
      return null;
    }
    sending = true;
    inFlight++;
    List<Waiting> taken = new ArrayList<>();
    int changes = 0;
    int bytes = 0;
    for (Waiting next = queue.peek(); next != null; next = queue.peek()) {
      changes += next.entry.size();
      bytes += next.length;
      if (!taken.isEmpty() && (changes > FULL_CHANGES || bytes > FULL_BYTES)) {
        break;
      }
      queue.remove();
      queuedChanges -= next.entry.size();
      queuedBytes -= next.length;
      bytesInFlight += next.length;
      taken.add(next);
    }
    return new Load(term, taken);
  }

  private void ended(Load load, @Nullable Boolean accepted, @Nullable Throwable failure) {
    if (failure == null && Boolean.TRUE.equals(accepted)) {
      load.entries.forEach(entry -> entry.done.complete(null));
      synchronized (this) {
        if (term == load.term) {
          inFlight--;
          bytesInFlight -= load.entries.stream().mapToLong(Waiting::length).sum();
        }
      }
      send();
      return;
    }
    String why =
        failure == null
            ? "the managers rejected the change because it was proposed in an earlier leadership"
                + " term"
            : "it is not known whether the change was committed: " + failure.getMessage();
    fail(load.entries, why, failure);
    boolean present;
    synchronized (this) {
      present = term == load.term;
    }
    if (present) {
      end(why, failure);
      onFailure.run();
    }
  }

  @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
  private record Waiting(
      LogEntry entry, int length, byte @Nullable [] kept, CompletableFuture<@Nullable Void> done) {
    byte[] bytes() {
      return kept == null ? Batch.encode(entry) : kept;
    }
  }

  private record Load(long term, List<Waiting> entries) {

    Proposal seal(Seal seal) {
      byte[] clear = Batch.join(entries.stream().map(Waiting::bytes).toList());
      return new Proposal(
          entries.stream().map(Waiting::entry).toList(),
          seal.seal(clear, ReplicaStateMachine.ENTRY));
    }
  }
}
