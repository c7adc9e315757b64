package io.swarm4j.network.internal.lb;

import io.swarm4j.model.Check;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.network.internal.BackendConnections;
import io.swarm4j.network.internal.BackendRelays;
import io.swarm4j.network.internal.LoopThreads;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A layer-4 load balancer in user space. It listens on the addresses of its configuration, and
 * relays each TCP connection or UDP flow to one backend.
 *
 * <p>All methods may be called from any thread. The returned stages complete on a thread of the
 * balancer, so dependent actions must not block. Use the {@code Async} variants for slow work.
 *
 * <p>The balancer owns its daemon threads, which are named {@code swarm-lb-<name>-<n>}, and stops
 * them in {@link #close}.
 */
public final class Balancer implements AutoCloseable {
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  private final Counters counters = new Counters();
  private final LoopThreads threads;
  private final List<ProxyLoop> loops;
  private final ProxyLoop control;
  private final BalancerReconciler reconciler;
  private volatile boolean closed;

  private Balancer(Builder builder) {
    threads = new LoopThreads("swarm-lb-" + builder.name + "-");
    loops =
        IntStream.range(0, builder.threads)
            .mapToObj(
                _ -> new ProxyLoop(threads, builder.transport, counters, builder.connectTimeout))
            .toList();
    loops.forEach(loop -> loop.relayThrough(builder.relays));
    control = loops.getFirst();
    reconciler = new BalancerReconciler(loops);
  }

  /**
   * Returns a builder for a balancer.
   *
   * @param name distinguishes the balancer's threads from the threads of other balancers in this
   *     process
   * @throws io.swarm4j.model.InvalidSpecException if the name is blank
   */
  public static Builder builder(String name) {
    return new Builder(name);
  }

  /**
   * Replaces the configuration. Established TCP connections stay open, even if their backend or
   * frontend is no longer in the configuration.
   *
   * <p>The stage completes when the configuration is in effect on all threads. By then, new
   * addresses accept connections, removed addresses are closed, and no new connection goes to a
   * removed backend. A connection that was still being established to such a backend has been moved
   * to another.
   *
   * <p>An address that cannot be bound does not prevent the rest from taking effect. It is reported
   * in the result, and the next call tries it again.
   *
   * <p>A configuration with a lower revision than the current one changes nothing, and completes
   * with the result of the current one. A configuration with the same revision is applied again.
   *
   * @return a stage with the result; it fails with an {@link UnavailableException} if the balancer
   *     is closed
   */
  public CompletionStage<Applied> apply(BalancerConfig config) {
    return request(result -> reconciler.submit(config, result));
  }

  private CompletionStage<Applied> request(Consumer<CompletableFuture<Applied>> submit) {
    CompletableFuture<Applied> result = new CompletableFuture<>();
    try {
      control.execute(() -> {
        if (closed) {
          result.completeExceptionally(closedException());
        } else {
          submit.accept(result);
        }
      });
    } catch (RejectedExecutionException _) {
      result.completeExceptionally(closedException());
    }
    return result.minimalCompletionStage();
  }

  /**
   * Waits until a backend has no connections in any frontend. Call this method after {@link #apply}
   * has removed the backend, because the backend may otherwise get new connections at any time.
   *
   * @param deadline the maximum time to wait
   * @return a stage that completes with true as soon as the backend has no connections, or with
   *     false when the deadline passes. An unknown backend has no connections
   */
  public CompletionStage<Boolean> drained(String backendId, Duration deadline) {
    BackendState backend = reconciler.backends().get(backendId);
    if (backend == null || closed) {
      return CompletableFuture.<Boolean>completedStage(true);
    }
    CompletableFuture<Boolean> idle = backend.idle();
    return (idle.isDone() ? idle : limit(idle, backend, deadline)).minimalCompletionStage();
  }

  private CompletableFuture<Boolean> limit(
      CompletableFuture<Boolean> idle, BackendState backend, Duration deadline) {
    try {
      Future<?> timer =
          control.schedule(() -> idle.complete(false), deadline.toNanos(), TimeUnit.NANOSECONDS);
      return idle.whenComplete((_, _) -> {
        backend.forget(idle);
        cancel(timer);
      });
    } catch (RejectedExecutionException _) {
      idle.complete(true);
      return idle;
    }
  }

  private static void cancel(Future<?> timer) {
    try {
      timer.cancel(false);
    } catch (RejectedExecutionException _) {
      // Ignores the exception. The event loop rejects the cancellation only if the balancer is
      // closed, and closing has already discarded the timer.
    }
  }

  /**
   * Closes all connections of a backend in all frontends. Connections that are still being
   * established move to another backend. Use this method when {@link #drained} reports that the
   * connections did not close in time.
   *
   * <p>Data that the backend has already sent still reaches the client. The client then sees a
   * reset, or a normal end of stream if the backend closed the connection normally.
   *
   * @return a stage that completes once every thread of the balancer has cut the backend's
   *     connections
   */
  public CompletionStage<Void> cut(String backendId) {
    return CompletableFuture.allOf(
        loops.stream()
            .map(loop -> CompletableFuture.runAsync(() -> loop.cut(backendId), executor(loop)))
            .toArray(CompletableFuture[]::new));
  }

  /**
   * Returns an executor that runs work on the loop, or on the calling thread if the loop has
   * already shut down.
   */
  private static Executor executor(ProxyLoop loop) {
    return work -> {
      try {
        loop.execute(work);
      } catch (RejectedExecutionException _) {
        // Runs the work on the calling thread, because the event loop has shut down. This is safe,
        // because the loop has no connections left.
        work.run();
      }
    };
  }

  /**
   * Returns the open addresses and their backends, read from the running listeners. While a
   * configuration is being applied, the result may mix the old and the new configuration.
   *
   * @return a stage with the result; it fails with an {@link UnavailableException} if the balancer
   *     is closed
   */
  public CompletionStage<List<Serving>> serving() {
    CompletableFuture<List<Serving>> result = new CompletableFuture<>();
    try {
      control.execute(() -> result.complete(reconciler.serving()));
    } catch (RejectedExecutionException _) {
      result.completeExceptionally(closedException());
    }
    return result.minimalCompletionStage();
  }

  /**
   * Returns the connection counts of the backends, and resets the counts of accepted connections so
   * that each connection is reported once.
   *
   * @param all true for all backends, false for only the backends that were removed from the
   *     configuration
   */
  public List<BackendConnections> takeConnections(boolean all) {
    return reconciler.takeConnections(all);
  }

  /** Returns the current statistics of the balancer. */
  public BalancerStats stats() {
    Map<String, BalancerStats.FrontendStats> frontends = new TreeMap<>();
    reconciler.frontends().forEach((id, state) -> frontends.put(id, state.stats()));
    Map<String, Integer> backends = new TreeMap<>();
    reconciler.backends().forEach((id, state) -> backends.put(id, state.active()));
    return new BalancerStats(
        counters.accepted.sum(),
        counters.refused.sum(),
        counters.connectFailures.sum(),
        new TreeMap<>(frontends),
        new TreeMap<>(backends));
  }

  /**
   * Closes all listening sockets and connections, and stops the balancer's threads. This method
   * waits for the threads to exit, with a timeout of five seconds for each step, unless it is
   * called from one of these threads. It may be called more than once.
   */
  @Override
  public void close() {
    if (!closed) {
      closed = true;
      try {
        control.execute(reconciler::stop);
      } catch (RejectedExecutionException _) {
        // The control loop rejected the task because another thread has already shut it down. This
        // is harmless, and close() still waits for the threads to exit.
      }
      for (ProxyLoop loop : loops) {
        var _ = loop.shutdownGracefully(0, CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      }
    }
    if (loops.stream().noneMatch(ProxyLoop::inEventLoop)) {
      awaitEnd();
    }
  }

  private void awaitEnd() {
    try {
      // Waits for all event loops to terminate before joining their threads. An event loop starts
      // its thread lazily, possibly at the request of another loop, so joining first could miss a
      // thread that has not started yet.
      for (ProxyLoop loop : loops) {
        loop.awaitTermination(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      }
      threads.join(CLOSE_TIMEOUT);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private static UnavailableException closedException() {
    return new UnavailableException("the balancer is closed");
  }

  /** A builder for a {@link Balancer}. This class is not thread-safe. */
  public static final class Builder {
    private final String name;
    private int threads = 1;
    private Transport transport = Transport.best();
    private Duration connectTimeout = Duration.ofSeconds(2);
    private @Nullable BackendRelays relays;

    private Builder(String name) {
      Check.of("Balancer")
          .that(
              !name.isBlank(),
              "name",
              name,
              "a non-blank name, such as the name of the balancer's node")
          .orThrow();
      this.name = name;
    }

    /**
     * Sets the number of threads that relay traffic. The default is 1. Every thread accepts
     * connections on every TCP address, and a connection stays on the thread that accepted it.
     *
     * @throws io.swarm4j.model.InvalidSpecException if {@code threads} is less than 1
     */
    public Builder threads(int threads) {
      Check.of("Balancer").that(threads >= 1, "threads", threads, "at least 1").orThrow();
      this.threads = threads;
      return this;
    }

    Builder transport(Transport transport) {
      this.transport = transport;
      return this;
    }

    /**
     * Sets how long a backend may take to accept a connection before the next backend is tried. The
     * default is 2 seconds.
     *
     * @throws io.swarm4j.model.InvalidSpecException if the timeout is shorter than one millisecond
     */
    public Builder connectTimeout(Duration connectTimeout) {
      Check.of("Balancer")
          .that(connectTimeout.toMillis() >= 1, "connectTimeout", connectTimeout, "at least 1 ms")
          .orThrow();
      this.connectTimeout = connectTimeout;
      return this;
    }

    /**
     * Sets the fault-injection relays through which the balancer connects to backends. The default
     * is null, which connects directly.
     */
    public Builder relays(@Nullable BackendRelays relays) {
      this.relays = relays;
      return this;
    }

    /** Creates the balancer, which does not listen until it receives a configuration. */
    public Balancer build() {
      return new Balancer(this);
    }
  }

  /** Checks whether a socket has closed unexpectedly, which only a whole configuration repairs. */
  public boolean hasLostListener() {
    return loops.stream().anyMatch(loop -> loop.hasLostListener);
  }

  /**
   * Replaces some frontends, with the guarantees of {@link #apply}. The previous request must have
   * succeeded. The result lists no open addresses, and only the bind failures of the added
   * frontends.
   *
   * @param gone the frontends of the current configuration to remove or replace
   */
  public CompletionStage<Applied> replace(List<Frontend> gone, BalancerConfig added) {
    return request(result -> reconciler.replace(gone, added, result));
  }
}
