package io.swarm4j.examples.bench;

import io.swarm4j.NodeOptions;
import io.swarm4j.Records;
import io.swarm4j.Services;
import io.swarm4j.Swarm;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.engine.internal.json.Digests;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Node;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.sim.SimulatedImage;
import io.swarm4j.sim.SimulatedRuntime;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The workloads of {@link GrowthBench}. Each runs in a new swarm with simulated tasks. */
@SuppressWarnings("ImmutableEnumChecker") // The scripts have no state.
enum GrowthWorkload {
  SERVICES(100, GrowthWorkload::services),
  REPLICAS(500, GrowthWorkload::replicas),
  JOB(500, GrowthWorkload::job),
  STACK(50, (swarm, size, meter) -> stack(swarm, size, meter, _ -> "")),
  CHAIN(
      50,
      (swarm, size, meter) ->
          stack(swarm, size, meter, i -> i == 0 ? "" : ", depends_on: [s" + (i - 1) + "]")),
  VOLUMES(50, GrowthWorkload::volumes),
  NETWORKS(100, GrowthWorkload::networks),
  SECRETS(100, GrowthWorkload::secrets),
  RECORDS(1000, GrowthWorkload::records),
  NODES(50, GrowthWorkload::nodes),
  SCOPES(100, GrowthWorkload::scopes),
  QUEUE(500, GrowthWorkload::queue);

  private static final Duration LIMIT = Duration.ofMinutes(5);

  private interface Script {
    void run(Swarm swarm, int size, GrowthMeter meter);
  }

  private final int size;
  private final Script script;

  GrowthWorkload(int size, Script script) {
    this.size = size;
    this.script = script;
  }

  String title() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the usual size. */
  int size() {
    return size;
  }

  Map<String, GrowthMeter.Cost> run(int objects) {
    Map<String, SimulatedImage> images =
        Map.of("batch", SimulatedImage.exits(Duration.ofMillis(1), 0));
    GrowthMeter meter = new GrowthMeter();
    try (Swarm swarm =
        Swarm.builder()
            .name("growth")
            .workers(2)
            .network(false)
            .queueInMemory()
            .runtime((_, time, loop) -> new SimulatedRuntime(loop, time.newChance(), images))
            .start()) {
      script.run(swarm, objects, meter);
    }
    return meter.costs();
  }

  private static void services(Swarm swarm, int size, GrowthMeter meter) {
    Services services = swarm.services();
    List<String> names = names("s", size);
    meter.step("create", () -> deploy(swarm, names, name -> ServiceSpec.of(name, "app")));
    meter.step("update", () -> deploy(swarm, names, name -> ServiceSpec.of(name, "app:2")));
    meter.each("explain", size, i -> services.explain(names.get(i)));
    meter.each("history", size, i -> swarm.history().ofService(names.get(i)));
    meter.step("doctor", swarm.doctor()::check);
    try (GrowthClient api = new GrowthClient(swarm, meter)) {
      Stream.of(
              "/services?status=true",
              "/tasks",
              "/containers/json",
              "/images/json",
              "/info",
              "/system/df")
          .forEach(api::list);
      List<Task> tasks = swarm.tasks().list().stream().filter(Task::isDesiredAlive).toList();
      api.inspect("/services/%", names);
      api.inspect("/tasks/%", tasks.stream().map(Task::id).toList());
      api.inspect("/containers/%/json", tasks.stream().map(Digests::containerId).toList());
      api.filter("/tasks", "service", names);
      meter.step(
          "POST /services/create",
          () -> {
            names.forEach(name ->
                api.send(
                    "POST",
                    "/services/create",
                    "{\"Name\":\"api-"
                        + name
                        + "\",\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"app\"}}}"));
            names.forEach(name -> await(swarm, "api-" + name));
          });
      meter.each(
          "DELETE /services/%", size, i -> api.send("DELETE", "/services/api-" + names.get(i), ""));
    }
    meter.step("remove", () -> remove(swarm, names));
  }

