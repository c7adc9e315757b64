import io.swarm4j.Swarm;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.ServiceSpec;
import java.nio.file.Path;
import java.time.Duration;

/** Starts services, and prints a line when all their ports answer. With a data directory as its second argument, it detaches. */
public final class WithSwarm {
  private static final int FIRST_PORT = 8080;

  private WithSwarm() {}

  public static void main(String[] args) throws InterruptedException {
    int count = Integer.parseInt(args[0]);
    Swarm.Builder builder = Swarm.builder().docker();
    try (Swarm swarm = (args.length > 1 ? builder.dataDirectory(Path.of(args[1])) : builder).start()) {
      for (int i = 0; i < count; i++) {
        swarm.services().apply(service(i).withPort(FIRST_PORT + i, 80));
      }
      for (int i = 0; i < count; i++) {
        Answers.await(FIRST_PORT + i);
      }
      System.out.println("answered");
      if (args.length > 1) {
        swarm.detach();
      }
    }
  }

  /** Starts a swarm with services on one network, and waits until they have converged. */
  static Swarm converge(int count) {
    Swarm swarm = Swarm.builder().docker().start();
    swarm.networks().apply(NetworkSpec.overlay("back"));
    for (int i = 0; i < count; i++) {
      swarm.services().apply(service(i).withNetwork("back"));
    }
    for (int i = 0; i < count; i++) {
      swarm.services().awaitConverged("s" + i, Duration.ofMinutes(1));
    }
    return swarm;
  }

  private static ServiceSpec service(int number) {
    return ServiceSpec.of("s" + number, System.getenv("IMAGE"));
  }
}
