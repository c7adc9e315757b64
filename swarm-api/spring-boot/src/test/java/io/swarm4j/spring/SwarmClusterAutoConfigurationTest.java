package io.swarm4j.spring;

import static io.swarm4j.node.TestCluster.SECRET;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.RuntimeFactory;
import io.swarm4j.Swarm;
import io.swarm4j.agent.internal.ForwardingRuntime;
import io.swarm4j.agent.jvm.JvmImage;
import io.swarm4j.agent.jvm.JvmRuntime;
import io.swarm4j.model.Node;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.node.SwarmNodeBuilder;
import io.swarm4j.node.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;

@Timeout(120)
@Tag("slow")
class SwarmClusterAutoConfigurationTest {
  @TempDir Path root;

  static class Application {
    @Bean
    JvmImage worker(Swarm swarm) {
      return task -> task.awaitStop();
    }

    @Bean
    Consumer<SwarmNodeBuilder> labels() {
      return builder -> builder.engineLabels(Map.of("tier", "app"));
    }
  }

  private static AnnotationConfigApplicationContext start(String... properties) {
    AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    context.setAllowCircularReferences(false);
    TestPropertyValues.of(properties).applyTo(context);
    context.register(
        Application.class,
        SwarmClusterAutoConfiguration.class,
        SwarmAutoConfiguration.class,
        SwarmHealth3AutoConfiguration.class);
    context.refresh();
    return context;
  }

  private AnnotationConfigApplicationContext member(List<String> members, int index) {
    return start(
        "swarm4j.cluster.members[0]=" + members.get(0),
        "swarm4j.cluster.members[1]=" + members.get(1),
        "swarm4j.cluster.members[2]=" + members.get(2),
        "swarm4j.cluster.secret=" + SECRET,
        "swarm4j.cluster.failover=20s",
        "swarm4j.cluster.listen=" + members.get(index),
        "swarm4j.data-directory=" + root.resolve("member-" + index));
  }

  @Test
  @Tag("slow")
  void healthIsDownAndNamesMissingMembersUntilTheyHaveStarted() throws IOException {
    List<String> members = TestCluster.freeAddresses(3);
    try (var first = member(members, 0)) {
      HealthIndicator health = first.getBean(HealthIndicator.class);

      assertThat(health.health().getStatus()).isEqualTo(Status.DOWN);
      assertThat(health.health().getDetails().toString())
          .contains("waits for", members.get(1), members.get(2));
      HealthIndicator readiness =
          first.getBean("swarmReadinessHealthIndicator", HealthIndicator.class);
      assertThat(readiness.health().getStatus()).isEqualTo(Status.DOWN);
      HealthIndicator liveness =
          first.getBean("swarmLivenessHealthIndicator", HealthIndicator.class);
      assertThat(liveness.health().getStatus()).isEqualTo(Status.UP);
      assertThat(first.getBean(ClusterProperties.class).toString()).doesNotContain(SECRET);

      try (var second = member(members, 1);
          var third = member(members, 2)) {
        TestCluster.await(() -> health.health().getStatus().equals(Status.UP), health::health);
        second.getBean(Swarm.class).services().create(ServiceSpec.of("work", "worker"));
        Swarm swarm = third.getBean(Swarm.class);
        swarm.services().awaitConverged("work", Duration.ofMinutes(1));

        assertThat(swarm.nodes().list())
            .extracting(Node::hostname)
            .hasSize(3)
            .doesNotHaveDuplicates();
        Node running = swarm.view().node(swarm.services().tasks("work").get(0).nodeId());
        assertThat(running.description().engineLabels()).containsEntry("tier", "app");
        assertThat(swarm.view().cluster().spec().failover()).hasSeconds(20);

        TestCluster.await(() -> readiness.health().getStatus().equals(Status.UP), health::health);
        swarm
            .services()
            .create(ServiceSpec.of("broken", "worker").withConstraint("node.hostname==none"));
        TestCluster.await(() -> health.health().getStatus().equals(Status.DOWN), health::health);
        assertThat(readiness.health().getStatus()).isEqualTo(Status.UP);
      }

      SwarmNode alone = first.getBean(SwarmNode.class);
      TestCluster.await(() -> !alone.troubles().isEmpty(), alone::troubles);
      assertThat(readiness.health().getStatus()).as("without a majority").isEqualTo(Status.UP);
      assertThat(liveness.health().getStatus()).as("without a majority").isEqualTo(Status.UP);

      Files.delete(root.resolve("member-0/raft/member"));
      TestCluster.await(() -> liveness.health().getStatus().equals(Status.DOWN), liveness::health);
      assertThat(liveness.health().getDetails().toString()).contains("takes no part in the swarm");
    }
  }

