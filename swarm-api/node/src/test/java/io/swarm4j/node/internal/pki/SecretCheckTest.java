package io.swarm4j.node.internal.pki;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecretCheckTest {
  @ParameterizedTest
  @CsvSource({
    "/run/secrets/cluster, write @",
    "/etc/Shop/cluster-secret, write @",
    "@/etc/swarm4j/secret, write @",
    "./cluster-secret.txt, write @",
    "~/.swarm/cluster-secret, write @",
    "file:/run/secrets/cluster, write @",
    "secrets/cluster-secret, write @",
    "C:\\swarm\\secret.txt, write @",
    "$SWARM_CLUSTER_SECRET, not expanded",
    "%SWARM_CLUSTER_SECRET%, not expanded",
    "shop-${CLUSTER_SECRET}, not expanded",
    "$(cat /run/secrets/cluster), not expanded",
    "{{ vault_cluster_secret }}, not expanded"
  })
  void aSecretThatStandsForAnotherIsRefusedUnlessItIsBeingReplaced(String secret, String advice) {
    assertThatThrownBy(() -> ClusterSecret.check(List.of(secret)))
        .hasMessageContaining(advice)
        .hasMessageNotContaining(secret);
    assertThat(ClusterSecret.check(List.of("0123456789abcdef", secret))).hasSize(2);
  }

  @Test
  void randomSecretsAreAccepted() {
    Random random = new Random(1);
    for (int i = 0; i < 5000; i++) {
      byte[] bytes = new byte[24];
      random.nextBytes(bytes);
      assertThat(ClusterSecret.check(List.of(Base64.getEncoder().encodeToString(bytes))))
          .hasSize(1);
    }
  }
}
