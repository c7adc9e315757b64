package hosting;

import io.swarm4j.docker.EngineAddress;
import io.swarm4j.docker.EngineRegistry;
import io.swarm4j.docker.KernelDocker;
import io.swarm4j.docker.RegistryCredentials;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.time.RealTime;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Runs the platform on one of three machines. The arguments are {@code LISTEN_ADDRESS
 * MEMBER,MEMBER,MEMBER}. Each line of the standard input names a step of the {@link Tour}.
 */
public final class Host {
  public static void main(String[] args) throws IOException, InterruptedException {
    SwarmNode node = start(args[0], List.of(args[1].split(",")));
    while (!node.isReady()) {
      Thread.sleep(200);
    }
    Routes.control(node.swarm());
    System.out.println("ready");

    Tour tour = new Tour(node.swarm(), System.getenv("REGISTRY"), Path.of("checkout"));
    var commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    commands.lines().forEach(tour::run);
    node.swarm().awaitClosed();
  }

  private static SwarmNode start(String address, List<String> members) {
    KernelDocker containers =
        KernelDocker.on(EngineAddress.LOCAL)
            .options(docker -> docker.removeImages(Duration.ofHours(24), 85));
    SwarmNode node =
        SwarmNode.builder(Path.of("data"))
            .listen(address)
            .members(members)
            .secret(System.getenv("SWARM_SECRET"))
            .failover(Duration.ofSeconds(60))
            .runtime(containers)
            .imageResolver(
                EngineRegistry.open(
                    new RealTime(), EngineAddress.LOCAL, RegistryCredentials.STORED))
            .start();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> node.detach(Duration.ofMinutes(2))));
    return node;
  }
}
