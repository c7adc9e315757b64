package io.swarm4j.node.internal.rpc;

import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.rpc.ManagerClient.Refusal;
import io.swarm4j.node.internal.rpc.NodeProtocol.WriteOutcome;
import io.swarm4j.node.internal.rpc.NodeProtocol.WriteRequest;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.Backoff;
import io.swarm4j.time.internal.Callbacks;
import io.swarm4j.time.internal.Failures;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.jspecify.annotations.Nullable;

/**
 * Makes gRPC calls to the leader. A call follows redirects from manager to manager. While there is
 * no leader, the call is retried with backoff, or immediately when a new leader becomes known. This
 * class is thread-safe and does not block.
 */
public final class LeaderCalls implements AutoCloseable {
  private static final Duration ONE_TRY = Duration.ofSeconds(5);
  private static final Duration FIRST_PAUSE = Duration.ofMillis(50);

  /**
   * The longest pause between two rounds of attempts. It is short because a lost leader is replaced
   * within about a second, and writes are waiting for the new leader.
   */
  private static final Duration MAX_PAUSE = Duration.ofMillis(100);

  /**
   * How long to keep waiting for a response from a former leader after a new leader is known. A
   * former leader that is still running responds immediately.
   */
  private static final Duration GRACE = Duration.ofMillis(200);

  private static final double JITTER = 0.5;

  private final ManagerClient client;
  private final KnownManagers managers;
  private final Loop loop;
  private final Chance chance;
  private final Set<CompletableFuture<?>> underWay = ConcurrentHashMap.newKeySet();
  // Accessed only on the loop.
  private final Set<Attempt<?>> pausing = new LinkedHashSet<>();
  // The manager address that each attempt is currently calling. Accessed only on the loop.
  private final Map<Attempt<?>, HostPort> asking = new LinkedHashMap<>();
  // Accessed only on the loop.
  private final Map<HostPort, WriteStream> streams = new HashMap<>();
  private volatile boolean closed;

  /**
   * Creates an instance that sends calls through {@code client}, and schedules retries on {@code
   * loop}.
   */
  public LeaderCalls(ManagerClient client, KnownManagers managers, Loop loop, Chance chance) {
    this.client = client;
    this.managers = managers;
    this.loop = loop;
    this.chance = chance;
  }

  /**
   * Calls a method on the leader. Cancelling the returned stage stops further attempts.
   *
   * @param limit how long to keep looking for a leader
   * @return a stage with the leader's response; it fails with the leader's {@link
   *     io.swarm4j.model.SwarmException} if the leader rejects the call, and with {@link
   *     UnavailableException} if no leader is found in time or this node is closed
   */
  public <Q, A> CompletionStage<A> call(MethodDescriptor<Q, A> method, Q request, Duration limit) {
    return call(manager -> client.call(manager, method, request, ONE_TRY), limit);
  }

  /** Calls {@link NodeProtocol#WRITE} on the leader, through a {@link WriteStream} if possible. */
  public CompletionStage<WriteOutcome> write(WriteRequest request, Duration limit) {
    // A unary call that begins just before the limit may also take one more try's time.
    MonotonicTime deadline = MonotonicTime.now(loop).plus(limit.plus(ONE_TRY));
    return call(
        manager -> {
          Refusal own = managers.localRefusal(manager);
          return own == null
              ? streamTo(manager).send(request, deadline)
              : CompletableFuture.failedFuture(own);
        },
        limit);
  }

  private WriteStream streamTo(HostPort manager) {
    if (!streams.containsKey(manager)) {
      // A stream to a former address ends by itself when it is idle.
      streams.keySet().retainAll(managers.candidates());
    }
    return streams.computeIfAbsent(
        manager,
        address -> new WriteStream(client.forWrites(address), address.toString(), loop, ONE_TRY));
  }

  @SuppressWarnings("CollectionUndefinedEquality") // Futures are compared by identity.
  private <A> CompletionStage<A> call(
      Function<HostPort, CompletionStage<A>> oneTry, Duration limit) {
    Attempt<A> attempt = new Attempt<>(oneTry, MonotonicTime.now(loop).plus(limit));
    underWay.add(attempt.answer);
    Callbacks.whenComplete(
        attempt.answer,
        (_, _) -> {
          underWay.remove(attempt.answer);
          attempt.open.forEach(call -> call.cancel(false));
        });
    if (closed) {
      attempt.answer.completeExceptionally(closed());
    } else {
      loop.execute(attempt::round);
    }
    return attempt.answer;
  }

