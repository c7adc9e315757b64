package platform;

import io.swarm4j.Controller;
import io.swarm4j.SwarmTransaction;
import io.swarm4j.model.Usage;
import java.time.Duration;

/**
 * A controller that periodically adds a usage sample to each tenant's bill. The bill stores the
 * time of its last sample, so a new leader continues where the previous one stopped.
 */
record Billing(Platform platform) implements Controller {
  static final Duration PERIOD = Duration.ofSeconds(2);

  @Override
  public void reconcile(String tenant, SwarmTransaction tx) {
    tx.get(platform.bills, tenant)
        .ifPresent(
            bill -> {
              Duration wait = Duration.between(tx.now(), bill.until().plus(PERIOD));
              if (wait.compareTo(Duration.ZERO) > 0) {
                tx.callAgainAfter(wait);
              } else { // Writing the bill triggers the next call of this controller.
                Usage usage = platform.swarm.scopes().open(tenant).usage().total();
                tx.put(platform.bills, tenant, bill.with(usage, tx.now()));
              }
            });
  }
}
