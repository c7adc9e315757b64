package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Node;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Quota;
import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.Resources;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.NodeLabels;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests how much capacity nodes offer, and how much of it services can reserve together. */
class NodeCapacityTest {
  private static final long GIB = 1L << 30;

  private final SimSwarm sim = SimSwarm.workers(1);
  private final Services services = sim.services();

  @AfterEach
  void close() {
    sim.close();
  }

  private void label(String node, String key, String value) {
    sim.nodes()
        .update(
            node,
            spec -> {
              Map<String, String> labels = new HashMap<>(spec.labels());
              labels.put(key, value);
              return spec.withLabels(labels);
            });
  }

  private void limit(Quota... quotas) {
    Cluster cluster = sim.swarm.view().cluster();
    sim.swarm.update(cluster.meta().version(), cluster.spec().withQuotas(List.of(quotas)));
  }

  private static ServiceSpec reserving(String name, double cpus, long memory) {
    ServiceSpec spec = ServiceSpec.of(name, name);
    return spec.withTask(
        spec.task().withResources(new ResourceRequirements(null, Resources.of(cpus, memory), 0)));
  }

  private Resources has(String node) {
    return sim.nodes().get(node).description().resources();
  }

  @Test
  void aNodeOfAPoolRunsOnlyServicesThatAskForIt() {
    label("w1", NodeLabels.POOL, "gpu");
    services.create(ServiceSpec.of("web", "web").withReplicas(4));
    services.create(ServiceSpec.of("agent", "agent").withMode(new ServiceMode.Global()));
    services.create(
        ServiceSpec.of("train", "train").withConstraint("node.labels.swarm4j.pool==gpu"));
    services.create(
        ServiceSpec.of("probe", "probe")
            .withMode(new ServiceMode.Global())
            .withConstraint("node.labels.swarm4j.pool!=none"));

    for (String service : List.of("web", "agent", "train", "probe")) {
      sim.converged(service);
    }
    assertThat(sim.hosts("web")).containsExactly("m1");
    assertThat(sim.hosts("agent")).containsExactly("m1");
    assertThat(sim.hosts("train")).containsExactly("w1");
    assertThat(sim.hosts("probe")).containsExactly("m1", "w1");
  }

  @Test
  void tasksLeaveANodeThatJoinsAPool() {
    services.create(ServiceSpec.of("web", "web").withReplicas(4));
    sim.converged("web");

    label("w1", NodeLabels.POOL, "gpu");

    sim.pass(Duration.ofMinutes(1));
    assertThat(sim.running("web")).hasSize(4);
    assertThat(sim.hosts("web")).containsExactly("m1");
  }

  @Test
  void memoryReservedForTheSystemIsNotAvailableToTasks() {
    long memory = has("w1").memoryBytes();
    label("w1", NodeLabels.RESERVED_MEMORY, "1g");
    ServiceSpec exact = reserving("exact", 0, memory - GIB).withConstraint("node.hostname==w1");

    services.create(exact);
    sim.converged("exact");
    services.create(reserving("more", 0, GIB / 2).withConstraint("node.hostname==w1"));

    assertThat(services.await("more", Duration.ofSeconds(10)).isConverged()).isFalse();
  }

  @Test
  void cpusMayBeReservedSeveralTimes() {
    double cpus = has("w1").nanoCpus() / 1e9;
    services.create(reserving("web", cpus, 0).withReplicas(2).withConstraint("node.hostname==w1"));
    assertThat(services.await("web", Duration.ofSeconds(10)).isConverged()).isFalse();

    label("w1", NodeLabels.CPU_OVERCOMMIT, "2");

    sim.converged("web");
  }

  @Test
  void aLabelWithoutMeaningIsRefused() {
    assertThatThrownBy(() -> label("w1", NodeLabels.CPU_OVERCOMMIT, "a lot"))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContaining(
            "labels.swarm4j.cpu.overcommit: 'a lot' is invalid (expected: a factor from 0.1 to 100");
    assertThatThrownBy(() -> label("w1", NodeLabels.RESERVED_MEMORY, "-1g"))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContaining("such as 512m or 2g");
  }

  @Test
  void aLabelWithoutMeaningThatAnEarlierVersionTookHasNoEffect() {
    Node node = sim.nodes().get("w1");
    Map<String, String> labels =
        Map.of(
            NodeLabels.CPU_OVERCOMMIT, "a lot",
            NodeLabels.RESERVED_CPUS, "some",
            NodeLabels.RESERVED_MEMORY, "2 GB");

    assertThat(node.withSpec(node.spec().withLabels(labels)).capacity())
        .isEqualTo(node.description().resources());
  }

  @Test
  void aRequestOverQuotaIsRefusedWithTheAmounts() {
    limit(
        Quota.ofStack("shop").withTasks(5).withCpus(2).withMemory(4 * GIB).withPorts(1),
        new Quota("team", "blue", 2, 0, 0, 0));
    Map<String, String> shop = Map.of(Quota.NAMESPACE, "shop");
    services.create(reserving("web", 0.5, GIB).withReplicas(3).withLabels(shop));

    assertThatThrownBy(() -> services.scale("web", 6))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContaining(
            "quota: '6 tasks' is invalid (expected: at most 5 tasks: the quota of"
                + " com.docker.stack.namespace=shop is 5 tasks, and its other services have 0")
        .hasMessageContaining("3 CPUs")
        .hasMessageContaining("6 GiB of memory");
    assertThatThrownBy(() ->
            services.create(
                ServiceSpec.of("api", "api")
                    .withLabels(shop)
                    .withReplicas(3)
                    .withEndpoint(
                        EndpointSpec.publish(PortSpec.ingress(80, 80), PortSpec.ingress(81, 81)))))
        .hasMessageContaining("'3 tasks' is invalid (expected: at most 2 tasks")
        .hasMessageContaining("'2 ports' is invalid (expected: at most 1 port:");
    services.create(ServiceSpec.of("api", "api").withLabels(shop).withReplicas(2));
    services.create(ServiceSpec.of("free", "free").withReplicas(9));
    assertThatThrownBy(() ->
            services.create(
                ServiceSpec.of("b", "b").withLabels(Map.of("team", "blue")).withReplicas(3)))
        .hasMessageContaining("team=blue");
  }

  @Test
  void aRequestBeyondAllNumbersIsOverQuota() {
    limit(Quota.ofStack("shop").withMemory(GIB));
    ServiceSpec huge = reserving("web", 0, 1L << 60).withReplicas(16);

    assertThatThrownBy(() -> services.create(huge.withLabels(Map.of(Quota.NAMESPACE, "shop"))))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContaining("at most 1 GiB of memory");
  }

  @Test
  void aServiceThatIsOverANewQuotaMayShrinkAndChange() {
    Map<String, String> shop = Map.of(Quota.NAMESPACE, "shop");
    services.create(ServiceSpec.of("web", "web").withReplicas(6).withLabels(shop));
    limit(Quota.ofStack("shop").withTasks(3));

    services.update("web", spec -> spec.withImage("web:2"));
    services.scale("web", 5);

    assertThatThrownBy(() -> services.scale("web", 6)).hasMessageContaining("at most 3 tasks");
  }
}
