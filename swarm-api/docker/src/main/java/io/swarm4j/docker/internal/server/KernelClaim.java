package io.swarm4j.docker.internal.server;

import com.github.dockerjava.api.model.Container;
import io.swarm4j.docker.internal.container.ContainerLabels;
import io.swarm4j.docker.internal.container.ContainerNames;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.network.internal.kernel.NetworkNamespace;
import io.swarm4j.time.internal.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Ensures that only one node of a host runs the kernel's data plane. The methods block. */
public final class KernelClaim {
  /**
   * Succeeds if a program listens on the port to which the swarm's nftables table redirects data
   * path probes.
   */
  private static final String HAS_RUNNING_PLANE =
      "port=$(nft -n list chain ip swarm4j probes | sed -n 's/.*dport set //p') && [ -n \"$port\" ]"
          + " && grep -qs \": 0*:$(printf %04X \"$port\") \" /proc/net/udp /proc/net/udp6";

  private KernelClaim() {}

  /**
   * Claims the kernel's data plane for a node.
   *
   * @throws ConflictException if another node uses the data plane
   */
  public static void take(OwnedContainers owned, @Nullable NodeId node, NetworkNamespace host) {
    try {
      Path namespace = Path.of(host.path().isEmpty() ? "/proc/self/ns/net" : host.path());
      boolean returns =
          owned
              .claim()
              .take(
                  node,
                  String.valueOf(
                      Files.readAttributes(namespace, BasicFileAttributes.class).fileKey()));
      if (node != null) {
        owned.identify(node);
      }
      if (!returns) {
        requireNoOlderNode(owned, node, host);
      }
    } catch (IOException failure) {
      throw new UnavailableException(
          "the node cannot check whether another node uses the kernel's data plane: "
              + failure.getMessage(),
          failure);
    } catch (ConflictException refused) {
      owned.claim().release(false);
      throw refused;
    }
  }

  /**
   * Searches for the containers or the process of a node before version 0.8.0, which has no claim.
   */
  private static void requireNoOlderNode(
      OwnedContainers owned, @Nullable NodeId node, NetworkNamespace host) throws IOException {
    List<Container> tasks =
        owned.ofAnyNode().stream()
            .filter(found ->
                List.of("running", "paused").contains(found.getState())
                    && StandaloneEndpoints.isOnOverlay(found)
                    && StandaloneLabels.task(found.getLabels()) == null)
            .toList();
    if (tasks.stream()
        .anyMatch(found ->
            ContainerLabels.node(found.getLabels()).filter(id -> id.equals(node)).isPresent())) {
      return;
    }
    boolean runs = hasRunningPlane(host);
    if (runs
        || (!tasks.isEmpty()
            && tasks.stream().noneMatch(found -> owned.isOwn(found.getLabels())))) {
      String other =
          tasks.isEmpty()
              ? "another node"
              : "node "
                  + tasks.getFirst().getLabels().get(ContainerLabels.OWNER)
                  + " with the container "
                  + ContainerNames.shown(tasks.getFirst().getNames()[0]);
      throw new ConflictException(
          "a host has only one kernel data plane, and "
              + other
              + " uses it; give this node the user-space data plane, or "
              + (runs
                  ? "stop that node first"
                  : "remove that node's containers if it is gone for good"));
    }
  }

  private static boolean hasRunningPlane(NetworkNamespace host) throws IOException {
    List<String> command =
        new ArrayList<>(
            host.path().isEmpty() ? List.of() : List.of("nsenter", "--net=" + host.path(), "--"));
    command.addAll(List.of("sh", "-c", HAS_RUNNING_PLANE));
    return Subprocess.run(new ProcessBuilder(command), "", Duration.ofSeconds(20)).exitCode() == 0;
  }
}
