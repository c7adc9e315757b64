package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.swarm4j.agent.jvm.JvmTask;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.engine.EngineApi;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SwarmException;
import io.swarm4j.sim.SimulatedRuntime;
import io.swarm4j.stream.LogQuery;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/**
 * The program of {@link StatedLimitsTest}. It prints whether each limit has had its stated outcome.
 */
final class BeyondLimits {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final ServiceSpec WEB = ServiceSpec.of("web", "app");
  private static final String COMPOSE = "services:\n  web:\n    image: app\n";

  private final CountDownLatch released = new CountDownLatch(1);
  private final CountDownLatch outputReleased = new CountDownLatch(1);
  private final Semaphore waiting = new Semaphore(0);
  private final Path folder;
  private final Swarm swarm;

  private BeyondLimits(Path folder) {
    this.folder = folder;
    this.swarm =
        Swarm.builder()
            .image(
                "app",
                JvmTask::awaitStop,
                image ->
                    image
                        .command(
                            "dump",
                            (_, _, streams) -> {
                              for (int i = 0; i < 1000; i++) {
                                streams.stdout().write(new byte[1 << 20]);
                              }
                              return 0;
                            })
                        .command(
                            "hold",
                            (_, _, streams) -> {
                              streams.stdout().write(new byte[12 << 20]);
                              outputReleased.await();
                              return 0;
                            })
                        .command(
                            "wait",
                            (_, _, _) -> {
                              waiting.release();
                              released.await();
                              return 0;
                            }))
            .image(
                "failing",
                _ -> {
                  throw new IllegalStateException("x".repeat(100_000));
                })
            .declare(
                Workers.builder()
                    .job("repeat", List.of("text"), call -> call.parameter("text").repeat(1000))
                    .build())
            .start();
  }

  public static void main(String[] args) throws Exception {
    BeyondLimits program = new BeyondLimits(Path.of(args[0]));
    program.swarm.services().create(ServiceSpec.of("db", "app"));
    program.swarm.services().awaitConverged("db", LIMIT);
    program.services();
    program.sizes();
    program.calls();
    program.data();
    program.templates();
    program.files();
    program.fullHeap();
    program.swarm.close();
  }

  private static void holds(String limit, ThrowingCallable check) {
    Throwable wrong = catchThrowable(check);
    System.out.println(
        wrong == null
            ? "right: " + limit
            : "wrong: " + limit + ": " + wrong.toString().replace('\n', ' '));
  }

  /** Checks that a request fails with an error that names the limit, and stores no service. */
  private void refused(String limit, String pattern, ThrowingCallable request) {
    holds(
        limit,
        () -> {
          assertThatThrownBy(request)
              .isInstanceOf(SwarmException.class)
              .hasMessageFindingMatch(pattern);
          assertThat(swarm.view().serviceNamed("web")).isNull();
        });
  }

  private ThrowingCallable create(ServiceSpec spec) {
    return () -> swarm.services().create(spec);
  }

  private ThrowingCallable deploy(String text) {
    return () -> swarm.stacks().deployText(text, ComposeOptions.builder("shop").build());
  }

  private static String lines(int count, IntFunction<String> line) {
    return IntStream.range(0, count).mapToObj(line).collect(Collectors.joining());
  }

