package io.swarm4j.docker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.ExecResult;
import io.swarm4j.Swarm;
import io.swarm4j.agent.jvm.JvmImage;
import io.swarm4j.model.ChangePolicy;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.FileTarget;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.HealthCheck.Probe;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.PortSpec.Protocol;
import io.swarm4j.model.PortSpec.PublishMode;
import io.swarm4j.model.Reason;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.SecretReference;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.Polling;
import java.io.IOException;
import java.net.ConnectException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * What a swarm with {@code docker()} must do, whether or not its JVM has a route to the containers.
 * {@link DockerSwarmTest} runs each public method in both places.
 *
 * @param image an image with busybox and Python
 */
record DockerSwarmChecks(String engine, String image, Path directory) {
  private static final Duration LIMIT = Duration.ofSeconds(90);

  /** Answers with the variable TEXT, by TCP on port 80 and by UDP on port 90. */
  private static final String SERVER =
      """
      import os, socket, _thread
      text = os.environ["TEXT"].encode()
      def udp():
          s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM); s.bind(("", 90))
          while True: s.sendto(text, s.recvfrom(99)[1])
      _thread.start_new_thread(udp, ())
      s = socket.socket(); s.bind(("", 80)); s.listen(99)
      while True:
          c = s.accept()[0]
          try: c.sendall(text)
          except OSError: pass
          c.close()
      """;

  /** Prints what each of its arguments answers by TCP and by UDP. */
  private static final String CLIENT =
      """
      import socket, sys
      for name in sys.argv[1:]:
          try:
              tcp = socket.create_connection((name.encode(), 80), 2).recv(99)
              s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM); s.settimeout(2)
              s.sendto(b"?", (name.encode(), 90))
              print(tcp.decode() + "/" + s.recv(99).decode())
          except OSError: print("nothing")
      """;

  /** Runs the checks that follow the three components in the arguments. */
  public static void main(String[] args) throws Exception {
    for (String check : List.of(args).subList(3, args.length)) {
      new DockerSwarmChecks(args[0], args[1], Files.createDirectory(Path.of(args[2], check)))
          .run(check);
    }
  }

  void run(String check) throws Exception {
    DockerSwarmChecks.class.getMethod(check).invoke(this);
    assertThat(docker("ps", "-aq")).as("the containers after %s", check).isEmpty();
    assertThat(docker("network", "ls", "-q", "--filter=name=swarm"))
        .as("the networks after %s", check)
        .isEmpty();
  }

  Swarm.Builder builder() {
    return Swarm.builder()
        .runtime(
            DockerRuntime.factory(docker ->
                docker
                    .engine(EngineAddress.of(engine))
                    .pull(PullPolicy.NEVER)
                    .callback("always", task -> true)));
  }

  String docker(String... words) {
    return DockerHosts.run(
        Stream.concat(Stream.of("docker", "-H", engine), Stream.of(words)).toList());
  }

  ServiceSpec server(String name) {
    return ServiceSpec.of(name, image)
        .withArgs("python3", "-c", SERVER)
        .withEnv("TEXT", name)
        .withStopGrace(Duration.ZERO)
        .withHealthCheck(often(new Probe.Tcp(80)));
  }

  private static HealthCheck often(Probe probe) {
    return new HealthCheck(
        probe, Duration.ofMillis(200), Duration.ofSeconds(20), 3, LIMIT, Duration.ofMillis(100));
  }

  private static ServiceSpec with(ServiceSpec spec, PortSpec... ports) {
    return spec.withEndpoint(new EndpointSpec(spec.endpoint().mode(), List.of(ports)));
  }

  static void deploy(Swarm swarm, ServiceSpec... services) {
    Stream.of(services).forEach(swarm.services()::apply);
    Stream.of(services).forEach(service -> swarm.services().awaitConverged(service.name(), LIMIT));
  }

