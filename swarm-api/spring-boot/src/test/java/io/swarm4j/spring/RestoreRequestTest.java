package io.swarm4j.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Swarm;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.node.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

@Tag("slow")
@Timeout(240)
class RestoreRequestTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  @TempDir Path root;

  private final String address = TestCluster.freeAddresses(1).get(0);

  static class Shop {
    @Job
    String greet() {
      return "hello";
    }
  }

  private AnnotationConfigApplicationContext start(String directory, String... clusterProperties) {
    AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    TestPropertyValues.of(
            "swarm4j.data-directory=" + root.resolve(directory),
            "swarm4j.cluster.members=" + address,
            "swarm4j.cluster.listen=" + address,
            "swarm4j.cluster.failover=8s",
            "swarm4j.cluster.secret=" + TestCluster.SECRET)
        .applyTo(context);
    for (String property : clusterProperties) {
      TestPropertyValues.of("swarm4j.cluster." + property).applyTo(context);
    }
    context.register(Shop.class, SwarmClusterAutoConfiguration.class, SwarmAutoConfiguration.class);
    if (directory.equals("restored")) {
      context.registerBean(SmartInitializingSingleton.class, () -> () -> startSlowly(context));
    }
    context.refresh();
    return context;
  }

  /** Waits until the leader has noticed that the application is still starting. */
  private static void startSlowly(AnnotationConfigApplicationContext context) {
    assertThat(
            context
                .getBean(Swarm.class)
                .await(
                    view ->
                        view.nodes().stream()
                            .allMatch(node -> node.trouble().contains("is starting")),
                    LIMIT))
        .isTrue();
  }

  /** Calls the job once, and returns how many runs the cluster then knows. */
  private static int callAndCount(AnnotationConfigApplicationContext context) {
    Swarm swarm = context.getBean(Swarm.class);
    assertThat(swarm.await(view -> view.serviceNamed("greet") != null, LIMIT)).isTrue();
    swarm.jobs().call("greet", Map.of(), LIMIT);
    return swarm.jobs().runs("greet").size();
  }

  @Test
  void propertiesThatStayInPlaceRestoreOnlyOnce() {
    String from = "restore-from=" + root.resolve("backup");
    String until = "restore-until=" + Instant.now().plusSeconds(1800);
    String key;
    String otherKey;
    try (var original = start("original")) {
      callAndCount(original);
      key = "restore-key=" + original.getBean(SwarmNode.class).backup(root.resolve("backup"));
      otherKey = "restore-key=" + original.getBean(SwarmNode.class).backup(root.resolve("other"));
    }
    assertThatThrownBy(() -> start("restored", from, otherKey, until))
        .hasMessageContaining("restore-from has failed");

    try (var restored = start("restored", from, key, until)) {
      assertThat(callAndCount(restored)).isEqualTo(2);
    }
    try (var withData =
        start("restored", from, key, "restore-until=" + Instant.now().plusSeconds(900))) {
      assertThat(callAndCount(withData)).isEqualTo(3);
    }
    try (var withoutDisk = start("lost", from, key, until)) {
      assertThat(callAndCount(withoutDisk)).isEqualTo(1);
    }
    try (var expired = start("late", from, key, "restore-until=" + Instant.now().minusSeconds(1))) {
      assertThat(callAndCount(expired)).isEqualTo(1);
    }
  }

  @Test
  void aRequestNeedsAFileAndAnEarlyExpiry() {
    String from = "restore-from=" + root.resolve("missing");

    assertThatThrownBy(() -> start("a", from))
        .hasMessageContaining("swarm4j.cluster.restore-until is missing");
    assertThatThrownBy(() -> start("a", from, "restore-until=2999-01-01T00:00:00Z"))
        .hasMessageContaining("within the next hour");
    assertThatThrownBy(() -> start("a", from, "restore-until=" + Instant.now().plusSeconds(900)))
        .hasMessageContainingAll("does not exist", "restore-key is missing");
  }

  @ParameterizedTest
  @CsvSource({"secret, short", "accepted-secrets, short", "members, 127.0.0.1:0", "failover, 1ms"})
  void anErrorNamesThePropertyAsItIsWritten(String name, String value) {
    assertThatThrownBy(() -> start("a", name + "=" + value))
        .hasMessageContaining("swarm4j.cluster." + name + ": ");
  }
}
