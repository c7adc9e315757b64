package shop;

import io.swarm4j.Swarm;
import io.swarm4j.junit.SwarmSetup;
import io.swarm4j.model.ClusterSpec;
import java.time.Duration;

/**
 * Configures a swarm with a failover time of five seconds, so that it replaces the tasks of a lost
 * node sooner than Docker does.
 */
final class QuickFailover implements SwarmSetup {
  @Override
  public void inJvm(Swarm.Builder swarm) {
    swarm.cluster(ClusterSpec.DEFAULT.withFailover(Duration.ofSeconds(5)));
  }
}