  /**
   * Tells this client that the manager at {@code address} has become the leader. Calls that are
   * pausing before a retry are sent to that manager immediately. Calls that still await a response
   * from another manager are retried after a short grace period, because the other manager may
   * never respond.
   */
  public void ledBy(String address) {
    managers.leads(address);
    HostPort leader = HostPort.parse(address);
    loop.execute(() -> {
      asking.forEach((attempt, asked) -> {
        if (!asked.equals(leader)) {
          attempt.abandonSoon();
        }
      });
      List.copyOf(pausing).forEach(Attempt::round);
    });
  }

  public boolean isClosed() {
    return closed;
  }

  /**
   * Fails all pending and future calls, because the loop may stop before their responses arrive.
   * This method is idempotent.
   */
  @Override
  public void close() {
    closed = true;
    underWay.forEach(answer -> answer.completeExceptionally(closed()));
  }

  private static UnavailableException closed() {
    return new UnavailableException("this node is closed");
  }

  /**
   * The state of one call while it tries one manager after another. It must be used only on the
   * loop.
   */
  private final class Attempt<A> {
    private final Function<HostPort, CompletionStage<A>> oneTry;
    private final MonotonicTime deadline;
    private final CompletableFuture<A> answer = new CompletableFuture<>();
    private final ArrayDeque<HostPort> next = new ArrayDeque<>();
    private final Set<HostPort> tried = new LinkedHashSet<>();

    /** The calls to managers that have not been answered yet. Any thread may cancel them. */
    private final Set<CompletableFuture<A>> open = ConcurrentHashMap.newKeySet();

    private final Backoff pauses = Backoff.doubling(FIRST_PAUSE, MAX_PAUSE);
    private int rounds;
    private int tries;
    private @Nullable Refusal last;

    /**
     * Whether a retry of the call may succeed. This is true if at least one manager has failed with
     * a possibly temporary error during the current pass over all managers.
     */
    private boolean retryMayHelp;

    Attempt(Function<HostPort, CompletionStage<A>> oneTry, MonotonicTime deadline) {
      this.oneTry = oneTry;
      this.deadline = deadline;
    }

    void round() {
      rounds++;
      pausing.remove(this);
      next.clear();
      tried.clear();
      retryMayHelp = false;
      next.addAll(managers.candidates());
      step();
    }

    @SuppressWarnings("CollectionUndefinedEquality") // a try is equal to itself only
    private void step() {
      if (answer.isDone()) {
        return; // Stops trying managers, because the call was cancelled.
      }
      HostPort target = next.poll();
      while (target != null && !tried.add(target)) {
        target = next.poll();
      }
      if (target == null) {
        pauseOrGiveUp();
        return;
      }
      HostPort asked = target;
      int present = ++tries;
      asking.put(this, asked);
      CompletableFuture<A> call = oneTry.apply(asked).toCompletableFuture();
      open.add(call);
      var _ =
          call.whenComplete((value, failure) -> {
            open.remove(call);
            loop.execute(() -> end(present, () -> answered(asked, value, failure)));
          });
      if (answer.isDone()) {
        call.cancel(false);
      }
    }

    /**
     * Gives the manager that is being called {@link #GRACE} to respond. If no response arrives in
     * that time, abandons the call and starts trying all managers again.
     */
    void abandonSoon() {
      int present = tries;
      loop.schedule(GRACE, () -> end(present, this::round));
    }

    /**
     * Finishes the current request to a manager and runs {@code then}. A request finishes either
     * when its response arrives or when it is abandoned, so the later of these two events does
     * nothing.
     *
     * @param which the sequence number of the request; nothing happens if a newer request has been
     *     sent
     */
    private void end(int which, Runnable then) {
      if (which == tries && asking.remove(this) != null) {
        then.run();
      }
    }

    private void answered(HostPort asked, @Nullable A value, @Nullable Throwable failure) {
      if (value != null) {
        managers.leads(asked.toString());
        answer.complete(value);
      } else if (Failures.cause(java.util.Objects.requireNonNull(failure))
          instanceof Refusal refusal) {
        last = refusal;
        retryMayHelp |= !refusal.isRetryPointless();
        if (!refusal.isTransient()) {
          answer.completeExceptionally(refusal.toException());
          return;
        }
        String leader = refusal.leader();
        if (leader != null) {
          next.addFirst(HostPort.parse(leader));
        }
        step();
      } else {
        answer.completeExceptionally(failure);
      }
    }

    private void pauseOrGiveUp() {
      Duration pause = pauses.next();
      boolean hopeless = last != null && !retryMayHelp;
      if (hopeless || !MonotonicTime.now(loop).plus(pause).isBefore(deadline)) {
        answer.completeExceptionally(
            last == null ? new UnavailableException("no manager is known") : last.toException());
        return;
      }
      int present = rounds;
      pausing.add(this);
      loop.schedule(
          chance.jitter(pause, JITTER),
          () -> {
            if (present == rounds) {
              round();
            }
          });
    }
  }
}
