package io.swarm4j.internal.nodes;

import io.swarm4j.Rebalance;
import io.swarm4j.RebalancePlan;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.plan.RebalancePlanner;
import io.swarm4j.internal.runtime.SwarmOptions;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Rebalancing;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements {@link Rebalance} as transactions on the leader. */
public record RebalanceApi(Host host) implements Rebalance {
  private static final Logger LOG = LoggerFactory.getLogger(RebalanceApi.class);

  @Override
  public RebalancePlan plan() {
    return plan(host.view());
  }

  private RebalancePlan plan(State state) {
    SwarmOptions options = host.options();
    return RebalancePlanner.plan(state, options.placement(), host.now());
  }

  @Override
  public Rebalancing apply(RebalancePlan plan) {
    return host.join(applyAsync(plan));
  }

  @Override
  public CompletionStage<Rebalancing> applyAsync(RebalancePlan plan) {
    return host.submit(tx -> {
      if (!plan(tx).moves().equals(plan.moves())) {
        throw new ConflictException(
            "the swarm has changed since revision "
                + plan.revision()
                + ", and other tasks would move now; make the plan again");
      }
      return start(tx);
    });
  }

  @Override
  public Rebalancing start() {
    return host.join(startAsync());
  }

  @Override
  public CompletionStage<Rebalancing> startAsync() {
    return host.submit(RebalanceApi::start);
  }

  private static Rebalancing start(Transaction tx) {
    Rebalancing present = tx.cluster().rebalancing();
    return present != null && present.isUnderWay() ? present : put(tx, Rebalancing.begun(tx.now()));
  }

  private static Rebalancing put(Transaction tx, Rebalancing rebalancing) {
    tx.put(tx.cluster().withRebalancing(rebalancing));
    return rebalancing;
  }

  @Override
  public Rebalancing cancel() {
    return host.join(cancelAsync());
  }

  @Override
  public CompletionStage<Rebalancing> cancelAsync() {
    return host.submit(tx -> {
      Rebalancing present = tx.cluster().rebalancing();
      if (present == null || !present.isUnderWay()) {
        throw new ConflictException(
            present == null
                ? "there is no rebalancing to cancel"
                : "there is no rebalancing to cancel; the last one ended at " + present.ended());
      }
      return put(tx, present.ended(tx.now(), "cancelled"));
    });
  }

  @Override
  public Optional<Rebalancing> last() {
    return Optional.ofNullable(host.view().cluster().rebalancing());
  }

  @Override
  public boolean await(Duration timeout) {
    return report(host.watches().await(view -> !isUnderWay(view), timeout));
  }

  @Override
  public CompletionStage<Boolean> awaitAsync(Duration timeout) {
    return host.watches().awaitAsync(view -> !isUnderWay(view), timeout).thenApply(this::report);
  }

  /** Logs the problems of the services if a wait has timed out, and returns its result. */
  private boolean report(boolean ended) {
    if (!ended) {
      View view = host.known();
      List<String> problems =
          view.services().stream()
              .filter(service -> !service.isRemoved())
              .flatMap(service ->
                  host
                      .convergenceOf(view, service, Duration.ZERO)
                      .account(service)
                      .problems()
                      .stream())
              .limit(5)
              .map(Object::toString)
              .toList();
      LOG.warn(
          "the wait for the rebalancing has timed out; {}",
          problems.isEmpty() ? "tasks are still moving" : String.join("; ", problems));
    }
    return ended;
  }

  private static boolean isUnderWay(State state) {
    Rebalancing present = state.cluster().rebalancing();
    return present != null && present.isUnderWay();
  }
}