  static List<String> call(Swarm swarm, String task, String... names) {
    List<String> command =
        Stream.concat(Stream.of("python3", "-c", CLIENT), Stream.of(names)).toList();
    ExecResult result = swarm.tasks().exec(task, command, LIMIT);
    return (result.output() + result.errors()).lines().toList();
  }

  static String shell(Swarm swarm, String task, String line) {
    ExecResult result = swarm.tasks().exec(task, List.of("sh", "-c", line), LIMIT);
    return (result.output() + result.errors()).strip();
  }

  private static String address(Swarm swarm, String task) {
    return shell(swarm, task, "hostname -i").split(" ", -1)[0];
  }

  private static String get(URI uri) throws IOException {
    try (Socket socket = new Socket(uri.getHost(), uri.getPort())) {
      return read(socket);
    }
  }

  private static String read(Socket socket) throws IOException {
    socket.setSoTimeout((int) LIMIT.toMillis());
    return new String(socket.getInputStream().readAllBytes(), UTF_8);
  }

  private static int freePort() throws IOException {
    try (ServerSocket free = new ServerSocket(0)) {
      return free.getLocalPort();
    }
  }

  public void servicesFindEachOtherOnlyOnTheirOwnNetworks() {
    try (Swarm swarm = builder().workers(1).start();
        Swarm other = builder().start()) {
      Swarm tenant = swarm.scopes().create("acme", ScopeQuota.NONE);
      Stream.of(swarm, other, tenant)
          .forEach(each -> each.networks().apply(NetworkSpec.overlay("back")));
      swarm.networks().apply(NetworkSpec.overlay("closed").withInternal(true));
      ServiceSpec db = server("db").withConstraint("node.hostname==w1");
      db =
          db.withTask(
              db.task()
                  .withNetworks(
                      List.of(new NetworkAttachmentSpec("back", List.of("store"), null))));
      deploy(
          swarm,
          db,
          server("app").withNetwork("back").withConstraint("node.hostname==m1"),
          server("vault").withNetwork("closed"),
          server("alone"));
      deploy(other, server("foreign").withNetwork("back"));
      deploy(tenant, server("rented").withNetwork("back"));

      assertThat(call(swarm, "app.1", "db", "tasks.db", "store", "1.db", "db.back", "db-1"))
          .hasSize(6)
          .containsOnly("db/db");
      assertThat(
              call(
                  swarm,
                  "app.1",
                  address(swarm, "vault.1"),
                  address(swarm, "alone.1"),
                  address(other, "foreign.1"),
                  address(tenant, "rented.1")))
          .hasSize(4)
          .containsOnly("nothing");
      assertThat(call(swarm, "vault.1", "vault")).containsExactly("vault/vault");
      assertThat(docker("ps", "-q", "--filter=network=bridge")).isEmpty();
      assertThat(docker("ps", "-aq", "--filter=label=io.swarm4j.session")).isEmpty();

      swarm.services().remove("vault");
      Polling.until(
          "the removal of the unused network", () -> !docker("network", "ls").contains("closed"));
    }
  }

  public void theNameOfAServiceLeadsToNoTaskOfAnotherService() {
    try (Swarm swarm = builder().workers(1).start()) {
      swarm.networks().apply(NetworkSpec.overlay("back"));
      deploy(swarm, server("db-1").withNetwork("back").withConstraint("node.hostname==w1"));
      deploy(
          swarm,
          server("db").withReplicas(2).withNetwork("back").withConstraint("node.hostname==m1"));

      assertThat(shell(swarm, "db.2", "nslookup -type=a db-1. | grep -c '^Name'; hostname"))
          .isEqualTo("1\ndb-2");
      assertThat(call(swarm, "db.1", "db-1")).containsExactly("db-1/db-1");
      assertThat(call(swarm, "db-1.1", shell(swarm, "db.1", "hostname"))).containsExactly("db/db");
    }
  }

