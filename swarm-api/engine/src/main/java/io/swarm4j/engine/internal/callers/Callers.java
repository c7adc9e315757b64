package io.swarm4j.engine.internal.callers;

import io.swarm4j.agent.internal.BlockingWork;
import io.swarm4j.engine.NodeSeat;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.PerSwarm;
import io.swarm4j.engine.internal.Permission;
import io.swarm4j.engine.internal.budget.ClientBudget;
import io.swarm4j.engine.internal.budget.ClientConnections;
import io.swarm4j.engine.internal.callers.OpenStreams.Grant;
import io.swarm4j.engine.internal.callers.Tenants.Tenant;
import io.swarm4j.engine.internal.http.Request;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.proxy.LocalEngine;
import io.swarm4j.model.SwarmException;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Actor;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.Callbacks;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Serves the requests that carry a token or a client certificate. The credential is checked for
 * each request, and once a second while the caller has open streams, so that a revocation also
 * closes those streams.
 *
 * <p>Checks and requests run on separate threads from the HTTP server's workers, so that a slow
 * check or request does not delay others. This class is thread-safe.
 */
public final class Callers implements AutoCloseable {
  private static final Duration RECHECK = Duration.ofSeconds(1);
  private static final Duration CHECK_LIMIT = Duration.ofSeconds(10);
  private static final Duration TIDY = Duration.ofMinutes(1);

  private final NodeSeat seat;
  private final Access access;
  private final Authenticator authenticator;
  private final Function<Request, CompletionStage<Response>> operator;
  private final Loop loop;
  private final BlockingWork work;
  private final PerSwarm<Tenants> tenants;
  private final OpenStreams streams = new OpenStreams();
  private final Set<Grant> checking = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean started = new AtomicBoolean();

  /**
   * Creates a handler for requests that carry a token or a client certificate. The periodic checks
   * of these credentials start with the first request.
   *
   * @param access gives unrestricted access to the node and its swarm
   * @param operator handles the requests of callers with full access to the swarm. These callers
   *     are the administrators of the default scope
   */
  public Callers(
      String name,
      Access access,
      Authenticator authenticator,
      ClientBudget budget,
      @Nullable LocalEngine registries,
      Function<Request, CompletionStage<Response>> operator) {
    this.seat = access.seat();
    this.access = access;
    this.authenticator = authenticator;
    this.operator = operator;
    this.loop = seat.time().newLoop(name + "-callers");
    this.work = new BlockingWork(seat.time(), name + "-caller", loop);
    this.tenants = new PerSwarm<>(seat, swarm -> new Tenants(swarm, loop, budget, registries));
  }

  /**
   * Handles a request with the scope and role that its credential grants. The stage fails if the
   * credential is not valid.
   */
  public CompletionStage<Response> answer(
      Request request, Credential credential, ClientConnections.Connection connection) {
    if (!started.getAndSet(true)) {
      every(RECHECK, this::recheck);
      every(TIDY, () -> work.execute(this::tidy));
    }
    return inTime(() -> identify(credential, access.swarm().view()))
        .thenComposeAsync(
            identity ->
                Actor.as(
                    identity.name(),
                    () -> serve(request, new Grant(credential, identity), connection)),
            work);
  }

  private Identity identify(Credential credential, View state) {
    return authenticator.identify(credential, state, seat.time().now());
  }

  private <T> CompletableFuture<T> inTime(Callable<T> check) {
    return work.callWithin(CHECK_LIMIT, () -> Optional.of(check.call()), Optional::<T>empty)
        .thenApply(result -> result.orElseThrow(Callers::late));
  }

  private static ApiException late() {
    return new ApiException(
        503,
        "the credential could not be checked within "
            + CHECK_LIMIT.toSeconds()
            + " s, because no manager leads the swarm or the application's authentication callback"
            + " has not returned; try again later");
  }

  private CompletionStage<Response> serve(
      Request request, Grant grant, ClientConnections.Connection connection) {
    Permission permission = grant.identity().permission();
    if (request.upload() != null) {
      streams.add(grant, request.upload().connection());
    }
    if (permission == Permission.OPERATOR) {
      connection.belongsToOperator();
      return operator
          .apply(request)
          .thenApply(response -> OpenStreams.observed(response, sink -> streams.add(grant, sink)));
    }
    Tenant tenant = tenants.get().of(grant.identity().scope());
    if (!connection.belongsTo(tenant.scope())) {
      throw new ApiException(
          429, "This scope has too many connections. Close some, and try again.");
    }
    tenant.requireRoom();
    Duration delay = tenant.delay(request, seat.time().nanoTime());
    Runnable answered = tenant.opened();
    return after(delay)
        .thenCompose(
            _ -> Actor.as(grant.identity().name(), () -> tenant.answer(request, permission)))
        .whenComplete((_, _) -> answered.run())
        .thenApply(response ->
            OpenStreams.observed(
                response,
                sink -> {
                  streams.add(grant, sink);
                  sink.whenEnded(tenant.opened());
                }));
  }

  private CompletableFuture<Boolean> after(Duration delay) {
    CompletableFuture<Boolean> due = new CompletableFuture<>();
    if (delay.isZero()) {
      due.complete(true);
    } else {
      loop.schedule(delay, () -> work.execute(() -> due.complete(true)));
    }
    return due;
  }

  private void every(Duration period, Runnable task) {
    loop.schedule(
        period,
        () -> {
          every(period, task);
          task.run();
        });
  }

  /**
   * Checks the credentials of all open streams again, and aborts the streams whose identity has
   * changed. Streams are also aborted if the check fails, because the credential may have been
   * revoked.
   */
  private void recheck() {
    List<Grant> due = streams.grants().stream().filter(checking::add).toList();
    if (due.isEmpty()) {
      return;
    }
    CompletableFuture<View> state = inTime(() -> access.swarm().view());
    for (Grant grant : due) {
      Callbacks.whenComplete(
          state.thenCompose(view -> identifyAgain(grant.credential(), view)),
          (identity, _) -> {
            if (!grant.identity().equals(identity)) {
              streams.abort(grant);
            }
            checking.remove(grant);
          });
    }
  }

  private CompletionStage<Identity> identifyAgain(Credential credential, View state) {
    // Applies a timeout only if the check may call the application's authentication callback. A
    // certificate that the swarm has issued is checked without that callback.
    return credential instanceof Credential.Issued
        ? CompletableFuture.completedFuture(identify(credential, state))
        : inTime(() -> identify(credential, state));
  }

  private void tidy() {
    try {
      tenants.get().forgetUnused(loop.now());
    } catch (SwarmException noManager) {
      tenants.close();
    }
  }

  @Override
  public void close() {
    loop.close();
    work.close();
    tenants.close();
  }
}
