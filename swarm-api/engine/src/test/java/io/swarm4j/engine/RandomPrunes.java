package io.swarm4j.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.process.ProcessRuntime;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Prunes through the Engine API of a real node while services begin to use volumes, and after the
 * node has left its swarm. A prune must delete exactly the volumes that no service has used.
 *
 * <p>The engine is a stub to which all volumes are dangling. It can hold a prune between the
 * selection and the deletion, which a real engine cannot.
 */
final class RandomPrunes {
  private static final int MOVES = 12;
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private final Random random;
  private final Set<String> volumes = new ConcurrentSkipListSet<>();
  private final Set<String> used = new ConcurrentSkipListSet<>();
  private final List<String> violations = new ArrayList<>();
  private volatile Runnable duringPrune = () -> {};

  RandomPrunes(long seed) {
    random = new Random(seed * 0x9E3779B97F4A7C15L); // Small seeds would all begin alike.
  }

  /** Makes one run, and returns the violations. */
  List<String> run(Path folder) throws IOException {
    HttpServer engine = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    engine.createContext("/", this::answer);
    engine.start();
    try (SwarmNode node =
            SwarmNode.builder(folder.resolve("node"))
                .hostname("m1")
                .listen("127.0.0.1:0")
                .runtime((options, time, loop) ->
                    ProcessRuntime.builder(time, folder.resolve("tasks")).build())
                .start();
        EngineApi api =
            EngineApi.of(node)
                .engine(EngineAddress.of("tcp://127.0.0.1:" + engine.getAddress().getPort()))
                .openTcp(new InetSocketAddress("127.0.0.1", 0))
                .start()) {
      node.init();
      Requests requests = new Requests(api.hosts().get(0));
      int leaving = MOVES / 2 + random.nextInt(MOVES);
      for (int move = 0; move < MOVES && violations.isEmpty(); move++) {
        if (move == leaving) {
          node.leave(true);
        }
        String volume = "v" + move;
        boolean removesService = random.nextBoolean();
        volumes.add(volume);
        switch (move < leaving ? random.nextInt(4) : 3) {
          case 0 -> use(node, volume, removesService);
          case 1 -> duringPrune = () -> use(node, volume, removesService);
          default -> prune(requests, move < leaving ? "in the swarm" : "after the node has left");
        }
      }
    } finally {
      engine.stop(0);
    }
    return violations;
  }

  /** Runs a service on a volume, and stops it again. */
  private void use(SwarmNode node, String volume, boolean removesService) {
    var services = node.swarm().services();
    ServiceSpec spec =
        ServiceSpec.of(volume, "process")
            .withVolume(volume, "/data")
            .withLabel("swarm4j.moves.local-data", "requires");
    services.create(
        spec.withTask(
            spec.task()
                .withContainer(spec.task().container().withCommand(List.of("sleep", "1000")))));
    services.awaitConverged(volume, LIMIT);
    used.add(volume);
    if (removesService) {
      services.remove(volume);
    } else {
      services.scale(volume, 0);
    }
  }

  private void prune(Requests requests, String when) {
    int status = requests.post("/v1.41/volumes/prune", "").status();
    duringPrune = () -> {};
    if (status != 200 || !volumes.equals(used)) {
      violations.add(
          "a prune " + when + " leaves " + volumes + " instead of " + used + ", status " + status);
    }
  }

  private void answer(HttpExchange call) throws IOException {
    String path = call.getRequestURI().getPath().replaceFirst("^/v[0-9.]+/", "/");
    String body = "{}";
    if (call.getRequestMethod().equals("DELETE")) {
      volumes.remove(path.substring("/volumes/".length()));
      call.sendResponseHeaders(204, -1);
      call.close();
      return;
    } else if (path.equals("/volumes/prune")) {
      volumes.clear();
    } else if (path.equals("/system/df")) {
      duringPrune.run();
    } else if (path.equals("/version")) {
      body = "{\"ApiVersion\": \"1.41\"}";
    } else if (path.equals("/volumes")) {
      body =
          volumes.stream()
              .map(name -> "{\"Driver\": \"local\", \"Name\": \"" + name + "\"}")
              .collect(joining(",", "{\"Volumes\": [", "]}"));
    }
    call.getResponseHeaders().set("Content-Type", "application/json");
    call.sendResponseHeaders(200, body.length());
    call.getResponseBody().write(body.getBytes(UTF_8));
    call.close();
  }
}