  public void publishedPortsAnswerOnlyWhereTheyWereAskedFor() throws IOException {
    int plain = freePort();
    int bound = freePort();
    int host = freePort();
    try (Swarm swarm = builder().workers(1).start()) {
      deploy(
          swarm,
          with(
              server("plain"),
              PortSpec.ingress(plain, 80),
              new PortSpec("", Protocol.UDP, 90, plain, PublishMode.INGRESS, List.of())),
          with(
              server("bound"),
              new PortSpec("", Protocol.TCP, 80, bound, PublishMode.INGRESS, List.of("127.0.0.9"))),
          with(server("host"), PortSpec.host(host, 80)),
          with(server("free"), PortSpec.ingress(0, 80)),
          with(server("each").withReplicas(2), PortSpec.host(0, 80)));

      for (String service : List.of("plain", "bound", "host", "free", "each", "each.2")) {
        URI uri = swarm.services().uri(service, 80);
        assertThat(uri.getHost()).isEqualTo(service.equals("bound") ? "127.0.0.9" : "127.0.0.1");
        assertThat(get(uri)).isEqualTo(service.replaceFirst("\\..*", ""));
        String elsewhere = service.equals("bound") ? "127.0.0.1" : "127.0.0.9";
        assertThatThrownBy(() -> new Socket(elsewhere, uri.getPort()).close())
            .isInstanceOf(ConnectException.class);
      }

      try (DatagramSocket client = new DatagramSocket();
          Socket connected = swarm.services().connect("plain", 80)) {
        client.setSoTimeout((int) LIMIT.toMillis());
        client.send(new DatagramPacket(new byte[1], 1, new InetSocketAddress("127.0.0.1", plain)));
        DatagramPacket answer = new DatagramPacket(new byte[99], 99);
        client.receive(answer);
        assertThat(new String(answer.getData(), 0, answer.getLength(), UTF_8)).isEqualTo("plain");
        assertThat(read(connected)).isEqualTo("plain");
      }
    }
  }

  public void probeOfAClosedPortFails() {
    try (Swarm swarm = builder().start()) {
      swarm
          .services()
          .apply(
              server("deaf")
                  .withHealthCheck(
                      new HealthCheck(
                          new Probe.Tcp(81), Duration.ofMillis(100), LIMIT, 2, null, null)));
      assertThat(
              swarm.await(
                  view ->
                      view.tasks().stream()
                          .anyMatch(task -> task.status().reason() instanceof Reason.Unhealthy),
                  LIMIT))
          .isTrue();
    }
  }

  public void startFirstUpdateLosesNoRequest() throws Exception {
    try (Swarm swarm = builder().start()) {
      UpdatePolicy policy =
          UpdatePolicy.DEFAULT
              .withOrder(UpdatePolicy.UpdateOrder.START_FIRST)
              .withMonitor(Duration.ofMillis(100));
      ServiceSpec web = server("web").withReplicas(2).withPort(0, 80).withUpdate(policy);
      deploy(swarm, web);
      URI uri = swarm.services().uri("web", 80);
      CompletableFuture<Void> update =
          CompletableFuture.runAsync(() -> deploy(swarm, web.withEnv("TEXT", "new")));

      Set<String> answers = new HashSet<>();
      while (!update.isDone()) {
        answers.add(get(uri));
      }

      update.get();
      assertThat(answers).containsExactlyInAnyOrder("web", "new");
    }
  }

