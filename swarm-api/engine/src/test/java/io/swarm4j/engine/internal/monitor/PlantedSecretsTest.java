package io.swarm4j.engine.internal.monitor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import io.swarm4j.Convergence;
import io.swarm4j.HistoryEntry;
import io.swarm4j.Swarm;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.agent.jvm.JvmTask;
import io.swarm4j.engine.NodeSeat;
import io.swarm4j.engine.Requests;
import io.swarm4j.model.ConfigReference;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.EngineOptions;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.HealthCheck.Probe;
import io.swarm4j.model.HostAddress;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.Mount;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Probes;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.SecretReference;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.Disclosure;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.StoredHistory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Plants secrets in every field that accepts free text, runs a swarm, and searches all its output
 * for them.
 */
@Tag("slow")
@Timeout(300)
class PlantedSecretsTest {
  private static final Duration LIMIT = Duration.ofSeconds(90);

  /** The fields that get no secret, because they are meant to be visible or have a fixed syntax. */
  private static final Set<String> PUBLIC =
      Set.of(
          "ServiceSpec.name",
          "ServiceSpec.leftOut",
          "ContainerSpec.image",
          "ContainerSpec.platform",
          "ContainerSpec.stopSignal",
          "ContainerSpec.hiddenEnv",
          "ContainerSpec.envOrder",
          "Ulimit.name",
          "Mount.target",
          "Mount.driver",
          "Mount.propagation",
          "LogDriver.name",
          "Privileges.capabilitiesAdd",
          "Privileges.capabilitiesDrop",
          "SecretReference.secret",
          "ConfigReference.config",
          "FileTarget.name",
          "NetworkAttachmentSpec.network",
          "PortSpec",
          "Dependency",
          "UpdatePolicy.before",
          "JobSchedule",
          "JobPolicy.required",
          "Placement",
          "Discrete",
          "Named",
          "EngineOptions.networkMode",
          "EngineOptions.ipc",
          "EngineOptions.pid",
          "EngineOptions.volumesFrom",
          "SecretSpec.name",
          "ConfigSpec.name");

  /** The fields that a task's error may quote to callers who can read the task's spec. */
  private static final Set<String> PATHS =
      Set.of(
          "ContainerSpec.command",
          "ContainerSpec.workingDir",
          "ContainerSpec.user",
          "ContainerSpec.groups",
          "ContainerSpec.hostname",
          "Mount.source",
          "Mount.subpath",
          "Privileges.devices",
          "Hook.user",
          "Hook.workingDir",
          "Callback.name");

  private static final String OWN_WORDS = "words of a task";

  @TempDir private Path folder;
  private final Markers markers = new Markers(PUBLIC);
  private final String ownWords = markers.next(OWN_WORDS);
  private final String checkOutput = markers.next("output of a check");

  /** The secrets in each spec, keyed by the first argument of the spec's tasks. */
  private final Map<String, String> given = new ConcurrentHashMap<>();

  /** The collected output, keyed by its source, such as "log" or "events". */
  private final Map<String, StringBuffer> output = new ConcurrentHashMap<>();

