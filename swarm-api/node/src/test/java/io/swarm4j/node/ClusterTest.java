package io.swarm4j.node;

import static io.swarm4j.node.TestCluster.SECRET;
import static io.swarm4j.node.TestCluster.awaitTrouble;
import static io.swarm4j.node.TestCluster.awaitWhole;
import static io.swarm4j.node.TestNodes.LIMIT;
import static io.swarm4j.node.TestNodes.idle;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.RuntimeFactory;
import io.swarm4j.Swarm;
import io.swarm4j.Workers;
import io.swarm4j.agent.jvm.JvmRuntime;
import io.swarm4j.model.ClusterId;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.UnavailableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the formation of a cluster from identically configured members over real connections. Races
 * are covered by the simulator.
 */
@Tag("slow")
@Timeout(300)
class ClusterTest {
  private static final String NEXT_SECRET = "another secret, as long as the first";

  @TempDir Path root;
  private TestCluster cluster;

  @BeforeEach
  void chooseAddresses() {
    cluster = new TestCluster(root, 3);
  }

  @AfterEach
  void closeMembers() {
    cluster.close();
  }

  private static ClusterId swarmOf(SwarmNode member) {
    return member.identity().orElseThrow().cluster();
  }

  @Test
  void membersWaitForAllAndThenFormOneSwarmThatOutlivesTheFoundersDisk() throws Exception {
    SwarmNode last = cluster.start(2);
    Swarm early = last.swarm();
    CompletableFuture<?> event = new CompletableFuture<>();
    early.watch(any -> event.complete(null));
    CompletableFuture<Long> token = new CompletableFuture<>();
    Workers workers =
        Workers.builder()
            .singleton(
                "billing",
                lease -> {
                  token.complete(lease.token());
                  lease.awaitEnd();
                })
            .build();
    SwarmNode first = cluster.start(cluster.builder(0).declare(workers));

    awaitTrouble(first, "waits for " + cluster.addresses.get(1) + " (Connection refused");
    assertThat(first.isMember()).isFalse();
    assertThat(early.counts().leading()).isFalse();
    assertThatThrownBy(first::init).isInstanceOf(ConflictException.class);
    assertThatThrownBy(first::id)
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining(cluster.addresses.get(1));

    AtomicBoolean fit = new AtomicBoolean();
    RuntimeFactory unfitAtFirst =
        (node, time, loop) -> {
          if (!fit.get()) {
            throw new UnavailableException("no runtime yet");
          }
          return JvmRuntime.builder(time).build();
        };
    SwarmNode second = cluster.start(cluster.builder(1).addRuntime(unfitAtFirst));
    awaitTrouble(second, "no runtime yet");
    TestCluster.await(() -> last.identity().isPresent(), last::troubles);

    assertThat(token).as("work in a swarm that is not complete").isNotDone();
    assertThat(last.isMember()).isFalse();

    fit.set(true);
    token.get();
    last.whenMember().toCompletableFuture().get();
    awaitWhole(List.of(first, second, last));
    early.services().create(idle("web", 3));
    early.nodes().update("m0", spec -> spec.withLabels(Map.of("zone", "a")));
    event.get();
    ClusterId swarm = swarmOf(first);
    NodeId former = first.id();

    first.close();
    Files.move(cluster.directory(0), root.resolve("old disk"));
    first = cluster.start(cluster.builder(0).secret(NEXT_SECRET, SECRET));
    awaitWhole(List.of(first, second, last));

    assertThat(swarmOf(first)).isEqualTo(swarm);
    assertThat(first.id()).isNotEqualTo(former);
    assertThat(early.nodes().get("m0").spec().labels()).isEqualTo(Map.of("zone", "a"));
    first.swarm().services().awaitConverged("web", LIMIT);

    first.close();
    cluster.loseDisk(0);
    Files.move(root.resolve("old disk"), cluster.directory(0));
    first = cluster.start(0);
    SwarmNode returned = first;
    TestCluster.await(
        () -> returned.identity().filter(own -> !own.node().equals(former)).isPresent(),
        returned::troubles);
    awaitWhole(List.of(first, second, last));

    assertThat(first.swarm().services().get("web")).isNotNull();
    first.close();
    second.close();
    awaitTrouble(last, "waits for", cluster.addresses.get(0), cluster.addresses.get(1));
    last.close();
    assertThatNoFileHas(SECRET);
  }

  private void assertThatNoFileHas(String text) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        assertThat(Files.readString(file, ISO_8859_1).contains(text)).as("%s", file).isFalse();
      }
    }
  }

  @Test
  void mismatchedSecretListOrDirectoryBlocksMembershipAndIsExplained() {
    SwarmNode first = cluster.start(0);
    SwarmNode second = cluster.start(1);
    String third = cluster.addresses.get(2);

    try (SwarmNode odd = cluster.start(cluster.builder(2).secret(NEXT_SECRET))) {
      awaitTrouble(first, third + " (it has a different cluster secret");
      awaitTrouble(odd, cluster.addresses.get(0) + " (it has a different cluster secret");
    }

    List<String> others = new ArrayList<>(cluster.addresses);
    others.set(1, "127.0.0.1:1");
    try (SwarmNode odd = cluster.start(cluster.builder(2).members(others))) {
      awaitTrouble(
          first,
          third + " is configured with the members",
          "127.0.0.1:1,",
          cluster.addresses.toString());
      assertThat(odd.isMember()).isFalse();
    }
    assertThat(first.identity()).isEmpty();

    SwarmNode healed = cluster.start(2);
    awaitWhole(List.of(first, second, healed));
    healed.close();
    cluster.loseDisk(2);
    ClusterId foreign;
    try (SwarmNode alone = cluster.start(cluster.builder(2).members(List.of(third)))) {
      awaitWhole(List.of(alone));
      foreign = swarmOf(alone);
    }

    SwarmNode odd = cluster.start(2);

    awaitTrouble(odd, "data directory", foreign.toString(), swarmOf(first).toString());
    assertThat(odd.isMember()).isFalse();
    assertThat(first.troubles()).isEmpty();

    odd.close();
    second.close();
    aLostMajorityIsRecoveredFrom(first);
  }

  private void aLostMajorityIsRecoveredFrom(SwarmNode survivor) {
    ClusterId swarm = swarmOf(survivor);
    cluster.loseDisk(1);
    cluster.loseDisk(2);
    SwarmNode second = cluster.start(1);
    SwarmNode third = cluster.start(2);
    awaitTrouble(second, "recover " + cluster.addresses.get(0) + " with forceNewCluster");
    survivor.close();

    SwarmNodeBuilder builder = cluster.builder(0);
    try (SwarmNode recovered = builder.forceNewCluster(builder.planRecovery())) {
      awaitWhole(List.of(recovered, second, third));
      assertThat(swarmOf(third)).isEqualTo(swarm);
    }
  }
}
