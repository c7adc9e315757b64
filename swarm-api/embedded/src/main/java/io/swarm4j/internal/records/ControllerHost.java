package io.swarm4j.internal.records;

import io.swarm4j.Controller;
import io.swarm4j.Records;
import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.runtime.StateAccess;
import io.swarm4j.model.Check;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.SwarmException;
import io.swarm4j.store.View;
import java.time.Duration;
import java.util.Collections;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Runs a user's controller whenever the manager in this process is the leader. This class is
 * thread-safe.
 */
public final class ControllerHost implements Controller.Registration {
  /**
   * How often to check whether the manager in this process is the leader. Polling is needed because
   * this process can replace its manager with a new instance. Safety does not depend on the
   * interval, because each commit checks the leadership itself.
   */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final RecordsApi<?> records;
  private final Controller controller;
  private final Host host;
  private final long since;
  private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
  private volatile @Nullable ControllerTerm term;

  private ControllerHost(Host host, RecordsApi<?> records, Controller controller) {
    this.host = host;
    this.records = records;
    this.controller = controller;
    this.since = records.host().isTenant() ? host.known().revision() : 0;
  }

  public static Controller.Registration start(
      Host user, Records<?> records, Controller controller) {
    Check.of("control").present(controller, "controller").orThrow();
    user.watches().requireOpen();
    ControllerHost started = new ControllerHost(user, RecordsApi.of(user, records), controller);
    var _ = started.closed.whenComplete((_, _) -> started.endTerm());
    user.watches().untilClosed(started.closed);
    user.watches().loop().execute(started::check);
    return started;
  }

  private synchronized void check() {
    if (closed.isDone()) {
      return;
    }
    host.watches().loop().schedule(POLL_INTERVAL, this::check);
    StateAccess state = host.whole().state();
    try {
      ScopeId scope = records.host().scopeId();
      View view = state.known();
      if (scope != null && view.revision() > since && view.scope(scope) == null) {
        close(); // Stops the controller, because its scope has been deleted.
        return;
      }
      Manager leader = state.isLeading() && state.isLed() ? state.manager() : null;
      ControllerTerm present = term;
      if (present != null && !present.isOf(leader)) {
        endTerm();
      }
      if (term == null && leader != null) {
        term = ControllerTerm.begin(host, records, controller, leader);
      }
    } catch (SwarmException noManager) {
      endTerm();
    }
  }

  private synchronized void endTerm() {
    ControllerTerm present = term;
    term = null;
    if (present != null) {
      present.end();
    }
  }

  @Override
  public SortedMap<String, String> problems() {
    ControllerTerm present = term;
    return present == null ? Collections.emptySortedMap() : present.problems();
  }

  @Override
  public void close() {
    closed.complete(true);
  }
}