  private final Logger log = (Logger) LoggerFactory.getLogger("io.swarm4j");
  private final Level usualLevel = log.getLevel();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          saw(
              "log",
              event.getFormattedMessage() + ThrowableProxyUtil.asString(event.getThrowableProxy()));
        }
      };

  @BeforeEach
  void listenToTheLog() {
    appender.start();
    log.addAppender(appender);
    log.setLevel(Level.DEBUG);
  }

  @AfterEach
  void restoreTheLog() {
    log.detachAppender(appender);
    log.setLevel(usualLevel);
  }

  @SuppressWarnings("JdkObsolete") // StringBuffer is needed because several threads append.
  private void saw(String where, Object what) {
    output.computeIfAbsent(where, first -> new StringBuffer()).append(what).append('\n');
  }

  @Test
  void noSecretLeaksIntoLogsEventsHistoryOrErrors() throws Exception {
    ServiceSpec first = planted(template("web"));
    ServiceSpec second = planted(template("web"));
    ServiceSpec job = planted(job());
    ServiceSpec changedJob = planted(job());
    assertThat(markers.missedIn(ServiceSpec.class)).as("add them to the template").isEmpty();
    List<String> tokens = new ArrayList<>();

    try (SwarmNode node = start(List.of(first, second, job, changedJob))) {
      node.init();
      Swarm swarm = node.swarm();
      swarm.watch(event -> saw("events", event));
      swarm.networks().create(NetworkSpec.overlay("net"));
      swarm.secrets().create(markers.plant(SecretSpec.of("pw", "any")));
      swarm.configs().create(markers.plant(ConfigSpec.of("conf", "any")));

      swarm.services().create(first);
      awaitFailure(node, "web", 1);
      saw("explanations", swarm.services().plan(second).remark());
      swarm.services().update("web", spec -> second);
      awaitFailure(node, "web", 2);
      swarm.secrets().addVersion(markers.plant(SecretSpec.of("pw", "any")));
      check(node);
      swarm.services().rollback("web");
      awaitFailure(node, "web", 3);

      swarm.services().create(sick());
      awaitFailure(node, "sick", 1);

      swarm.services().create(job);
      swarm.services().update("job", spec -> changedJob);
      JobRun run =
          swarm.jobs().run("job", Map.of("parameters", markers.next("parameter of a run")));
      saw("explanations", swarm.jobs().await("job", run.iteration(), LIMIT).message());
      check(node);

      deployAStack(swarm);
      runACommand(swarm);
      tokens.addAll(misplaceTokens(node));
      check(node);

      List.of("web", "sick", "job").forEach(swarm.services()::remove);
      await(swarm, view -> view.services().size() == 1);
      check(node);
    }
    try (SwarmNode node = start(List.of())) {
      await(node.swarm(), view -> view.serviceNamed("shop_db") != null);
      check(node);
      assertThat(storedHistory(node.swarm().view()))
          .doesNotContain(
              "ContainerSpec.env",
              "JobPolicy.parameters",
              "parameter of a run",
              "Mount.driverOptions",
              "LogDriver.options",
              "ServiceSpec.registryLogin",
              "SecretSpec.data");
    }

    Map<String, Set<String>> leaks = new TreeMap<>();
    output.forEach((where, text) -> leaks.put(where, markers.foundIn(text.toString())));
    assertThat(leaks.get("task errors")).contains(OWN_WORDS);
    leaks.get("task errors").removeAll(PATHS);
    leaks.get("task errors").remove(OWN_WORDS);
    leaks.get("explanations").remove(OWN_WORDS);
    assertThat(leaks.get("explanations").remove("output of a check")).isTrue();
    for (String withVolumes : List.of("history", "events", "explanations", "monitor port")) {
      // This field is the name of a volume, which may be shown.
      leaks.get(withVolumes).remove("Mount.source");
    }
    assertThat(leaks)
        .containsOnlyKeys(
            "log",
            "events",
            "history",
            "explanations",
            "warnings",
            "refusals",
            "monitor port",
            "task errors")
        .allSatisfy((where, found) -> assertThat(found).as(where).isEmpty());
    assertThat(output.values().toString()).doesNotContain(tokens);
    assertThat(output.get("monitor port"))
        .contains(
            "task.container.mounts[0].driverOptions.driverOptions changed",
            "job.parameters.parameters changed",
            "its health check failed",
            "task: non-zero exit (1): java.lang.IllegalStateException",
            "a variable has no value");
  }

  /** Returns a spec that contains every record type with a text field. */
  private static ServiceSpec template(String name) {
    ContainerSpec container =
        ContainerSpec.of("app")
            .withHealth(rarely(new Probe.Shell("true")))
            .withProbes(
                new Probes(
                    rarely(new Probe.Exec(List.of("true"))),
                    rarely(new Probe.Http(80, "/")),
                    rarely(new Probe.Callback("any"))))
            .withMounts(List.of(Mount.volume("share", "/data")))
            .withSecrets(List.of(SecretReference.of("pw")))
            .withConfigs(List.of(ConfigReference.of("conf")))
            .withEngine(
                EngineOptions.NONE.withPostStart(
                    List.of(new EngineOptions.Hook(List.of("true"), null, null, Map.of()))))
            .withMoreHosts(List.of(new HostAddress("nas", "127.0.0.1")))
            .withDns(new ContainerSpec.DnsConfig(List.of(), List.of(), List.of()));
    ServiceSpec spec = ServiceSpec.of(name, "app");
    return spec.withTask(
        spec.task()
            .withContainer(container)
            .withRestart(RestartPolicy.DEFAULT.withCondition(RestartPolicy.RestartCondition.NONE))
            .withNetworks(List.of(NetworkAttachmentSpec.of("net")))
            .withLogDriver(new TaskSpec.LogDriver("splunk", Map.of())));
  }

  private static ServiceSpec job() {
    return template("job")
        .withMode(new ServiceMode.ReplicatedJob(1, 1))
        .withJob(JobPolicy.builder().onRequest(true).build());
  }

  private static HealthCheck rarely(Probe probe) {
    return new HealthCheck(probe, Duration.ofHours(1), null, 0, null, null);
  }

  private static ServiceSpec sick() {
    ServiceSpec spec = ServiceSpec.of("sick", "sick");
    HealthCheck check =
        new HealthCheck(
            new Probe.Exec(List.of("check")), Duration.ofMillis(10), null, 1, null, null);
    return spec.withTask(
        spec.task()
            .withContainer(ContainerSpec.of("sick").withHealth(check))
            .withRestart(RestartPolicy.DEFAULT.withCondition(RestartPolicy.RestartCondition.NONE)));
  }

  private ServiceSpec planted(ServiceSpec template) {
    Set<String> before = markers.all();
    ServiceSpec spec = markers.plant(template);
    given.put(
        spec.task().container().args().get(0),
        String.join(
            " and ", markers.all().stream().filter(each -> !before.contains(each)).toList()));
    return spec;
  }

  /**
   * Starts a node whose tasks fail with errors that quote everything that they and their runtime
   * received.
   */
  private SwarmNode start(List<ServiceSpec> specs) {
    JvmImages images =
        JvmImages.builder()
            .image(
                "db",
                JvmTask::awaitStop,
                image -> image.command("login", (task, args, streams) -> 0))
            .image(
                "sick",
                JvmTask::awaitStop,
                image ->
                    image.command(
                        "check",
                        (task, args, streams) -> {
                          streams.stdout().write(checkOutput.getBytes(UTF_8));
                          return 1;
                        }))
            .image("app", JvmTask::awaitStop, image -> specs.forEach(spec -> register(image, spec)))
            .build();
    return SwarmNode.builder(folder.resolve("m1"))
        .hostname("m1")
        .listen("127.0.0.1:0")
        .images(images)
        .start();
  }

  private void register(JvmImages.ImageBuilder image, ServiceSpec spec) {
    ContainerSpec container = spec.task().container();
    image.command(
        container.command().get(0),
        (task, args, streams) -> {
          throw new IllegalStateException(quote(task));
        });
    image.command(((Probe.Shell) container.health().probe()).line(), (task, args, streams) -> 0);
    Probes probes = container.probes();
    image.command(
        ((Probe.Exec) probes.startup().probe()).command().get(0), (task, args, streams) -> 0);
    image.ownChecks(((Probe.Callback) probes.liveness().probe()).name());
  }

  private String quote(JvmTask task) {
    String secret = new String(task.secret("pw"), UTF_8);
    return String.join(
        " and ",
        ownWords,
        given.get(task.args().get(0)),
        task.env("env").orElseThrow(),
        task.env("parameters").orElse(""),
        secret.substring(0, secret.length() / 2),
        new String(task.config("conf"), UTF_8));
  }

  private void deployAStack(Swarm swarm) throws IOException {
    Files.writeString(
        folder.resolve(".env"),
        "PASSWORD=x7$" + markers.next("name in .env") + "\nOTHER=" + markers.next(".env") + "\n");
    Path file = folder.resolve("shop.yml");
    String service =
        "services: {db: {image: db, environment: ['P=${PASSWORD}', 'Q=x$"
            + markers.next("name in a compose file")
            + "'], ";
    Files.writeString(file, service + "labels: {a: '${OTHER}'}}}");
    assertThat(markers.foundIn(swarm.stacks().deploy("shop", file).warnings().toString()))
        .as("only the author of a file is told which variable is not set")
        .containsExactly("name in .env", "name in a compose file");
    for (String wrong :
        List.of(
            "tty: '${OTHER}'",
            "volumes: ['/a:/b:${OTHER}']",
            "command: 'run \"${OTHER}'",
            "secrets: ['${OTHER}']",
            "environment: {A: 'x{{${OTHER}'}")) {
      Files.writeString(file, "services: {db: {image: db, " + wrong + "}}");
      Throwable refusal = catchThrowable(() -> swarm.stacks().deploy("shop", file));
      assertThat(refusal).as(wrong).isInstanceOf(InvalidSpecException.class);
      saw("refusals", refusal + " " + ((InvalidSpecException) refusal).faults());
    }
  }

  private void runACommand(Swarm swarm) {
    swarm.services().awaitConverged("shop_db", LIMIT);
    swarm.tasks().exec("shop_db.1", List.of("login", markers.next("argument of a command")), LIMIT);
    assertThat(swarm.auditReport(LIMIT).events()).isNotEmpty();
    saw("events", swarm.auditReport(LIMIT).events());
  }

  private List<String> misplaceTokens(SwarmNode node) {
    String token = node.joinToken(NodeRole.MANAGER);
    try (SwarmNode other = SwarmNode.builder(folder.resolve("w1")).listen("127.0.0.1:0").start()) {
      saw("refusals", catchThrowable(() -> other.join(node.address(), token)));
      saw("refusals", catchThrowable(() -> other.join(token + "x", node.address())));
      saw("refusals", catchThrowable(() -> node.swarm().nodes().get(token)));
    }
    return List.of(token.substring(token.lastIndexOf('-')));
  }

  private void awaitFailure(SwarmNode node, String name, long version) throws IOException {
    await(
        node.swarm(),
        view ->
            view.tasksOf(view.serviceNamed(name).id()).stream()
                .anyMatch(
                    task -> task.specVersion() >= version && task.state() == TaskState.FAILED));
    Convergence outcome = node.swarm().services().await(name, Duration.ZERO);
    saw("explanations", outcome);
    check(node);
  }

  private static void await(Swarm swarm, Predicate<View> condition) {
    assertThat(swarm.await(condition, LIMIT)).as(() -> swarm.view().tasks().toString()).isTrue();
  }

  /** Queries everything that the swarm currently exposes, and collects the output. */
  private void check(SwarmNode node) throws IOException {
    Swarm swarm = node.swarm();
    View view = swarm.view();
    List<String> paths =
        new ArrayList<>(List.of("state", "history", "warnings", "history?at=" + Instant.now()));
    for (HistoryEntry entry : swarm.history().during(Instant.MIN, Instant.MAX)) {
      saw("history", entry + " " + entry.changes());
      if (!paths.contains("state?at=" + entry.at()) && !entry.cause().isEmpty()) {
        paths.add("state?at=" + entry.at());
        saw("history", swarm.history().between(entry.revision(), view.revision()));
      }
    }
    for (Service service : view.services()) {
      saw("explanations", swarm.services().explain(service, view));
      swarm
          .services()
          .explain(service, view)
          .problems()
          .forEach(each -> saw("explanations", each.reason()));
      paths.addAll(List.of("services/" + service.id(), "services/" + service.id() + "/history"));
    }
    for (Task task : view.tasks()) {
      saw("explanations", swarm.tasks().explain(task, view));
      saw(
          "task errors",
          task.status().err() + Disclosure.withoutCheckOutput(task.status()).reason());
      String path = "tasks/" + task.id();
      paths.addAll(
          List.of(
              path, path + "?at=" + task.meta().updatedAt(), path + "/history", path + "/output"));
    }
    paths.addAll(List.of("nodes/" + node.id(), "nodes/" + node.id() + "/history"));
    saw("warnings", swarm.stacks().warnings());
    watch(node, paths);
  }

  private void watch(SwarmNode node, List<String> paths) throws IOException {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (MonitorApi api = MonitorApi.start(NodeSeat.of(node), any, null, null)) {
      String base = "http://127.0.0.1:" + api.address().getPort();
      Requests requests = new Requests(base);
      for (String path : paths) {
        saw("monitor port", new String(requests.get("/dashboard/" + path).raw().body(), UTF_8));
      }
      saw("monitor port", new String(requests.get("/readyz").raw().body(), UTF_8));
    }
  }

  /** Returns the places whose markers occur in the stored history. */
  private Set<String> storedHistory(View view) {
    StringBuilder stored = new StringBuilder();
    StoredHistory.parts(view).forEach(part -> stored.append(new String(part, UTF_8)));
    return markers.foundIn(stored.toString());
  }
}
