package hosting;

import io.swarm4j.ExecResult;
import io.swarm4j.Logs;
import io.swarm4j.Swarm;
import io.swarm4j.agent.ExecSpec;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.ScopePolicy;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.stream.LogQuery;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * The steps of the tutorial {@code docs/hosting-platform.md}, for the customer {@code acme}.
 *
 * @param registry the host of the registry, such as {@code registry.example.com}
 * @param checkout the customer's repository
 */
record Tour(Swarm swarm, String registry, Path checkout) {
  private static final Duration LIMIT = Duration.ofMinutes(5);

  /** Runs the step that a line names, and prints its outcome. */
  void run(String line) {
    String[] words = line.strip().split("\\s+", 2);
    try {
      switch (words[0]) {
        case "sign-up" -> signUp();
        case "database" -> database(acme());
        case "release" -> release(acme(), build(acme()));
        case "roll-back" -> rollBack(acme());
        case "follow-tag" -> followTag(acme());
        case "compose" -> compose(acme());
        case "run" -> runJobs(acme());
        case "inspect" -> inspect(acme());
        case "dump" -> dump(acme());
        case "back-up" -> backUp(acme());
        case "move" -> move(words[words.length - 1]);
        default -> throw new IllegalArgumentException("the tutorial has no such step");
      }
      System.out.println(words[0] + ": done");
    } catch (IOException | RuntimeException failure) {
      System.out.println(words[0] + ": " + failure);
    }
  }

  private Swarm acme() {
    return swarm.scopes().open("acme");
  }

  private void signUp() {
    ScopeQuota quota = ScopeQuota.NONE.with(ScopeQuota.Resource.TASKS, 20).withMemory(8L << 30);
    Swarm acme = swarm.scopes().create("acme", quota);
    swarm.scopes().setPolicy("acme", ScopePolicy.NONE.withUnisolatedBuilds(Duration.ofMinutes(15)));
    acme.images().login(registry, "acme", System.getenv("REGISTRY_PASSWORD"));
    acme.networks().create(NetworkSpec.overlay("back"));
    Routes.of(swarm).put("shop.example.com", "web.acme");
  }

  private void database(Swarm acme) {
    acme.secrets().create(SecretSpec.of("password", UUID.randomUUID().toString()));
    acme.services()
        .apply(
            ServiceSpec.of("db", System.getProperty("db.image", "postgres:17"))
                .withNetwork("back")
                .withSecret("password")
                .withEnv("POSTGRES_PASSWORD_FILE", "/run/secrets/password")
                .withVolume("data", "/var/lib/postgresql/data")
                .withHealthCheck(HealthCheck.shell("pg_isready -h 127.0.0.1 -U postgres")));
    acme.services().awaitConverged("db", LIMIT);
  }

  private String build(Swarm acme) {
    return acme.images().build(checkout, registry + "/acme/web:latest", System.out::println);
  }

  private void release(Swarm acme, String image) {
    acme.services()
        .apply(
            ServiceSpec.of("migrate", image)
                .withNetwork("back")
                .withArgs("echo", "the schema is up to date")
                .withMode(new ServiceMode.ReplicatedJob(1, 1))
                .withRestart(RestartCondition.NONE)
                .withJob(JobPolicy.builder().onRequest(true).build()));
    UpdatePolicy policy =
        UpdatePolicy.DEFAULT
            .withBefore(List.of("migrate"))
            .withOrder(UpdatePolicy.UpdateOrder.START_FIRST)
            .withFailureAction(UpdatePolicy.FailureAction.ROLLBACK);
    acme.services()
        .apply(
            ServiceSpec.of("web", image)
                .withNetwork("back")
                .withReplicas(2)
                .withHttpHealthCheck(8080, "/")
                .withUpdate(policy));
    acme.services().awaitConverged("web", LIMIT);
  }

  private void rollBack(Swarm acme) {
    acme.services().rollback("web");
    acme.services().awaitConverged("web", LIMIT);
  }

  private void followTag(Swarm acme) {
    if (acme.services().image("web").hasMoved()) {
      release(acme, registry + "/acme/web:latest");
    }
  }

  private void compose(Swarm acme) {
    ComposeOptions options =
        ComposeOptions.builder("preview")
            .confinedTo(checkout)
            .pushTo(registry + "/acme")
            .buildOutput(System.out::println)
            .build();
    acme.stacks().deploy(checkout.resolve("compose.yml"), options);
    acme.stacks().awaitConverged("preview", LIMIT);
    Routes.of(swarm).put("preview.example.com", "preview_web.acme");
  }

  private void runJobs(Swarm acme) {
    String image = acme.services().get("web").spec().task().container().image();
    ServiceSpec report = ServiceSpec.of("report", image).withNetwork("back").withArgs("date");
    ExecResult result = acme.jobs().runOnce(report, LIMIT);
    System.out.println(result.exitCode() + ": " + result.output());

    acme.services().apply(report.withSchedule("30 2 * * *"));
    JobRun run = acme.jobs().run("report", Map.of());
    acme.jobs().await("report", run.iteration(), LIMIT);
    try (Logs logs = acme.services().logs("report", LogQuery.ALL)) {
      logs.stream().forEach(System.out::println);
    }
  }

  private void inspect(Swarm acme) {
    try (Logs logs = acme.services().logs("web", LogQuery.FOLLOW)) {
      logs.stream().limit(3).forEach(System.out::println);
    }

    InputStream typed = new ByteArrayInputStream("id\nexit\n".getBytes(StandardCharsets.UTF_8));
    ExecSpec shell = ExecSpec.of("sh").withStdin(true).withTty(true);
    ExecStreams streams = new ExecStreams(typed, System.out, System.err);
    acme.tasks().exec("web.1", shell, streams).exit().toCompletableFuture().join();

    acme.tasks().copyFrom("web.1", "/site/index.html", Path.of("index.html"));
    acme.tasks().copyTo("web.2", Path.of("index.html"), "/site/copy.html");

    System.out.println(acme.services().usage("web").total());
  }

  private void dump(Swarm acme) throws IOException {
    try (OutputStream dump = Files.newOutputStream(Path.of("dump.sql"))) {
      exec(
          acme, "pg_dump -U postgres --clean --if-exists", new ExecStreams(null, dump, System.err));
    }
    try (InputStream dump = Files.newInputStream(Path.of("dump.sql"))) {
      exec(
          acme,
          "psql -U postgres -1 -v ON_ERROR_STOP=1",
          new ExecStreams(dump, System.out, System.err));
    }
  }

  private static void exec(Swarm acme, String command, ExecStreams streams) throws IOException {
    if (acme.tasks().exec("db.1", List.of(command.split(" ")), streams, LIMIT) != 0) {
      throw new IOException(command + " has failed");
    }
  }

  private void backUp(Swarm acme) throws IOException {
    try (InputStream tar = acme.volumes().archivePausingWriters("data")) {
      Files.copy(tar, Path.of("data.tar"), StandardCopyOption.REPLACE_EXISTING);
    }
    acme.services().scale("db", 0);
    try (InputStream tar = Files.newInputStream(Path.of("data.tar"))) {
      acme.volumes().restore("data", tar);
    }
    acme.services().scale("db", 1);
    acme.services().awaitConverged("db", LIMIT);
  }

  private void move(String machine) {
    swarm.volumes().move("acme/data", machine);
    acme().services().awaitConverged("db", LIMIT);
  }
}
