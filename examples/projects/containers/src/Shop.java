import io.swarm4j.Swarm;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UpdatePolicy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

public class Shop {
  private static final Duration LIMIT = Duration.ofMinutes(5); // includes the pull

  public static void main(String[] args) throws InterruptedException {
    ServiceSpec db =
        ServiceSpec.of("db", System.getProperty("db.image", "postgres:17"))
            .withNetwork("back")
            .withSecret("password")
            .withEnv("POSTGRES_PASSWORD_FILE", "/run/secrets/password")
            .withVolume("shop-db", "/var/lib/postgresql/data")
            .withHealthCheck(HealthCheck.shell("pg_isready -h 127.0.0.1 -U postgres"));
    ServiceSpec web =
        ServiceSpec.of("web", System.getProperty("web.image", "adminer:4"))
            .withNetwork("back")
            .withPort(8080, 8080)
            .withEnv("ADMINER_DESIGN", args.length > 0 ? args[0] : "nette")
            .withHealthCheck(HealthCheck.http(8080, "/"))
            .withUpdate(UpdatePolicy.DEFAULT.withOrder(UpdatePolicy.UpdateOrder.START_FIRST));

    Swarm swarm = Swarm.builder().docker().dataDirectory(Path.of("data")).detachOnExit().start();
    if (List.of(args).contains("--remove")) {
      swarm.close();
      return;
    }
    swarm.networks().apply(NetworkSpec.overlay("back"));
    swarm.secrets().apply(SecretSpec.of("password", "tutorial"));
    swarm.stacks().declare("shop", db, web);
    swarm.stacks().awaitConverged("shop", LIMIT);

    sql(swarm, "create table if not exists starts (at timestamptz)");
    sql(swarm, "insert into starts values (now())");
    System.out.println("start number " + sql(swarm, "select count(*) from starts"));
    System.out.println("Adminer answers at " + swarm.services().uri("web", 8080));
    swarm.awaitClosed();
  }

  private static String sql(Swarm swarm, String statement) {
    List<String> command = List.of("psql", "-U", "postgres", "-Atc", statement);
    return swarm.tasks().exec("db.1", command, LIMIT).outputOrThrow().strip();
  }
}
