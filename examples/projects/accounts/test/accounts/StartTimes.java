package accounts;

import io.swarm4j.Swarm;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.compose.Stack;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.lifecycle.Startables;

/**
 * Measures how long a new JVM needs until PostgreSQL and Kafka answer, with stand-ins and with
 * Testcontainers. The script {@code start-times} builds the image and runs both sides in turn.
 */
public final class StartTimes {
  private static final long TICKS_PER_SECOND = 100;

  private StartTimes() {}

  /** Takes the side, {@code swarm4j} or the id of the image, and prints wall and CPU seconds. */
  public static void main(String[] args) throws Exception {
    long start = System.nanoTime();
    if (args[0].equals("swarm4j")) {
      withStandIns(start);
    } else {
      withContainers(args[0], start);
    }
  }

  private static void withStandIns(long start) throws Exception {
    ComposeOptions options =
        ComposeOptions.builder("accounts")
            .meaning(ComposeOptions.Meaning.COMPOSE)
            .services(List.of("postgres", "kafka"))
            .build();
    Stack stack = ComposeFile.read(Path.of("compose.yml"), options);
    try (Swarm swarm =
        Swarm.builder().workers(2).faults(true).publishOnLocalhost(true).standIns(stack).start()) {
      swarm.stacks().deploy(stack);
      swarm.stacks().awaitConverged("accounts", Duration.ofMinutes(5));
      report(start, "localhost", List.of());
    }
  }

  private static void withContainers(String image, long start) throws Exception {
    try (GenericContainer<?> postgres = new GenericContainer<>(image);
        GenericContainer<?> kafka = new GenericContainer<>(image)) {
      postgres.withCommand("sh", "/postgres.sh").setPortBindings(List.of("5432:5432"));
      postgres.waitingFor(Wait.forLogMessage(".*ready to accept connections.*", 2));
      kafka.withCommand("sh", "/kafka.sh", kafka.getHost()).setPortBindings(List.of("9092:9092"));
      kafka.waitingFor(Wait.forLogMessage(".*Kafka Server started.*", 1));
      Duration limit = Duration.ofMinutes(5);
      Startables.deepStart(postgres.withStartupTimeout(limit), kafka.withStartupTimeout(limit))
          .join();
      List<Long> servers =
          Stream.of(postgres, kafka)
              .map(container -> container.getCurrentContainerInfo().getState().getPidLong())
              .toList();
      report(start, kafka.getHost(), servers);
    }
  }

  private static void report(long start, String host, List<Long> servers) throws Exception {
    String url = "jdbc:postgresql://" + host + "/accounts";
    try (Connection database = DriverManager.getConnection(url, "postgres", "example");
        Admin admin = Admin.create(Map.of("bootstrap.servers", host + ":9092"))) {
      database.createStatement().execute("TABLE deposits");
      admin.listTopics().names().get();
      double seconds = (System.nanoTime() - start) / 1e9;
      long ticks = ticks(ProcessHandle.current());
      for (long pid : servers) {
        ticks += ticks(ProcessHandle.of(pid).orElseThrow());
      }
      System.out.printf(
          Locale.ROOT, "result %.2f %.2f%n", seconds, (double) ticks / TICKS_PER_SECOND);
    }
  }

  /** Returns the CPU time of a process and of all its children, including those that have ended. */
  private static long ticks(ProcessHandle process) {
    try {
      String stat = Files.readString(Path.of("/proc/" + process.pid() + "/stat"));
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
      return Stream.of(fields).skip(11).limit(4).mapToLong(Long::parseLong).sum()
          + process.children().mapToLong(StartTimes::ticks).sum();
    } catch (IOException ended) {
      return 0;
    }
  }
}