  @Test
  void withoutClusterPropertiesThereIsNoMember() {
    try (var context = start()) {
      assertThat(context.getBeanNamesForType(SwarmNode.class)).isEmpty();
      assertThat(context.getBean(HealthIndicator.class).health().getStatus()).isEqualTo(Status.UP);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "swarm4j.cluster.members=|swarm4j.cluster.members",
        "swarm4j.cluster.members=127.0.0.1:1,127.0.0.1:5|2 members lose their quorum",
        "swarm4j.cluster.member=127.0.0.1:1|swarm4j.cluster.member; did you mean swarm4j.cluster.members?",
        "swarm4j.cluster.secrte=too short|did you mean swarm4j.cluster.secret?",
        "swarm4j.cluster.data-directory=/a|did you mean swarm4j.data-directory?",
        "swarm4j.cluster.dns-name=localhost|swarm4j.cluster.expected",
        "swarm4j.cluster.secret=too short|at least 16 characters",
        "swarm4j.cluster.secret=${A_VARIABLE_THAT_IS_NOT_SET}|that variable is not set",
        "swarm4j.cluster.secret=/run/secrets/cluster-secret|a file name",
        "swarm4j.cluster.secret=$THE_SECRET_OF_THE_CLUSTER|was not expanded",
        "swarm4j.cluster.id=shop|swarm4j.cluster.id:",
        "swarm4j.cluster.id=too short|swarm4j.cluster.id",
        "swarm4j.cluster.advertise=a b|swarm4j.cluster.advertise",
        "swarm4j.cluster.listen=127.0.0.1:port|swarm4j.cluster.listen",
        "swarm4j.cluster.members=127.0.0.1:port|swarm4j.cluster.members",
        "swarm4j.cluster.accepted-secrets=too short|swarm4j.cluster.accepted-secrets:",
        "swarm4j.cluster.failover=1ms|swarm4j.cluster.failover",
        "swarm4j.data-directory=|swarm4j.data-directory",
        "swarm4j.workers=2|swarm4j.workers"
      })
  void aWrongPropertyFailsTheStartAndIsNamed(String wrong, String message) {
    assertThatThrownBy(() ->
            start(
                "swarm4j.cluster.members=127.0.0.1:1",
                "swarm4j.cluster.secret=" + SECRET,
                "swarm4j.data-directory=" + root,
                wrong))
        .rootCause()
        .hasMessageContaining(message)
        .hasMessageNotContaining(SECRET)
        .hasMessageNotContaining("too short");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "swarm4j.members=a,b,c|members",
        "swarm4j.members[1]=b|members",
        "swarm4j.clsuter.members=a,b,c|members",
        "swarm4j.node.members=a,b,c|members",
        "spring.swarm4j.cluster.members=a,b,c|members",
        "swarm4j.dnsName=shop|dns-name"
      })
  void otherMembersInTheWrongPlaceFailTheStart(String wrong, String meant) {
    assertThatThrownBy(() -> start(wrong))
        .rootCause()
        .hasMessageContaining("did you mean swarm4j.cluster." + meant + "?");
  }

  @Test
  void unknownPropertiesAreRefusedWithoutTheirValues() {
    assertThatThrownBy(() ->
            start(
                "swarm4j.worker=2", "swarm4j.secret=" + SECRET, "swarm4j.publishOnLocalhost=false"))
        .rootCause()
        .hasMessageContainingAll(
            "swarm4j.worker; did you mean swarm4j.workers?",
            "swarm4j.secret; did you mean swarm4j.cluster.secret?")
        .hasMessageNotContainingAny(SECRET, "swarm4j.publish");
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void aSimilarPropertyThatMayBelongToOthersCausesOnlyAWarning(CapturedOutput log) {
    start("swarm.cluster.dns-name=shop", "swarm.name=of another library").close();

    assertThat(log.getAll())
        .contains("swarm.cluster.dns-name; did you mean swarm4j.cluster.dns-name?")
        .doesNotContain("swarm.name");
  }

  @ParameterizedTest
  @ValueSource(strings = {"name", "data-directory"})
  void anEmptyPropertyOfAnEmbeddedSwarmHasItsDefault(String name) {
    try (var context = start("swarm4j." + name + "=${A_VARIABLE_THAT_IS_NOT_SET:}")) {
      assertThat(context.getBean(Swarm.class).name()).isEqualTo("swarm");
      assertThat(context.getBean(SwarmProperties.class).dataDirectory()).isNull();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"managers=", "workers=1.000", "publish-on-localhost="})
  void aNumberOrFlagThatCannotBeReadIsNamed(String setting) {
    assertThatThrownBy(() -> start("swarm4j." + setting))
        .hasStackTraceContaining("'swarm4j." + setting.substring(0, setting.indexOf('=')) + "'");
  }

  @ParameterizedTest
  @ValueSource(strings = {"docker", "detach"})
  void aMemberRefusesThePropertiesForContainersOnOneMachine(String name) {
    assertThatThrownBy(() ->
            start(
                "swarm4j." + name + "=true",
                "swarm4j.cluster.members=127.0.0.1:1",
                "swarm4j.cluster.secret=a secret that is long enough for a test",
                "swarm4j.data-directory=" + root))
        .rootCause()
        .hasMessageContainingAll(name, "no value");
  }

  @Test
  void theDockerPropertyNeedsItsArtifact() {
    assertThatThrownBy(() -> start("swarm4j.docker=true"))
        .hasStackTraceContaining("io.swarm4j:swarm-docker");
  }

  @Test
  void theDetachPropertyNeedsADataDirectory() {
    assertThatThrownBy(() -> start("swarm4j.detach=true"))
        .rootCause()
        .hasMessageContainingAll("data-directory", "swarm4j.detach");
  }

  @Test
  void theDetachPropertyDetachesTheRuntimeWhenTheContextCloses() {
    List<String> ends = new CopyOnWriteArrayList<>();
    RuntimeFactory runtime =
        (node, time, loop) ->
            new ForwardingRuntime(JvmRuntime.builder(time).build()) {
              @Override
              public void detach() {
                ends.add("detach");
                super.detach();
              }

              @Override
              public void close() {
                ends.add("close");
                super.close();
              }
            };
    try (var context = new AnnotationConfigApplicationContext()) {
      TestPropertyValues.of("swarm4j.detach=true", "swarm4j.data-directory=" + root)
          .applyTo(context);
      context.registerBean(SwarmCustomizer.class, () -> builder -> builder.runtime(runtime));
      context.register(SwarmAutoConfiguration.class);
      context.refresh();
    }

    assertThat(ends).startsWith("detach");
  }

  @Test
  void emptyPropertiesAreLeftOut() {
    assertThat(
            new ClusterProperties(
                List.of("a", ""), "", null, "", "s", List.of(""), "", " ", "", null, "", "", null))
        .isEqualTo(
            new ClusterProperties(
                List.of("a"),
                null,
                null,
                null,
                "s",
                List.of(),
                null,
                null,
                null,
                null,
                null,
                null,
                null));
  }
}
