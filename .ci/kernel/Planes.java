import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.model.Ip;
import io.swarm4j.model.OverlayKey;
import io.swarm4j.model.Payload;
import io.swarm4j.model.PortSpec.Protocol;
import io.swarm4j.model.Subnet;
import io.swarm4j.network.internal.kernel.KernelConfig;
import io.swarm4j.network.internal.kernel.KernelConfig.Isolation;
import io.swarm4j.network.internal.kernel.KernelConfig.Overlay;
import io.swarm4j.network.internal.kernel.KernelConfig.PublishedPort;
import io.swarm4j.network.internal.kernel.KernelConfig.Remote;
import io.swarm4j.network.internal.kernel.KernelConfig.Target;
import io.swarm4j.network.internal.kernel.KernelPlane;
import io.swarm4j.network.internal.kernel.NetworkNamespace;
import io.swarm4j.time.RealTime;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Drives the data planes of the hosts h1 and h2 for the script "encryption". Each line of the input
 * has the number of a host and a command, and is answered with one line. A plane does nothing
 * between two commands, like a node whose process is not running.
 *
 * <p>Network 1 is encrypted, belongs to a tenant and carries a published port. Network 2 is plain.
 * The program uses only released methods, so that it also runs with the classes of a release.
 */
public final class Planes {
  public static void main(String[] args) throws IOException {
    Map<Integer, KernelPlane> planes = new HashMap<>();
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      String[] words = line.split(" ", -1);
      int host = Integer.parseInt(words[0]);
      KernelPlane plane = planes.computeIfAbsent(host, Planes::plane);
      CompletionStage<?> result =
          switch (words[1]) {
            case "alone" -> plane.apply(config(host, 1, false));
            case "keys" -> plane.apply(config(host, Integer.parseInt(words[2]), true));
            case "restore" -> plane.restoreIfFlushed();
            case "diagnose" -> plane.diagnose(false);
            case "remove" -> plane.remove();
            default -> throw new IllegalArgumentException("unknown command: " + line);
          };
      Object answer =
          result
              .handle((value, failure) -> failure == null ? value : failure)
              .toCompletableFuture()
              .join();
      System.out.println(String.valueOf(answer).replace('\n', ' '));
    }
    planes.values().forEach(KernelPlane::close);
  }

  /** Returns the address of a host, whose prefix is in the environment variable WIRE. */
  private static Ip address(int host) {
    return Ip.parse(System.getenv("WIRE") + host);
  }

  private static KernelPlane plane(int host) {
    return KernelPlane.builder(address(host), new RealTime().newLoop("h" + host))
        .namespace(NetworkNamespace.named("h" + host))
        .build();
  }

  /** Returns a configuration whose revision is the number of its newest key. */
  private static KernelConfig config(int host, int newestKey, boolean hasPeer) {
    int other = 3 - host;
    Ip peer = address(other);
    List<Overlay> overlays = new ArrayList<>();
    for (int network = 1; network <= 2; network++) {
      Ip task = Ip.v4(10, 0, network, other);
      Ip ipv6 = Ip.parse("fd00:" + network + "::" + other);
      Ip gateway = Ip.v4(10, 0, network, 100 + other);
      List<Remote> remotes =
          List.of(new Remote(task, peer), new Remote(ipv6, task, peer), new Remote(gateway, peer));
      overlays.add(
          new Overlay(
              4096 + network,
              new Subnet(Ip.v4(10, 0, network, 0), 24),
              Ip.v4(10, 0, network, 100 + host),
              Subnet.parse("fd00:" + network + "::10" + host + "/64"),
              hasPeer ? remotes : List.of(),
              network == 1));
    }
    List<OverlayKey> keys = new ArrayList<>();
    for (int key = Math.max(1, newestKey - 2); key <= newestKey; key++) {
      keys.add(new OverlayKey(key, Payload.of("key " + key), Instant.EPOCH));
    }
    PublishedPort port =
        new PublishedPort(null, Protocol.TCP, 8080, List.of(new Target(Ip.v4(10, 0, 1, 2), 80)));
    Isolation tenant =
        new Isolation(
            List.of(4097),
            List.of(peer),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            Map.of(),
            KernelConfig.Egress.OPEN);
    return new KernelConfig(
        newestKey, overlays, List.of(port), Set.of(), List.of(), keys, 0, Set.of(), tenant);
  }
}
