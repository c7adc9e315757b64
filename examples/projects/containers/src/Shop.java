import io.swarm4j.ExecResult;
import io.swarm4j.Swarm;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.HealthCheck.Probe;
import io.swarm4j.model.HealthCheckBuilder;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

public class Shop {
  private static final Duration LIMIT = Duration.ofMinutes(5); // includes the pull

  public static void main(String[] args) throws IOException {
    Swarm swarm = Swarm.builder().docker().dataDirectory(Path.of("data")).start();
    Runtime.getRuntime().addShutdownHook(new Thread(swarm::detach));

    swarm.networks().apply(NetworkSpec.overlay("back"));
    swarm.secrets().apply(SecretSpec.of("password", "tutorial"));
    swarm.stacks().declare("shop", database(), web(args.length > 0 ? args[0] : "nette"));
    swarm.stacks().awaitConverged("shop", LIMIT);

    sql(swarm, "create table if not exists starts (at timestamptz)");
    sql(swarm, "insert into starts values (now())");
    System.out.println("start number " + sql(swarm, "select count(*) from starts"));
    System.out.println("Adminer answers at " + swarm.services().uri("web", 8080));

    System.out.println("Press Ctrl-C to leave the containers running, or Enter to remove them.");
    if (System.in.read() >= 0) {
      swarm.close();
    }
  }

  private static ServiceSpec database() {
    return ServiceSpec.of("db", System.getProperty("db.image", "postgres:17"))
        .withNetwork("back")
        .withSecret("password")
        .withEnv("POSTGRES_PASSWORD_FILE", "/run/secrets/password")
        .withVolume("shop-db", "/var/lib/postgresql/data")
        .withHealthCheck(check(new Probe.Shell("pg_isready -h 127.0.0.1 -U postgres")));
  }

  private static ServiceSpec web(String design) {
    return ServiceSpec.of("web", System.getProperty("web.image", "adminer:4"))
        .withNetwork("back")
        .withPort(8080, 8080)
        .withEnv("ADMINER_DESIGN", design)
        .withHealthCheck(check(new Probe.Http(8080, "/")))
        .withUpdate(UpdatePolicy.DEFAULT.withOrder(UpdateOrder.START_FIRST));
  }

  private static HealthCheck check(Probe probe) {
    return HealthCheckBuilder.builder()
        .probe(probe)
        .startPeriod(Duration.ofMinutes(2))
        .startInterval(Duration.ofSeconds(1))
        .interval(Duration.ofSeconds(5))
        .build();
  }

  private static String sql(Swarm swarm, String statement) throws IOException {
    List<String> command = List.of("psql", "-U", "postgres", "-Atc", statement);
    ExecResult result = swarm.tasks().exec("db.1", command, LIMIT);
    if (result.exitCode() != 0) {
      throw new IOException(result.errors());
    }
    return result.output().strip();
  }
}
