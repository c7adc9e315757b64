package io.swarm4j.engine.internal.callers;

import io.swarm4j.Swarm;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.Endpoint;
import io.swarm4j.engine.internal.Permission;
import io.swarm4j.engine.internal.budget.ClientBudget;
import io.swarm4j.engine.internal.http.Request;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.proxy.LocalEngine;
import io.swarm4j.engine.internal.routes.EventHub;
import io.swarm4j.internal.host.Host;
import io.swarm4j.model.Node;
import io.swarm4j.model.ScopeId;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.os.internal.HeapShare;
import io.swarm4j.os.internal.HeapUse;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Confinement;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an Engine API endpoint, with its rate and memory limits, for each scope that has sent a
 * request recently. All endpoints share one watch on the swarm, so a commit causes no work for the
 * scopes that it does not affect. This class is thread-safe.
 */
final class Tenants implements ChangeFeed.Listener, AutoCloseable {

  /**
   * The maximum number of tenant requests that are processed concurrently. The limit depends on the
   * heap size, because each request holds copies of the objects that it reads or writes.
   */
  private static final int MAX_CONCURRENT_REQUESTS = (int) HeapShare.of(48 << 20, 2, 512);

  /**
   * The maximum time that a tenant's request waits when too many other requests are being
   * processed. After this time the request runs despite the concurrency limit, so that blocked
   * requests cannot stall it indefinitely.
   */
  private static final Duration TURN_TIMEOUT = Duration.ofSeconds(10);

  /**
   * The maximum rate-limiting delay for a request with a large body. If the delay would be longer,
   * the request is rejected instead of being kept in memory.
   */
  private static final Duration MAX_DELAY_OF_LARGE = Duration.ofSeconds(2);

  private static final int LARGE_BODY = 16 << 10;
  private static final Duration IDLE_EXPIRY = Duration.ofHours(1);

  private final Swarm operator;
  private final Host whole;
  private final Loop loop;
  private final ResponseBufferLimiter backlog;
  private final int maxOpen;
  private final @Nullable LocalEngine engine;
  private final Semaphore turnsOfAll = new Semaphore(MAX_CONCURRENT_REQUESTS, true);
  private final AtomicLong unsent = new AtomicLong();
  private final Map<String, Tenant> byScope = new ConcurrentHashMap<>();
  private AutoCloseable watch = () -> {};
  private boolean closed;

  Tenants(Swarm operator, Loop loop, ClientBudget budget, @Nullable LocalEngine engine) {
    this.engine = engine;
    this.maxOpen = budget.streamsOfScope();
    this.backlog = new ResponseBufferLimiter(loop, budget.bufferedBytes());
    this.loop = loop;
    this.operator = operator;
    this.whole = Access.host(operator);
    follow();
  }

  private synchronized void follow() {
    if (!closed) {
      watch = whole.watches().follow(whole.known().revision(), _ -> true, this);
    }
  }

  /**
   * Returns the Engine API handler and rate limits for a scope, and creates them on first use.
   *
   * @param id the id of the scope, or null for the default scope
   * @throws io.swarm4j.model.NotFoundException if the scope has been removed
   */
  Tenant of(@Nullable ScopeId id) {
    Swarm confined = id == null ? operator : operator.scopes().open(id);
    return byScope.compute(
        confined.scope(),
        (_, known) -> {
          Tenant tenant =
              known != null && Objects.equals(known.id, id) ? known : new Tenant(confined, id);
          tenant.used = confined.time().now();
          return tenant;
        });
  }

  @Override
  public void changed(Commit commit, List<Change> changes) {
    changes.stream()
        .map(change -> change.latest().scope())
        .distinct()
        .map(byScope::get)
        .filter(Objects::nonNull)
        .forEach(tenant -> tenant.events.changed(commit, changes));
  }

  @Override
  public void lost(long revision) {
    follow();
    byScope.values().forEach(tenant -> tenant.events.lost(revision));
  }