  private void services() {
    refused("replicas of a service", "at most 1000000", create(WEB.withReplicas(1_000_001)));
    refused(
        "placement rules of a service",
        "at most 1000 ",
        deploy(
            COMPOSE
                + "    deploy: {placement: {constraints: ["
                + lines(1001, i -> "node.labels.a!=" + i + ",")
                + "]}}"));
    refused(
        "dependencies of a service",
        "at most 1000 ",
        deploy(
            COMPOSE
                + "    depends_on: ["
                + lines(1001, i -> "s" + i + ",")
                + "]\n"
                + lines(1001, i -> "  s" + i + ": {image: app}\n")));
    refused(
        "entries of a schedule",
        "at most 1000 ",
        () -> swarm.services().create(WEB.withSchedule("1,".repeat(1001) + "1 * * * *")));
    refused(
        "concurrent runs of a job",
        "256",
        () -> JobPolicy.builder().onRequest(true).concurrentRuns(257).build());
    JobPolicy withText = JobPolicy.builder().onRequest(true).required(Set.of("text")).build();
    swarm
        .services()
        .create(
            ServiceSpec.of("job", "app")
                .withMode(new ServiceMode.ReplicatedJob(1, 1))
                .withJob(withText));
    refused(
        "parameters of a run",
        "at most 1048576 bytes",
        () -> swarm.transact("large", tx -> tx.run("job", Map.of("text", "x".repeat(2 << 20)))));
    refused(
        "parameters of a call",
        "4096|4 KiB",
        () -> swarm.jobs().call("repeat", Map.of("text", "x".repeat(4097)), LIMIT));
    refused(
        "result of a call",
        "16384|16 KiB",
        () -> swarm.jobs().call("repeat", Map.of("text", "x".repeat(17)), LIMIT));
    refused(
        "shards of a declared worker",
        "1,?024",
        () -> Workers.builder().sharded("part", 1025, Shard::awaitEnd).build());
    holds(
        "error message of a task",
        () -> {
          swarm
              .services()
              .create(
                  ServiceSpec.of("failing", "failing")
                      .withRestart(RestartPolicy.RestartCondition.NONE));
          assertThat(swarm.services().await("failing", LIMIT).isConverged()).isFalse();
          assertThat(swarm.services().tasks("failing").getFirst().status().err())
              .contains("xxx")
              .hasSizeLessThanOrEqualTo(4096);
        });
  }

  private void sizes() {
    holds("wanted tasks", this::refusesEachWayToMoreTasks);
    refused(
        "completions of a job",
        "totalCompletions.*heap",
        create(WEB.withMode(new ServiceMode.ReplicatedJob(1, 100_000_000))));
    refused(
        "published ports",
        "half of the process's limit of 4096 open files",
        deploy(COMPOSE + "    ports: ['10000-11000:10000-11000']"));
    swarm.networks().create(NetworkSpec.overlay("net"));
    swarm.services().create(ServiceSpec.of("first", "app").withNetwork("net"));
    refused(
        "addresses of a network",
        "253 addresses",
        create(WEB.withNetwork("net").withReplicas(251)));
    holds(
        "addresses of `ingress`",
        () -> {
          try (Swarm light =
              Swarm.builder()
                  .cluster(ClusterSpec.DEFAULT.withTaskHistoryLimit(1))
                  .runtime((_, time, loop) -> SimulatedRuntime.instant(loop, time.newChance()))
                  .start()) {
            assertThatThrownBy(() -> light.services().create(WEB.withReplicas(16_382)))
                .hasMessageContaining("16381 addresses");
          }
        });
    refused(
        "networks that are in use",
        "a free /24 subnet",
        deploy(
            "services:\n"
                + lines(128, i -> "  s" + i + ": {image: app, networks: [n" + i + "]}\n")
                + "networks:\n"
                + lines(128, i -> "  n" + i + ": {}\n")));
  }

  private void refusesEachWayToMoreTasks() {
    ServiceSpec unplaced = WEB.withConstraint("node.hostname==absent");
    for (ServiceMode mode :
        List.of(new ServiceMode.Replicated(5_000), new ServiceMode.ReplicatedJob(5_000, 5_000))) {
      assertThatThrownBy(create(unplaced.withMode(mode)))
          .hasMessageFindingMatch("heap of 2\\d\\d MiB, which is enough for 4\\d{3} replicas");
    }
    assertThat(swarm.view().serviceNamed("web")).isNull();

    try (Swarm full = Swarm.builder().network(false).image("app", JvmTask::awaitStop).start()) {
      String refusal =
          catchThrowable(() -> full.services().create(WEB.withReplicas(5_000))).getMessage();
      int most = Integer.parseInt(refusal.replaceFirst("(?s).*enough for (\\d+) replicas.*", "$1"));

      full.services().create(unplaced.withReplicas(most - 1));
      full.services().create(ServiceSpec.of("agent", "app").withMode(new ServiceMode.Global()));
      assertThatThrownBy(() -> full.nodes().join(NodeOptions.worker("further")))
          .hasMessageContaining("too many tasks of global services");
      assertThat(full.nodes().list()).hasSize(1);

      keepTasks(full, 1);
      full.nodes().join(NodeOptions.worker("further"));
      assertThatThrownBy(() -> keepTasks(full, 5))
          .hasMessageContaining("taskHistoryLimit cannot be raised");
    }
  }