  private static void replicas(Swarm swarm, int size, GrowthMeter meter) {
    List<String> web = List.of("web");
    ServiceSpec spec =
        ServiceSpec.of("web", "app")
            .withReplicas(size)
            .withUpdate(UpdatePolicy.DEFAULT.withParallelism(50).withMonitor(Duration.ofMillis(1)));
    meter.step("create", () -> deploy(swarm, web, _ -> spec));
    meter.step("update", () -> deploy(swarm, web, _ -> spec.withEnv("VERSION", "2")));
    meter.step("explain", () -> swarm.services().explain("web"));
    meter.step("remove", () -> remove(swarm, web));
  }

  private static void job(Swarm swarm, int size, GrowthMeter meter) {
    meter.step(
        "run",
        () -> {
          swarm
              .services()
              .create(
                  ServiceSpec.of("job", "batch").withMode(new ServiceMode.ReplicatedJob(4, size)));
          swarm.services().awaitCompleted("job", LIMIT);
        });
  }

  /** Deploys a stack whose services have the given further keys. */
  private static void stack(Swarm swarm, int size, GrowthMeter meter, IntFunction<String> keys) {
    Consumer<String> deploy =
        image -> {
          String text =
              IntStream.range(0, size)
                  .mapToObj(i -> "  s" + i + ": {image: '" + image + "'" + keys.apply(i) + "}\n")
                  .collect(Collectors.joining("", "services:\n", ""));
          swarm.stacks().deployText(text, ComposeOptions.builder("shop").build());
          swarm.stacks().awaitConverged("shop", LIMIT);
        };
    meter.step("deploy", () -> deploy.accept("app"));
    meter.step("deploy unchanged", () -> deploy.accept("app"));
    meter.step("update", () -> deploy.accept("app:2"));
    meter.each("explain", size, i -> swarm.services().explain("shop_s" + i));
    meter.step(
        "remove",
        () -> {
          swarm.stacks().remove("shop");
          Waits.until(swarm, view -> view.taskCount() == 0, LIMIT);
        });
  }

  private static void volumes(Swarm swarm, int size, GrowthMeter meter) {
    List<String> names = names("db", size);
    Function<String, ServiceSpec> spec =
        name -> ServiceSpec.of(name, "app").withVolume(name, "/data");
    meter.step("create", () -> deploy(swarm, names, spec));
    try (GrowthClient api = new GrowthClient(swarm, meter)) {
      api.list("/volumes");
    }
    meter.step("doctor", swarm.doctor()::check);
    meter.step("remove", () -> remove(swarm, names));
    ServiceSpec[] declared = names("own", size).stream().map(spec).toArray(ServiceSpec[]::new);
    Runnable declare =
        () -> {
          swarm.stacks().declare("own", declared);
          swarm.stacks().awaitConverged("own", LIMIT);
        };
    meter.step("declare", declare);
    meter.step("declare unchanged", declare);
  }

  private static void networks(Swarm swarm, int size, GrowthMeter meter) {
    List<String> names = names("n", size);
    meter.each("create", size, i -> swarm.networks().create(NetworkSpec.overlay(names.get(i))));
    meter.step(
        "attach",
        () -> deploy(swarm, names, name -> ServiceSpec.of(name, "app").withNetwork(name)));
    meter.each("usage", size, i -> swarm.networks().usage(names.get(i)));
    try (GrowthClient api = new GrowthClient(swarm, meter)) {
      api.list("/networks");
      api.inspect("/networks/%", names);
    }
    meter.step(
        "remove",
        () ->
            names.forEach(name -> {
              swarm.services().remove(name);
              swarm.networks().remove(name);
            }));
  }

