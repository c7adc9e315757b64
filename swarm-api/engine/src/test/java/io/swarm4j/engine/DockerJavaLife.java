package io.swarm4j.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.ContainerSpec;
import com.github.dockerjava.api.model.Network;
import com.github.dockerjava.api.model.NetworkAttachmentConfig;
import com.github.dockerjava.api.model.Secret;
import com.github.dockerjava.api.model.SecretSpec;
import com.github.dockerjava.api.model.Service;
import com.github.dockerjava.api.model.ServiceModeConfig;
import com.github.dockerjava.api.model.ServiceReplicatedModeOptions;
import com.github.dockerjava.api.model.ServiceSpec;
import com.github.dockerjava.api.model.SwarmNode;
import com.github.dockerjava.api.model.SwarmNodeAvailability;
import com.github.dockerjava.api.model.SwarmNodeRole;
import com.github.dockerjava.api.model.SwarmNodeSpec;
import com.github.dockerjava.api.model.TaskSpec;
import com.github.dockerjava.api.model.TaskState;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Performs the operations of {@link ClientsTest} through docker-java, as the scripts do through the
 * other clients.
 */
final class DockerJavaLife {
  private static final Map<String, String> OF_SHOP = Map.of("com.docker.stack.namespace", "shop");

  private final DockerClient docker;
  private final Runnable pause;
  private final List<String> said = new ArrayList<>();

  /**
   * Creates the test sequence for a client.
   *
   * @param pause called between two polls
   */
  DockerJavaLife(DockerClient docker, Runnable pause) {
    this.docker = docker;
    this.pause = pause;
  }

  /** Performs all operations, and returns the observations as lines. */
  List<String> lead() {
    nodes();
    service();
    stack();
    secret();
    return said;
  }

  private void nodes() {
    showNodes();
    updateWorker(SwarmNodeAvailability.PAUSE, Map.of("zone", "a"));
    showNodes();
    updateWorker(SwarmNodeAvailability.ACTIVE, Map.of());
  }

  private void showNodes() {
    docker.listSwarmNodesCmd().exec().stream()
        .sorted(Comparator.comparing(node -> node.getDescription().getHostname()))
        .map(node ->
            String.join(
                " ",
                "node",
                node.getDescription().getHostname(),
                node.getSpec().getRole().name().toLowerCase(Locale.ROOT),
                node.getSpec().getAvailability().name().toLowerCase(Locale.ROOT),
                node.getSpec().getLabels().getOrDefault("zone", "-")))
        .forEach(said::add);
  }

  private void updateWorker(SwarmNodeAvailability availability, Map<String, String> labels) {
    SwarmNode worker = docker.listSwarmNodesCmd().withRoleFilter(List.of("worker")).exec().get(0);
    docker
        .updateSwarmNodeCmd()
        .withSwarmNodeId(worker.getId())
        .withVersion(worker.getVersion().getIndex())
        .withSwarmNodeSpec(
            new SwarmNodeSpec()
                .withRole(SwarmNodeRole.WORKER)
                .withAvailability(availability)
                .withLabels(labels))
        .exec();
  }

  private static ServiceSpec spec(String name, int replicas, String env) {
    ContainerSpec container = new ContainerSpec().withImage("app").withEnv(List.of(env));
    return new ServiceSpec()
        .withName(name)
        .withTaskTemplate(new TaskSpec().withContainerSpec(container))
        .withMode(
            new ServiceModeConfig()
                .withReplicated(new ServiceReplicatedModeOptions().withReplicas(replicas)));
  }

  private void service() {
    docker.createServiceCmd(spec("web", 2, "A=1")).exec();
    awaitRunning(2, "A=1");
    Service web = docker.inspectServiceCmd("web").exec();
    docker
        .updateServiceCmd(web.getId(), spec("web", 3, "B=2"))
        .withVersion(web.getVersion().getIndex())
        .exec();
    awaitRunning(3, "B=2");
    docker.removeServiceCmd("web").exec();
    try {
      docker.inspectServiceCmd("web").exec();
    } catch (NotFoundException gone) {
      said.add("service web is gone");
    }
  }

  private void awaitRunning(int count, String env) {
    while (docker
            .listTasksCmd()
            .withServiceFilter("web")
            .withStateFilter(TaskState.RUNNING)
            .exec()
            .stream()
            .filter(task -> task.getStatus().getState() == TaskState.RUNNING)
            .filter(task -> List.of(env).equals(task.getSpec().getContainerSpec().getEnv()))
            .count()
        != count) {
      pause.run();
    }
    said.add("service web runs " + count + " " + env);
  }

  private void stack() {
    docker.createNetworkCmd().withName("shop_net").withDriver("overlay").withLabels(OF_SHOP).exec();
    for (String part : List.of("api", "web")) {
      docker
          .createServiceCmd(
              spec("shop_" + part, 1, "A=1")
                  .withLabels(OF_SHOP)
                  .withNetworks(List.of(new NetworkAttachmentConfig().withTarget("shop_net"))))
          .exec();
    }
    List<String> parts =
        docker.listServicesCmd().withLabelFilter(OF_SHOP).exec().stream()
            .map(service -> service.getSpec().getName())
            .sorted()
            .toList();
    said.add("stack shop has " + String.join(" ", parts));
    parts.forEach(part -> docker.removeServiceCmd(part).exec());
    docker.removeNetworkCmd("shop_net").exec();
    List<Network> left = docker.listNetworksCmd().withNameFilter("^shop_").exec();
    said.add("networks left: " + left.size());
  }

  private void secret() {
    docker
        .createSecretCmd(
            new SecretSpec()
                .withName("key")
                .withLabels(Map.of("a", "b"))
                .withData(Base64.getEncoder().encodeToString("opensesame".getBytes(UTF_8))))
        .exec();
    Secret secret = docker.listSecretsCmd().withNameFilter(List.of("key")).exec().get(0);
    secret
        .getSpec()
        .getLabels()
        .forEach((name, value) ->
            said.add("secret " + secret.getSpec().getName() + " " + name + "=" + value));
    docker.removeSecretCmd(secret.getId()).exec();
    said.add("secrets left: " + docker.listSecretsCmd().exec().size());
  }
}