  private static void keepTasks(Swarm swarm, int history) {
    Cluster cluster = swarm.view().cluster();
    swarm.update(cluster.meta().version(), cluster.spec().withTaskHistoryLimit(history));
  }

  /** Runs three commands that each stay below the limit of one call, until one of them fails. */
  private void refusesTheOutputOfManyCalls() throws InterruptedException {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var calls = new ExecutorCompletionService<Throwable>(threads);
      for (int i = 0; i < 3; i++) {
        calls.submit(
            () -> catchThrowable(() -> swarm.tasks().exec("db.1", List.of("hold"), LIMIT)));
      }
      Throwable first = calls.take().resultNow();
      outputReleased.countDown();
      assertThat(first).hasMessageContaining("the collected output of all concurrent calls");
    }
    assertThat(swarm.tasks().exec("db.1", List.of("hold"), LIMIT).outputOrThrow())
        .hasSize(12 << 20);
  }

  private void calls() throws InterruptedException {
    holds(
        "conflicting updates and transactions",
        () -> {
          Records<String> counters = swarm.records("counter", Records.Codec.TEXT);
          counters.put("orders", "0");
          try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            IntStream.range(0, 10_000)
                .forEach(i ->
                    threads.execute(() ->
                        swarm.transact(
                            "order-" + i,
                            tx ->
                                tx.put(
                                    counters,
                                    "orders",
                                    Integer.toString(
                                        Integer.parseInt(tx.get(counters, "orders").orElseThrow())
                                            + 1)))));
          }
          assertThat(counters.get("orders")).isEqualTo("10000");
        });
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      IntStream.range(0, 256)
          .forEach(_ -> threads.execute(() -> swarm.tasks().exec("db.1", List.of("wait"), LIMIT)));
      waiting.acquire(256);
      refused(
          "commands of the blocking `exec`",
          "limit of 256 commands",
          () -> swarm.tasks().exec("db.1", List.of("wait"), Duration.ofMillis(1)));
      released.countDown();
    }
    holds("output of all those calls together", this::refusesTheOutputOfManyCalls);
    refused(
        "output that `exec` or `runOnce` returns",
        "ExecStreams",
        () -> swarm.tasks().exec("db.1", List.of("dump"), LIMIT));
    holds(
        "open logs, commands, connections and transfers",
        () -> {
          List<Logs> open =
              Stream.generate(() -> swarm.services().logs("db", LogQuery.FOLLOW))
                  .limit(1028)
                  .toList();
          try (Logs further = swarm.services().logs("db", LogQuery.ALL)) {
            assertThat(further.stream()).isEmpty();
            assertThat(further.gaps().toString()).contains("limit of 1024");
            assertThatThrownBy(() -> swarm.tasks().exec("db.1", List.of("wait"), LIMIT))
                .hasMessageContaining("limit of 1024");
            Logs ofOtherTask = swarm.tasks().logs("first.1", LogQuery.ALL);
            assertThat(ofOtherTask.stream()).isEmpty();
            assertThat(ofOtherTask.gaps()).isEmpty();
          } finally {
            open.forEach(Logs::close);
          }
        });
  }

  private void data() {
    holds(
        "calls that wait in the queue of a job",
        () -> {
          swarm.workers().pause("repeat");
          List<CompletionStage<String>> calls =
              Stream.generate(() ->
                      swarm.jobs().callAsync("repeat", Map.of("text", ""), LIMIT.multipliedBy(3)))
                  .limit(1010)
                  .toList();
          swarm.workers().resume("repeat");
          assertThat(calls)
              .allSatisfy(call -> assertThat(call.toCompletableFuture().join()).isEmpty());
        });
    holds(
        "names and values in one JSON request",
        () -> {
          try (EngineApi api =
                  EngineApi.of(swarm, "m1")
                      .openTcp(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                      .start();
              HttpClient client =
                  HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            HttpRequest request =
                HttpRequest.newBuilder(
                        URI.create(
                            api.hosts().getFirst().replace("tcp:", "http:") + "/services/create"))
                    .header("Content-Type", "application/json")
                    .POST(
                        HttpRequest.BodyPublishers.ofString(
                            "{\"Name\":[" + "1,".repeat(300_000) + "1]}"))
                    .build();
            assertThat(client.send(request, HttpResponse.BodyHandlers.ofString()).body())
                .containsPattern("at most 25\\d{4} JSON tokens");
          }
        });
    refused(
        "a secret",
        "512,?000",
        () -> swarm.secrets().create(SecretSpec.of("key", "x".repeat(512_000))));
    refused(
        "a config",
        "1,?024,?000",
        () -> swarm.configs().create(ConfigSpec.of("page", "x".repeat(1_024_000))));
    holds(
        "any request, if the log is replicated",
        () -> {
          try (Swarm replicated =
              Swarm.builder()
                  .managers(3)
                  .network(false)
                  .dataDirectory(folder.resolve("data"))
                  .start()) {
            assertThatThrownBy(
                    () -> replicated.services().create(WEB.withLabel("large", "x".repeat(8 << 20))))
                .hasMessageContaining("at most 8126464 bytes");
          }
        });
    Swarm tenant =
        swarm
            .scopes()
            .create("acme", ScopeQuota.NONE.with(ScopeQuota.Resource.STORED_BYTES, 1L << 30));
    Map<String, String> labels =
        IntStream.range(0, 70_000).boxed().collect(Collectors.toMap(i -> "k" + i, i -> "v" + i));
    refused(
        "one object in a named scope",
        "the limit is 7\\d{3} KiB",
        () -> tenant.networks().create(NetworkSpec.overlay("large").withLabels(labels)));
    refused(
        "data of all named scopes, including their tasks",
        "memory is nearly full",
        () ->
            IntStream.range(0, 200)
                .forEach(
                    i -> tenant.configs().create(ConfigSpec.of("c" + i, "x".repeat(1_000_000)))));
    swarm.scopes().remove("acme");
  }

  private void templates() {
    ServiceSpec labelled = WEB.withLabel("a", "x".repeat(100_000));
    String label = "(index .Service.Labels \"a\")";
    refused(
        "output of placeholders for one task",
        "4194304|4 Mi",
        create(labelled.withEnv("A", ("{{" + label + "}}").repeat(50))));
    refused(
        "work of templates for one task",
        "20000000|20 million|20,000,000",
        create(labelled.withEnv("A", ("{{len " + label + "}}").repeat(500))));
    refused(
        "nesting",
        "100",
        () ->
            swarm
                .services()
                .create(WEB.withEnv("A", "{{if true}}".repeat(101) + "{{end}}".repeat(101))));
  }

  private void files() throws IOException {
    Path large = Files.writeString(folder.resolve("large.yml"), COMPOSE + "#".repeat(4 << 20));
    refused("size of a text file", "4194304 bytes", () -> swarm.stacks().deploy("shop", large));
    refused(
        "nesting in a compose file",
        "64",
        deploy(COMPOSE + "x-deep: " + "[".repeat(65) + "]".repeat(65)));
    refused(
        "nesting of includes, of `extends` and of variables",
        "16",
        deploy(COMPOSE + "    hostname: " + "${A:-".repeat(20) + "a" + "}".repeat(20)));
    refused(
        "size of a compose file with its YAML aliases expanded",
        "33554432 characters",
        deploy(
            COMPOSE
                + "x-0: &a0 [a]\n"
                + lines(
                    22, i -> "x-" + (i + 1) + ": &a" + (i + 1) + " [*a" + i + ", *a" + i + "]\n")));
    refused(
        "everything that is read from compose files",
        "33554432 characters",
        deploy("services:\n" + lines(40_000, i -> "  s" + i + ": {image: app}\n")));
  }

  private void fullHeap() {
    refused(
        "new specs, secrets, configs and records",
        "memory is nearly full",
        () ->
            IntStream.range(0, 400)
                .forEach(
                    i -> swarm.configs().create(ConfigSpec.of("c" + i, "x".repeat(1_000_000)))));
  }
}
