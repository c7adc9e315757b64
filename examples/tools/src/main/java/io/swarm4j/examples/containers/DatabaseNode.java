package io.swarm4j.examples.containers;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.swarm4j.Swarm;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.docker.KernelDocker;
import io.swarm4j.engine.EngineApi;
import io.swarm4j.model.Node;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Volume;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.store.View;
import io.swarm4j.volume.internal.VolumeTransfer;
import io.swarm4j.volume.internal.VolumeTransfers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The program of each machine in a {@link MoveSequence}. It is a manager with the Engine API on a
 * socket, and takes the commands of {@link FleetMember#ask}.
 */
public final class DatabaseNode {
  static final String SOCKET = "/run/swarm4j.sock";
  static final String VOLUME = "shop-db";
  static final Duration FAILOVER = Duration.ofSeconds(10);

  private DatabaseNode() {}

  /** Starts the node, with its own address and those of all members as arguments. */
  public static void main(String[] args) throws IOException {
    SwarmNode node =
        SwarmNode.builder(Path.of("data"))
            .listen(args[0])
            .members(List.of(args[1].split(",")))
            .secret(System.getenv("SWARM_SECRET"))
            .failover(FAILOVER)
            .runtime(KernelDocker.on(EngineAddress.LOCAL))
            .start();
    EngineApi.of(node).unixSocket(Path.of(SOCKET)).engine(EngineAddress.LOCAL).start();
    HttpServer http =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 9000), 0);
    route(http, "/ready", _ -> node.isReady());
    route(http, "/replicas", count -> deploy(node.swarm(), Integer.parseInt(count)));
    route(
        http,
        "/leader",
        _ ->
            node.swarm().nodes().list().stream()
                .filter(each -> each.manager() != null && each.manager().leader())
                .map(Node::hostname)
                .collect(Collectors.joining(" ")));
    route(
        http,
        "/converged",
        _ ->
            node.swarm()
                .services()
                .await("db", Duration.ofSeconds(5), Duration.ZERO)
                .isConverged());
    route(
        http,
        "/stopped",
        _ -> node.swarm().view().tasks().stream().allMatch(task -> task.state().isTerminal()));
    route(http, "/idle", _ -> isIdle(node.swarm().view()));
    route(http, "/listed", _ -> homes(node.swarm(), _ -> true));
    route(http, "/current", _ -> homes(node.swarm(), copy -> !copy.claims().isEmpty()));
    http.start();
  }

  private static boolean deploy(Swarm swarm, int replicas) {
    // The image declares a VOLUME below this mount, so the database's files are in a part.
    swarm
        .services()
        .apply(
            ServiceSpec.of("db", "localhost/shop/postgres")
                .withReplicas(replicas)
                .withEnv("POSTGRES_PASSWORD", System.getenv("DB_PASSWORD"))
                .withVolume(VOLUME, "/var/lib/postgresql"));
    return true;
  }

  /** Checks that all nodes are ready, and that no move or restore is under way or being undone. */
  private static boolean isIdle(View view) {
    return view.nodes().stream()
                .filter(each -> each.status().state() == Node.NodeState.READY)
                .count()
            == FleetMember.COUNT
        && VolumeTransfers.all(view).stream()
            .allMatch(each -> each.phase() == VolumeTransfer.Phase.ENDED);
  }

  private static String homes(Swarm swarm, Predicate<Volume> selected) {
    return swarm.volumes().list().stream()
        .filter(selected)
        .map(Volume::hostname)
        .collect(Collectors.joining(" "));
  }

  private static void route(HttpServer http, String path, Function<String, Object> command) {
    http.createContext(
        path,
        exchange -> {
          Object answer;
          try {
            answer = command.apply(exchange.getRequestURI().getQuery());
          } catch (RuntimeException failure) {
            answer = failure;
          }
          try (exchange) {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write((answer + "\n").getBytes(UTF_8));
          }
        });
  }
}
