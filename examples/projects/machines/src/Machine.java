import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.swarm4j.Swarm;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.docker.KernelDocker;
import io.swarm4j.model.ChangePolicy;
import io.swarm4j.model.ConfigReference;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.FileTarget;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.node.SwarmNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

public class Machine {
  private static final Duration RESTART = Duration.ofMinutes(2);
  private static final Duration LIMIT = Duration.ofMinutes(5);

  public static void main(String[] args) throws IOException {
    SwarmNode node =
        SwarmNode.builder(Path.of("data"))
            .listen(args[0])
            .members(List.of(args[1].split(",")))
            .secret(System.getenv("SWARM_SECRET"))
            .failover(Duration.ofSeconds(60))
            .runtime(KernelDocker.on(EngineAddress.LOCAL))
            .start();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> node.detach(RESTART)));
    try {
      startApplication(node);
    } catch (IOException | RuntimeException failure) {
      node.detach(RESTART);
      throw failure;
    }
  }

  /** Stands for your own application, and takes commands on a local port. */
  private static void startApplication(SwarmNode node) throws IOException {
    HttpServer http = HttpServer.create(new InetSocketAddress("127.0.0.1", 9000), 0);
    route(http, "/ready", query -> node.isReady());
    route(http, "/deploy", version -> deploy(node.swarm(), Integer.parseInt(version)));
    route(http, "/retire", query -> retire(node));
    http.start();
  }

  private static String deploy(Swarm swarm, int version) {
    swarm.networks().apply(NetworkSpec.overlay("back"));
    swarm.secrets().apply(SecretSpec.of("password", System.getenv("DB_PASSWORD")));
    swarm.services().apply(database());
    swarm.services().awaitConverged("db", LIMIT);
    String greeting = "return 200 'version " + version + " on $hostname\\n';";
    swarm.services().apply(nginx(swarm, "hello", version, greeting));
    swarm.services().awaitConverged("hello", LIMIT);
    swarm.services().apply(nginx(swarm, "front", 1, "proxy_pass http://hello;").withPort(8080, 80));
    swarm.services().awaitConverged("front", LIMIT);
    return "deployed";
  }

  private static ServiceSpec database() {
    return ServiceSpec.of("db", System.getProperty("db.image", "postgres:17"))
        .withNetwork("back")
        .withSecret("password")
        .withEnv("POSTGRES_PASSWORD_FILE", "/run/secrets/password")
        .withVolume("shop-db", "/var/lib/postgresql/data")
        .withHealthCheck(HealthCheck.shell("pg_isready -h 127.0.0.1 -U postgres"));
  }

  private static ServiceSpec nginx(Swarm swarm, String name, int version, String rule) {
    String config = name + "-" + version;
    swarm
        .configs()
        .apply(ConfigSpec.of(config, "server { listen 80; location / { " + rule + " } }"));
    FileTarget file = FileTarget.of("/etc/nginx/conf.d/default.conf");
    return ServiceSpec.of(name, System.getProperty("nginx.image", "nginx:1.27"))
        .withReplicas(3)
        .withNetwork("back")
        .withConfig(new ConfigReference(config, file, ChangePolicy.NONE))
        .withHealthCheck(HealthCheck.tcp(80))
        .withUpdate(UpdatePolicy.DEFAULT.withOrder(UpdateOrder.START_FIRST));
  }

  private static String retire(SwarmNode node) {
    node.drain(LIMIT);
    node.close();
    return "retired";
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
            exchange.sendResponseHeaders(answer instanceof RuntimeException ? 500 : 200, 0);
            exchange.getResponseBody().write((answer + "\n").getBytes(UTF_8));
          }
        });
  }
}
