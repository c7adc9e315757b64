package io.swarm4j.network.internal.lb;

import static io.swarm4j.network.internal.lb.BalancerFixture.ANY_PORT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.InvalidSpecException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class FrontendDifferenceTest {
  @Test
  void containsOnlyTheChangedFrontendsAmongMany() {
    List<Frontend> before = new ArrayList<>();
    for (int i = 0; i < 1000; i++) {
      before.add(Frontend.tcp("f" + i, ANY_PORT, List.of()));
    }
    List<Frontend> after = new ArrayList<>(before);
    after.set(100, Frontend.tcp("f100", ANY_PORT, List.of(backend(1))));
    after.remove(900);

    FrontendDifference difference = FrontendDifference.of(before, after);

    assertThat(difference.gone()).containsExactly(before.get(100), before.get(900));
    assertThat(difference.added()).containsExactly(after.get(100));
  }

  @Test
  void aBalancerServesExactlyItsConfigurationAfterRandomChanges() throws Exception {
    Random random = new Random(1);
    Map<String, Frontend> wanted = new TreeMap<>();
    try (BalancerFixture fixture = new BalancerFixture()) {
      for (int step = 0; step < 400; step++) {
        List<Frontend> before = List.copyOf(wanted.values());
        for (int changes = random.nextInt(4); changes > 0; changes--) {
          String id = "f" + random.nextInt(8);
          if (random.nextInt(3) == 0) {
            wanted.remove(id);
          } else {
            List<Backend> backends =
                random
                    .ints(random.nextInt(3), 0, 6)
                    .distinct()
                    .mapToObj(FrontendDifferenceTest::backend)
                    .toList();
            Protocol protocol = random.nextBoolean() ? Protocol.TCP : Protocol.UDP;
            wanted.put(
                id,
                new Frontend(
                    id,
                    List.of(ANY_PORT),
                    protocol,
                    Algorithm.ROUND_ROBIN,
                    ProxyProtocol.NONE,
                    backends));
          }
        }

        if (random.nextBoolean()) {
          FrontendDifference difference =
              FrontendDifference.of(before, List.copyOf(wanted.values()));
          replace(fixture, difference.gone(), difference.added());
          assertServes(fixture.balancer(), wanted);
          continue;
        }
        Applied applied = fixture.apply(wanted.values().toArray(Frontend[]::new));

        assertThat(applied.listening())
            .extracting(Listening::frontend)
            .containsExactlyInAnyOrderElementsOf(wanted.keySet());
        assertServes(fixture.balancer(), wanted);
      }
    }
  }

  @Test
  void aPartialUpdateThatConflictsWithAnotherFrontendChangesNothing() throws Exception {
    try (BalancerFixture fixture = new BalancerFixture()) {
      InetSocketAddress address = fixture.dead("taken").address();
      Frontend web = Frontend.tcp("web", ANY_PORT, List.of(backend(1)));
      fixture.apply(web, Frontend.tcp("owner", address, List.of()));

      assertThatThrownBy(() ->
              replace(fixture, List.of(web), List.of(Frontend.tcp("rival", address, List.of()))))
          .hasCauseInstanceOf(InvalidSpecException.class)
          .hasMessageContaining("frontend 'owner'");
      assertThatThrownBy(() -> replace(fixture, List.of(), List.of(web)))
          .hasCauseInstanceOf(InvalidSpecException.class);
      assertThat(fixture.balancer().stats().frontends()).containsOnlyKeys("web", "owner");
    }
  }

  private static void replace(BalancerFixture fixture, List<Frontend> gone, List<Frontend> added)
      throws Exception {
    fixture
        .balancer()
        .replace(gone, new BalancerConfig(fixture.nextRevision(), added))
        .toCompletableFuture()
        .get(20, TimeUnit.SECONDS);
  }

  private static void assertServes(Balancer balancer, Map<String, Frontend> wanted)
      throws Exception {
    List<Serving> serving = balancer.serving().toCompletableFuture().get(20, TimeUnit.SECONDS);
    assertThat(serving).hasSize(wanted.size());
    for (Serving socket : serving) {
      assertThat(socket.backends()).isEqualTo(wanted.get(socket.listening().frontend()).backends());
    }
    BalancerStats stats = balancer.stats();
    assertThat(stats.frontends().keySet()).isEqualTo(wanted.keySet());
    assertThat(stats.activeByBackend().keySet())
        .isEqualTo(
            wanted.values().stream()
                .flatMap(frontend -> frontend.backends().stream())
                .map(Backend::id)
                .collect(Collectors.toSet()));
  }

  /** Returns a backend to which the tests never connect. */
  private static Backend backend(int number) {
    return new Backend(
        "b" + number, new InetSocketAddress(ANY_PORT.getAddress(), 1 + number), true);
  }
}