  public void secretsAndConfigsHaveTheirOwnersAndModes() {
    try (Swarm swarm = builder().start()) {
      swarm.secrets().apply(SecretSpec.of("key", "one"));
      swarm.configs().apply(ConfigSpec.of("settings", "a=b"));
      SecretReference key =
          new SecretReference("key", new FileTarget("key", "70", "71", 0400), ChangePolicy.HOT);
      ServiceSpec open = server("open").withSecret(key).withConfig("settings");
      ServiceSpec sealed = server("sealed").withSecret("key").withConfig("settings");
      deploy(
          swarm,
          open,
          sealed.withTask(
              sealed.task().withContainer(sealed.task().container().withReadOnly(true))));

      assertThat(
              shell(
                  swarm,
                  "open.1",
                  "stat -c '%u %g %a' /run/secrets/key; cat /run/secrets/key /settings"))
          .isEqualTo("70 71 400\nonea=b");
      assertThat(shell(swarm, "sealed.1", "cat /run/secrets/key /settings")).isEqualTo("onea=b");
      swarm.secrets().addVersion(SecretSpec.of("key", "two"));
      Polling.until(
          "the new version", () -> shell(swarm, "open.1", "cat /run/secrets/key").equals("two"));
    }
    assertThat(docker("volume", "ls", "-q")).isEmpty();
  }

  public void nextStartAdoptsWhatDetachHasLeftRunning() throws IOException {
    AtomicInteger stops = new AtomicInteger();
    Swarm.Builder builder =
        builder()
            .workers(1)
            .dataDirectory(directory)
            .image(
                "java",
                task -> {
                  task.awaitStop();
                  stops.incrementAndGet();
                });
    ServiceSpec db = server("db").withNetwork("back").withPort(0, 80).withVolume("rows", "/data");
    ServiceSpec[] services = {
      db,
      server("app")
          .withNetwork("back")
          .withHealthCheck(
              new HealthCheck(
                  new Probe.Callback("always"), Duration.ofMillis(50), LIMIT, 1, null, null)),
      server("leased").withDisconnect(new DisconnectPolicy.StopAfter(Duration.ofMinutes(5))),
      ServiceSpec.of("java", "java")
    };
    List<TaskId> before;
    try (Swarm swarm = builder.start()) {
      swarm.networks().apply(NetworkSpec.overlay("back"));
      deploy(swarm, services);
      shell(swarm, "db.1", "echo kept > /data/row");
      before = List.of(swarm.tasks().get("db.1").id(), swarm.tasks().get("app.1").id());
      swarm.detach();
    }
    assertThat(stops).hasValue(1);
    builder().start().close(); // Another swarm must leave the containers alone.
    assertThat(
            docker("ps", "-a", "--filter=label=io.swarm4j.task", "--format={{.Names}} {{.State}}")
                .lines())
        .containsExactlyInAnyOrder(
            "db.1." + before.get(0) + " running", "app.1." + before.get(1) + " running");

    try (Swarm swarm = builder.start()) {
      assertThat(get(swarm.services().uri("db", 80))).isEqualTo("db");
      swarm.networks().apply(NetworkSpec.overlay("back"));
      deploy(swarm, services);
      assertThat(call(swarm, "app.1", "db")).containsExactly("db/db");
      assertThat(List.of(swarm.tasks().get("db.1").id(), swarm.tasks().get("app.1").id()))
          .isEqualTo(before);
    }
    try (Swarm swarm = builder.start()) {
      deploy(swarm, db);
      assertThat(shell(swarm, "db.1", "cat /data/row")).isEqualTo("kept");
    }
    docker("volume", "rm", "rows");
  }

  public void javaTaskCallsAContainerByName() throws Exception {
    CompletableFuture<String> answer = new CompletableFuture<>();
    JvmImage client =
        task -> {
          try (Socket socket = task.connect("db", 80)) {
            answer.complete(read(socket));
          }
          task.awaitStop();
        };
    try (Swarm swarm = builder().image("client", client).start()) {
      swarm.networks().apply(NetworkSpec.overlay("back"));
      deploy(swarm, server("db").withNetwork("back").withPort(0, 80));
      deploy(swarm, ServiceSpec.of("client", "client").withNetwork("back"));
      assertThat(answer.get(LIMIT.toSeconds(), SECONDS)).isEqualTo("db");
    }
  }
}
