package platform;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.SimulatedSwarm;
import io.swarm4j.junit.SwarmSetup;
import io.swarm4j.junit.SwarmTest;
import io.swarm4j.model.SwarmException;
import io.swarm4j.sim.FaultScript;
import io.swarm4j.sim.InjectedFault;
import io.swarm4j.sim.SimulatedImage;
import java.time.Duration;
import java.util.List;
import platform.Platform.Release;

/**
 * Tests the platform's controllers on a simulated swarm. Time is virtual, so an hour with faults
 * takes only a moment.
 */
class ControllersTest {
  private static final Duration IDLE = ofMinutes(5);
  private static final String HOST = App.host("acme", "shop");

  static final class Images implements SwarmSetup {
    @Override
    public void simulated(SimulatedSwarm.Builder swarm) {
      swarm.image("migration", SimulatedImage.exits(ofSeconds(10), 0));
      swarm.image("bad-migration", SimulatedImage.exits(ofSeconds(10), 1));
    }
  }

  /** Returns a platform on which one tenant runs two tasks of {@code shop:1}. */
  private static Platform launch(SimulatedSwarm sim) {
    Platform platform = new Platform(sim.swarm());
    platform.control(IDLE);
    platform.signUp("acme", new Platform.Tenant("hash"));
    platform.deploy("first", "acme", "shop", new Release("shop:1", "migration", 2));
    sim.pass(ofSeconds(30));
    assertThat(running(platform)).containsExactly("shop:1", "shop:1");
    return platform;
  }

  private static List<String> running(Platform platform) {
    return platform.status("acme", "shop").running();
  }

  @SwarmTest(managers = 3, workers = 2, seeds = 3, setup = Images.class)
  void appSleepsAndWakesWhileLeadersFail(SimulatedSwarm sim, FaultScript faults) {
    Platform platform = launch(sim);

    faults.during(ofMinutes(4), ofMinutes(6), InjectedFault.leaderLoss());
    faults.withProbability(0.05, ofSeconds(10), InjectedFault.leadershipLoss());
    sim.pass(ofMinutes(20));
    assertThat(running(platform)).isEmpty();

    platform.wake(HOST);
    faults.now(InjectedFault.leaderLoss());
    sim.pass(ofMinutes(2));
    assertThat(running(platform)).containsExactly("shop:1", "shop:1");
  }

  @SwarmTest(managers = 3, workers = 2, seeds = 3, setup = Images.class)
  void billContinuesAfterRandomFaults(SimulatedSwarm sim, FaultScript faults) {
    Platform platform = launch(sim);
    Bill before = platform.bills.get("acme");

    faults.random(ofMinutes(2), 5);
    sim.pass(ofMinutes(2));
    sim.cluster().heal();
    sim.pass(ofMinutes(2));

    Bill after = platform.bills.get("acme");
    assertThat(Duration.between(before.until(), after.until()))
        .isBetween(ofMinutes(4).minusSeconds(5), ofMinutes(4).plusSeconds(5));
  }

  @SwarmTest(managers = 3, workers = 2, seeds = 3, setup = Images.class)
  void heldReleaseKeepsTheAppAwakeAndOutlivesTheLeader(SimulatedSwarm sim, FaultScript faults) {
    Platform platform = launch(sim);

    platform.deploy("second", "acme", "shop", new Release("shop:2", "migration", 2));
    faults.at(ofSeconds(30), InjectedFault.leaderLoss());
    sim.pass(IDLE.multipliedBy(3));
    assertThat(running(platform)).containsExactly("shop:1", "shop:1", "shop:2");

    platform.servicesOf("acme").promote("shop");
    sim.pass(ofMinutes(1));
    assertThat(running(platform)).containsExactly("shop:2", "shop:2");
  }

  @SwarmTest(managers = 3, workers = 2, setup = Images.class)
  void failedMigrationAbortsTheReleaseForGood(SimulatedSwarm sim) {
    Platform platform = launch(sim);
    Release bad = new Release("shop:2", "bad-migration", 2);

    platform.deploy("second", "acme", "shop", bad);
    sim.pass(ofSeconds(30));
    platform.deploy("second", "acme", "shop", bad); // This repeats the request with the same id.

    assertThat(platform.status("acme", "shop").stage()).isEqualTo("DONE");
    assertThat(running(platform)).containsExactly("shop:1", "shop:1");

    sim.pass(IDLE.multipliedBy(3));
    assertThat(running(platform)).isEmpty();
    platform.wake(HOST);
    sim.pass(ofSeconds(30));
    assertThat(running(platform)).containsExactly("shop:1", "shop:1");
    // The migration ran once for each of the two releases.
    assertThat(platform.servicesOf("acme").tasks("shop-migrate")).hasSize(2);

    platform.deploy("third", "acme", "shop", bad); // A new request id retries the release.
    assertThat(platform.status("acme", "shop").stage()).isEqualTo("JOBS");
  }

  @SwarmTest(managers = 1, workers = 2, setup = Images.class)
  void releaseBeyondTheQuotaStoresNothing(SimulatedSwarm sim) {
    Platform platform = launch(sim);
    Release large = new Release("blog:1", "migration", 50);

    assertThatThrownBy(() -> platform.deploy("large", "acme", "blog", large))
        .isInstanceOf(SwarmException.class)
        .hasMessageContaining("quota");

    assertThat(platform.apps.list()).hasSize(1);
    assertThat(platform.servicesOf("acme").list()).hasSize(2);
  }

  @SwarmTest(managers = 1, workers = 2, setup = Images.class)
  void allThatATenantHasGoesWithIt(SimulatedSwarm sim) {
    Platform platform = launch(sim);

    platform.tenants.remove("acme");
    sim.pass(ofMinutes(1));

    assertThat(platform.apps.list()).isEmpty();
    assertThat(platform.bills.list()).isEmpty();
    assertThat(sim.swarm().scopes().list()).isEmpty();
    assertThat(sim.swarm().view().tasks()).isEmpty();
  }
}