  private static void secrets(Swarm swarm, int size, GrowthMeter meter) {
    List<String> names = names("k", size);
    meter.each(
        "create",
        size,
        i -> {
          swarm.secrets().create(SecretSpec.of(names.get(i), "secret"));
          swarm.configs().create(ConfigSpec.of(names.get(i), "config"));
        });
    try (GrowthClient api = new GrowthClient(swarm, meter)) {
      Stream.of("/secrets", "/configs").forEach(api::list);
      api.inspect("/secrets/%", names);
      api.inspect("/configs/%", names);
    }
    meter.step(
        "mount", () -> deploy(swarm, names, name -> ServiceSpec.of(name, "app").withSecret(name)));
    meter.each("remove", size, i -> swarm.configs().remove(names.get(i)));
  }

  private static void records(Swarm swarm, int size, GrowthMeter meter) {
    Records<String> notes = swarm.records("note", Records.Codec.TEXT);
    meter.each("put", size, i -> notes.put("n" + i, "text"));
    meter.each("get", size, i -> notes.get("n" + i));
    meter.each("remove", size, i -> notes.remove("n" + i));
  }

  private static void nodes(Swarm swarm, int size, GrowthMeter meter) {
    List<String> names = names("node", size);
    meter.each("join", size, i -> swarm.nodes().join(NodeOptions.worker(names.get(i))));
    meter.step(
        "global service",
        () ->
            deploy(
                swarm,
                List.of("agent"),
                name -> ServiceSpec.of(name, "app").withMode(new ServiceMode.Global())));
    try (GrowthClient api = new GrowthClient(swarm, meter)) {
      api.list("/nodes");
      api.inspect("/nodes/%", swarm.nodes().list().stream().map(Node::id).toList());
      api.filter("/tasks", "node", swarm.nodes().list().stream().map(Node::id).toList());
    }
  }

  private static void scopes(Swarm swarm, int size, GrowthMeter meter) {
    List<String> names = names("t", size);
    meter.each("create", size, i -> swarm.scopes().create(names.get(i), ScopeQuota.NONE));
    meter.step(
        "deploy",
        () -> {
          names.forEach(
              name -> swarm.scopes().open(name).services().create(ServiceSpec.of("web", "app")));
          names.forEach(name -> await(swarm.scopes().open(name), "web"));
        });
    meter.each("list tasks", size, i -> swarm.scopes().open(names.get(i)).tasks().list());
    try (GrowthClient api = new GrowthClient(swarm, meter)) {
      Stream.of("/swarm4j/scopes", "/swarm4j/quotas").forEach(api::list);
    }
    meter.step(
        "remove",
        () -> {
          names.forEach(swarm.scopes()::remove);
          Waits.until(swarm, view -> view.scopes().isEmpty(), LIMIT);
        });
  }

  private static void queue(Swarm swarm, int size, GrowthMeter meter) {
    JobPolicy policy = JobPolicy.builder().onRequest(true).concurrentRuns(8).build();
    ServiceSpec job =
        ServiceSpec.of("mail", "batch")
            .withMode(new ServiceMode.ReplicatedJob(1, 1))
            .withJob(policy);
    swarm.services().create(job.withConstraint("node.labels.open==yes"));
    meter.each("enqueue", size, _ -> swarm.jobs().enqueue("mail", Map.of()));
    meter.each("count", size, _ -> swarm.jobs().queues());
    meter.step(
        "drain",
        () -> {
          swarm.nodes().update("w1", spec -> spec.withLabels(Map.of("open", "yes")));
          Waits.until(swarm, _ -> swarm.jobs().queues().getFirst().waiting() == 0, LIMIT);
        });
  }

  private static List<String> names(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
  }

  private static void deploy(Swarm swarm, List<String> names, Function<String, ServiceSpec> spec) {
    names.forEach(name -> swarm.services().apply(spec.apply(name)));
    names.forEach(name -> await(swarm, name));
  }

  private static void await(Swarm swarm, String service) {
    Waits.converged(swarm.services().await(service, LIMIT, Duration.ZERO));
  }

  private static void remove(Swarm swarm, List<String> names) {
    names.forEach(swarm.services()::remove);
    Waits.until(swarm, view -> view.taskCount() == 0, LIMIT);
  }
}
