package platform;

import io.swarm4j.Controller;
import io.swarm4j.SwarmTransaction;
import io.swarm4j.model.Service;
import io.swarm4j.model.UsageReport;
import java.time.Duration;

/**
 * A controller that scales an app to zero after an {@code idle} period without connections, and
 * scales it back up when the app is woken.
 */
record Sleep(Platform platform, Duration idle) implements Controller {

  @Override
  public void reconcile(String host, SwarmTransaction tx) {
    App app = tx.get(platform.apps, host).orElse(null);
    if (app == null) {
      return; // The app was deleted, and its services were deleted with it.
    }
    if (!app.asleep() && !tx.now().isBefore(app.checked().plus(idle))) {
      Service service = tx.in(app.tenant()).service(app.name()).orElseThrow();
      UsageReport usage = platform.servicesOf(app.tenant()).usage(app.name());
      long count = usage.total().connections();
      boolean unused = count == app.connections() && usage.total().openConnections() == 0;
      boolean settled = usage.isComplete() && Platform.stage(service).equals("DONE");
      app = app.checked(tx.now(), count, unused && settled);
      tx.put(platform.apps, host, app);
    }
    platform.apply(app, tx);
    if (!app.asleep()) {
      tx.callAgainAfter(Duration.between(tx.now(), app.checked().plus(idle)));
    }
  }
}
