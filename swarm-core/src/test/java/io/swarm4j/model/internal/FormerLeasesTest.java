package io.swarm4j.model.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterId;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.Meta;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FormerLeasesTest {
  private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");

  @ParameterizedTest
  @CsvSource({"PT0S, false", "PT0S, true", "PT7.5S, false", "PT7.5S, true"})
  void leasesStoredInTheClusterAreReadBackEqual(Duration remaining, boolean recovered) {
    Cluster cluster = new Cluster(new ClusterId(1, 1), new Meta(1, NOW, NOW), ClusterSpec.DEFAULT);
    FormerLeases leases = new FormerLeases(remaining, recovered);

    assertThat(FormerLeases.of(leases.storeIn(cluster, NOW))).isEqualTo(leases);
  }
}