  /**
   * Discards the per-tenant state for each tenant whose scope was removed or has been idle for
   * {@link #IDLE_EXPIRY}. That state holds no resources other than memory, so it does not need to
   * be closed.
   */
  void forgetUnused(Instant now) {
    View view = whole.known();
    for (String scope : byScope.keySet()) {
      byScope.computeIfPresent(scope, (_, tenant) -> tenant.isUnused(view, now) ? null : tenant);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    Closeables.quietly(watch);
    // Aborts the tenants' event streams by reporting to them that events were lost.
    byScope.values().forEach(tenant -> tenant.events.lost(0));
    byScope.clear();
  }

  private static <T> T withPermit(Semaphore turns, Supplier<T> work) {
    boolean acquired = false;
    try {
      acquired = turns.tryAcquire(TURN_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      return work.get();
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
      throw new ApiException(
          503, "this manager is shutting down; send the request to another manager");
    } finally {
      if (acquired) {
        turns.release();
      }
    }
  }

  /**
   * The endpoint of one scope, together with its rate limits and its count of open requests and
   * streams.
   */
  final class Tenant {
    private final @Nullable ScopeId id;
    private final String scope;
    private final Endpoint endpoint;
    private final ChangeFeed.Listener events;
    private final AtomicInteger open = new AtomicInteger();
    private final RateLimiter rate;
    private final Bandwidth bandwidth = new Bandwidth(loop, unsent);
    private final Semaphore turns = new Semaphore(MAX_CONCURRENT_REQUESTS / 2, true);
    private Instant used = Instant.MIN;

    private Tenant(Swarm confined, @Nullable ScopeId id) {
      EventHub hub = new EventHub(null);
      this.id = id;
      this.scope = confined.scope();
      this.rate = new RateLimiter(confined.time().nanoTime());
      this.endpoint =
          new Endpoint(
              new ScopeSeat(
                  confined, id == null ? null : new TenantRegistries(operator, scope, engine)),
              hub);
      this.events = Confinement.of(hub, change -> !(change.latest() instanceof Node), id);
    }

    String scope() {
      return scope;
    }

    /**
     * Charges a request to the scope's rate limit, and returns how long the request must be
     * delayed. The default scope has no rate limit.
     *
     * @throws ApiException 429 if the request has a large body and would be delayed for too long
     */
    Duration delay(Request request, long now) {
      Duration delay = id == null ? Duration.ZERO : rate.acquire(now);
      if (request.body().length > LARGE_BODY && delay.compareTo(MAX_DELAY_OF_LARGE) > 0) {
        throw new ApiException(
            429,
            "this scope has exceeded its request rate limit; try again in "
                + (delay.toSeconds() + 1)
                + " s");
      }
      return delay;
    }

    /**
     * Handles a request within the concurrency limits of the scope and of all scopes. This method
     * blocks while it waits for a permit.
     */
    CompletionStage<Response> answer(Request request, Permission permission) {
      if (id == null) {
        return endpoint.answer(request, permission);
      }
      if (request.upload() != null) {
        request.upload().pace(bandwidth::awaitTurn);
      }
      rate.transferred(request.body().length, 0, loop.nanoTime());
      return withPermit(turns, () -> withPermit(turnsOfAll, () -> work(request, permission)));
    }

    private CompletionStage<Response> work(Request request, Permission permission) {
      long begun = loop.nanoTime();
      CompletionStage<Response> answer;
      try {
        answer = endpoint.answer(request, permission);
      } catch (RuntimeException refusal) {
        answer = CompletableFuture.failedFuture(refusal);
      }
      long took = loop.nanoTime() - begun;
      return answer
          .whenComplete((response, _) -> count(request, response, took))
          .thenApply(response -> limit(request, response));
    }

    private Response limit(Request request, Response response) {
      Response paced = isRead(request) ? bandwidth.limit(response) : response;
      if (response instanceof Response.Streamed streamed
          && streamed.source() instanceof HeapUse source) {
        return backlog.count(scope, paced, source);
      }
      return backlog.count(
          scope, paced, response instanceof Response.Whole answer ? answer.body().length : 0);
    }

    private void count(Request request, @Nullable Response response, long took) {
      long now = loop.nanoTime();
      if (response instanceof Response.Whole whole) {
        rate.transferred(0, whole.body().length, now);
      }
      if (response != null && response.status() < 400 && !isRead(request)) {
        rate.wrote(now);
      } else {
        rate.worked(took, now);
      }
    }

    private static boolean isRead(Request request) {
      return List.of("GET", "HEAD").contains(request.method());
    }

    /**
     * Checks that the scope may open another request or stream.
     *
     * @throws ApiException 429 if the scope has reached its limit of open requests and streams
     */
    void requireRoom() {
      if (open.get() >= maxOpen) {
        throw new ApiException(
            429,
            "this scope has "
                + maxOpen
                + " requests and streams open at this manager; close some, and try again");
      }
    }

    /**
     * Counts a request or stream as open, and returns the action that counts it as closed. The
     * caller must run the action exactly once.
     */
    Runnable opened() {
      open.incrementAndGet();
      return open::decrementAndGet;
    }

    private boolean isUnused(View view, Instant now) {
      return (id != null && view.scope(id) == null)
          || (open.get() == 0 && used.plus(IDLE_EXPIRY).isBefore(now));
    }
  }
}
