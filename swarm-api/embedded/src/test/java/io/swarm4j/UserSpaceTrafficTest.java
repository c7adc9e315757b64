package io.swarm4j;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.agent.jvm.JvmRuntime;
import io.swarm4j.agent.jvm.JvmTask;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.Placement;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.testing.Feature;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests traffic within and into a swarm of three nodes with the user-space data plane. The kernel
 * data plane must pass the same cases on Docker hosts.
 */
@Timeout(180)
@Tag("slow")
class UserSpaceTrafficTest {
  private static final int PORT = 7000;
  private static final Duration LONG = Duration.ofSeconds(120);

  private final CountDownLatch opening = new CountDownLatch(1);
  private final JvmImages images =
      JvmImages.builder()
          .image("name", UserSpaceTrafficTest::tellName, image -> image.expose(PORT))
          .image("caller", UserSpaceTrafficTest::call, image -> image.expose(PORT))
          .image("late", this::tellNameLate)
          .image("own", UserSpaceTrafficTest::tellNameByItself, image -> image.expose(PORT))
          .build();

  private JvmRuntime mortal;
  private final Swarm swarm =
      Swarm.builder()
          .name("traffic")
          .workers(2)
          .cluster(ClusterSpec.DEFAULT.withHeartbeatPeriod(Duration.ofMillis(300)))
          .images(images)
          .runtime(
              "w1",
              (node, time, loop) -> {
                mortal = JvmRuntime.builder(time).images(images).hostname(node.name()).build();
                return new Survivor(mortal);
              })
          .start();

  /** A runtime whose tasks outlive their agent, as separate processes do. */
  private record Survivor(Runtime runtime) implements Runtime {
    @Override
    public NodeDescription describe() {
      return runtime.describe();
    }

    @Override
    public Container create(TaskContext task) {
      return runtime.create(task);
    }

    @Override
    public CompletionStage<List<Container>> recover() {
      return runtime.recover();
    }

    @Override
    public void close() {
      // The tasks keep running.
    }
  }

  private static void tellName(JvmTask task) throws IOException, InterruptedException {
    task.serve(PORT, client -> client.getOutputStream().write(task.name().getBytes(UTF_8)));
    task.awaitStop();
  }

  /** Serves the task's name from a plain server socket that is bound to a single address. */
  private static void tellNameByItself(JvmTask task) throws IOException {
    try (ServerSocket server = new ServerSocket()) {
      server.bind(task.bindAddress(PORT));
      task.listening(PORT);
      task.onStop(() -> close(server));
      while (!task.stopping()) {
        try (Socket client = server.accept()) {
          client.getOutputStream().write(task.name().getBytes(UTF_8));
        }
      }
    }
  }

  private static void close(ServerSocket server) {
    try {
      server.close();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private void tellNameLate(JvmTask task) throws IOException, InterruptedException {
    opening.await();
    tellName(task);
  }

  /**
   * Reads a service name from each client, and replies with that service's response. For the
   * request "addresses NAME", replies with all addresses of the name.
   */
  private static void call(JvmTask task) throws IOException, InterruptedException {
    task.serve(
        PORT,
        client -> {
          String wish =
              new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8)).readLine();
          String answer =
              wish.startsWith("addresses ")
                  ? task.resolveAll(wish.substring("addresses ".length())).toString()
                  : ask(task.resolve(wish).getHostAddress(), PORT, "");
          client.getOutputStream().write(answer.getBytes(UTF_8));
        });
    task.awaitStop();
  }

  private static String ask(String host, int port, String wish) throws IOException {
    try (Socket client = new Socket()) {
      client.connect(new InetSocketAddress(host, port), 10_000);
      client.setSoTimeout(10_000);
      if (!wish.isEmpty()) {
        client.getOutputStream().write((wish + "\n").getBytes(UTF_8));
      }
      return new String(client.getInputStream().readAllBytes(), UTF_8);
    }
  }

  @BeforeEach
  void start() {
    swarm.networks().create(NetworkSpec.overlay("backend"));
    ServiceSpec caller = attached("caller", "caller");
    Placement here = Placement.constrained("node.hostname == m1");
    run(
        caller
            .withTask(caller.task().withPlacement(here))
            .withEndpoint(publish(PortSpec.ingress(6000, PORT))));
  }

  @AfterEach
  void close() {
    swarm.close();
    mortal.close();
  }

  private static ServiceSpec attached(String name, String image) {
    ServiceSpec spec = ServiceSpec.of(name, image);
    UpdatePolicy policy =
        UpdatePolicy.builder()
            .monitor(Duration.ofMillis(50))
            .order(UpdateOrder.START_FIRST)
            .build();
    return spec.withUpdate(policy)
        .withRollback(policy)
        .withTask(spec.task().withNetworks(List.of(NetworkAttachmentSpec.of("backend"))));
  }

  private static EndpointSpec publish(PortSpec port) {
    return EndpointSpec.publish(port);
  }

  private void run(ServiceSpec spec) {
    swarm.services().create(spec);
    converged(spec.name());
  }

  private void converged(String service) {
    assertThat(swarm.services().await(service, LONG)).matches(Convergence::isConverged);
  }

  /** Makes the task of the service "caller" send a request, and returns the response. */
  private String fromInside(String wish) throws IOException {
    return ask(swarm.nodeAddresses().get("m1"), 6000, wish);
  }

  private TreeSet<String> answersInside(String service) throws IOException {
    TreeSet<String> answers = new TreeSet<>();
    for (int i = 0; i < 12; i++) {
      answers.add(fromInside(service));
    }
    return answers;
  }

  private void everyNodeAnswers(int port, int tasks) throws IOException {
    for (String node : swarm.nodeAddresses().values()) {
      TreeSet<String> answers = new TreeSet<>();
      for (int i = 0; i < 12; i++) {
        answers.add(ask(node, port, ""));
      }
      assertThat(answers).as(node).hasSize(tasks);
    }
  }

  @Test
  void canariesGetTheirShareOfEachKindOfConnection() throws IOException {
    Services services = swarm.services();
    ServiceSpec web =
        attached("web", "name")
            .withReplicas(2)
            .withLabels(Map.of("swarm4j.lb.algorithm", "least-connections"))
            .withEndpoint(publish(PortSpec.ingress(6001, PORT)));
    UpdatePolicy policy = web.effectiveUpdate().withCanaries(1);
    run(web);
    for (int share : List.of(0, 10, 100)) {
      services.apply(web.withEnv("RELEASE", "2").withUpdate(policy.withCanaryShare(share)));
      assertThat(services.await("web", LONG)).matches(Convergence::isHeld);
      List<String> virtual = new ArrayList<>();
      List<String> published = new ArrayList<>();
      List<String> connected = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        virtual.add(fromInside("web"));
        published.add(ask(swarm.nodeAddresses().get("m1"), 6001, ""));
        try (Socket socket = services.connect("web", PORT)) {
          connected.add(new String(socket.getInputStream().readAllBytes(), UTF_8));
        }
      }
      for (List<String> answers : List.of(virtual, published, connected)) {
        assertThat(answers).allMatch(name -> name.startsWith("web."));
        assertThat(answers).filteredOn(name -> name.startsWith("web.3")).hasSize(share);
      }
      assertThat(fromInside("canary.web")).startsWith("web.3");
      assertThat(fromInside("addresses tasks.web").split(",", -1)).hasSize(share == 0 ? 2 : 3);
    }
  }

  @Test
  @Feature({"K06", "K07", "K09", "K13"})
  void aTaskReachesAnotherServiceByNameAcrossNodes() throws IOException {
    run(attached("customer", "name").withReplicas(3));
    run(
        attached("pairs", "name")
            .withReplicas(2)
            .withEndpoint(new EndpointSpec(EndpointSpec.EndpointMode.DNSRR, List.of())));

    assertThat(answersInside("customer")).hasSize(3);
    assertThat(fromInside("addresses customer"))
        .isEqualTo(
            "[/" + swarm.services().get("customer").endpoint().virtualIps().get(0).address() + "]");
    assertThat(fromInside("addresses tasks.customer").split(",")).hasSize(3);
    assertThat(answersInside("pairs")).hasSize(2);
    assertThat(fromInside("addresses pairs").split(",")).hasSize(2);
    assertThat(swarm.services().get("pairs").endpoint().virtualIps()).isEmpty();
  }

  @Test
  void aPortThatNothingDeclaresAnswersByNameOnceTheTaskOpensIt() throws IOException {
    run(attached("late", "late"));

    opening.countDown();

    assertThat(
            swarm.await(
                view ->
                    swarm.services().tasks("late").stream()
                        .map(task -> task.status().container())
                        .anyMatch(code -> code != null && code.exposedPorts().contains(PORT)),
                LONG))
        .isTrue();
    converged("late");
    assertThat(fromInside("late")).isEqualTo("late.1");
  }

  @Test
  void aServerOnTheFirstAddressAnswersOnEveryNetworkAndAtPublishedPorts() throws IOException {
    swarm.networks().create(NetworkSpec.overlay("alone"));
    ServiceSpec own = ServiceSpec.of("own", "own").withNetwork("alone").withNetwork("backend");
    run(own.withPort(5004, PORT));

    everyNodeAnswers(5004, 1);
    assertThat(fromInside("own")).isEqualTo("own.1");
  }

  @Test
  @Feature({"H01", "H02", "H08", "H13"})
  void portsAnswerWhereTheyArePublished() throws IOException {
    run(
        attached("web", "name")
            .withReplicas(3)
            .withEndpoint(publish(PortSpec.ingress(5000, PORT))));
    run(attached("any", "name").withReplicas(2).withEndpoint(publish(PortSpec.ingress(0, PORT))));
    run(attached("single", "name").withEndpoint(publish(PortSpec.host(5001, PORT))));

    everyNodeAnswers(5000, 3);
    int chosen = swarm.services().get("any").endpoint().ports().get(0).published();
    assertThat(chosen).isBetween(30_000, 32_767);
    everyNodeAnswers(chosen, 2);
    Task single = swarm.services().tasks("single").get(0);
    String home = swarm.view().node(single.nodeId()).hostname();
    for (String node : swarm.nodeAddresses().keySet()) {
      String address = swarm.nodeAddresses().get(node);
      if (node.equals(home)) {
        assertThat(ask(address, 5001, "")).isEqualTo("single.1");
      } else {
        assertThatThrownBy(() -> ask(address, 5001, "")).isInstanceOf(ConnectException.class);
      }
    }
  }

  @Test
  @Feature({"H11", "H13"})
  void aNodeLeadsThePortThatTheSwarmChoseInHostModeToItsOwnTasks() throws IOException {
    run(attached("near", "name").withReplicas(4).withEndpoint(publish(PortSpec.host(0, PORT))));

    int chosen = swarm.services().get("near").endpoint().ports().get(0).published();
    assertThat(chosen).isBetween(30_000, 32_767);
    Map<String, Set<String>> there = new TreeMap<>();
    for (Task task : swarm.services().tasks("near")) {
      there
          .computeIfAbsent(swarm.view().node(task.nodeId()).hostname(), any -> new TreeSet<>())
          .add(swarm.view().nameOf(task));
    }
    for (String node : there.keySet()) {
      Set<String> answers = new TreeSet<>();
      for (int i = 0; i < 8; i++) {
        answers.add(ask(swarm.nodeAddresses().get(node), chosen, ""));
      }
      assertThat(answers).isEqualTo(there.get(node));
    }
  }

  @Test
  void noRequestFailsThroughUpdateRollbackScaleDrainAndTheKillOfAnAgent() throws Exception {
    run(
        attached("shop", "name")
            .withReplicas(3)
            .withEndpoint(publish(PortSpec.ingress(5002, PORT))));
    List<Caller> callers = new ArrayList<>();
    for (String node : List.of("m1", "w2")) {
      String address = swarm.nodeAddresses().get(node);
      callers.add(new Caller("at " + node, () -> ask(address, 5002, "")));
    }
    callers.add(new Caller("inside", () -> fromInside("shop")));

    swarm.services().update("shop", spec -> spec.withTask(spec.task().withForceUpdate(1)));
    converged("shop");
    swarm.services().rollback("shop");
    converged("shop");
    swarm.services().scale("shop", 6);
    converged("shop");
    swarm.services().scale("shop", 3);
    converged("shop");
    swarm.nodes().availability("w2", Availability.DRAIN);
    converged("shop");
    swarm.nodes().availability("w2", Availability.ACTIVE);
    swarm.nodes().halt("w1");
    assertThat(
            swarm.await(view -> swarm.nodes().get("w1").status().state() == NodeState.DOWN, LONG))
        .isTrue();
    converged("shop");

    for (Caller caller : callers) {
      caller.end();
      assertThat(caller.failures).as(caller.name).isEmpty();
      assertThat(caller.answered.get()).as(caller.name).isGreaterThan(50);
    }
  }

  @Test
  void aServiceWithOneTaskAnswersWhileItIsDrainedLosesItsLabelAndIsRebalanced() throws Exception {
    List<String> nodes = List.of("m1", "w1", "w2");
    nodes.forEach(node -> label(node, "a"));
    ServiceSpec shop = attached("shop", "name");
    run(
        shop.withTask(shop.task().withPlacement(Placement.constrained("node.labels.zone == a")))
            .withUpdate(UpdatePolicy.builder().order(UpdateOrder.START_FIRST).build())
            .withEndpoint(publish(PortSpec.ingress(5003, PORT))));
    String address = swarm.nodeAddresses().get("m1");
    Caller caller = new Caller("at m1", () -> ask(address, 5003, ""));
    caller.hearsMore();

    String first = home("shop");
    swarm.nodes().availability(first, Availability.DRAIN);
    String second = leaves("shop", first);
    caller.hearsMore();
    swarm.nodes().availability(first, Availability.ACTIVE);
    label(second, "b");
    leaves("shop", second);
    caller.hearsMore();
    label(second, "a");
    swarm.rebalance().start();
    assertThat(swarm.rebalance().await(LONG)).isTrue();
    caller.hearsMore();

    caller.end();
    assertThat(caller.failures).isEmpty();
  }

  private void label(String node, String zone) {
    swarm.nodes().update(node, spec -> spec.withLabels(Map.of("zone", zone)));
  }

  private String home(String service) {
    Task task =
        swarm.services().tasks(service).stream()
            .filter(each -> each.isDesiredAlive() && each.status().isReady())
            .findFirst()
            .orElseThrow();
    return swarm.view().node(task.nodeId()).hostname();
  }

  /**
   * Waits until all tasks have left the node, and returns the node that now runs the service's only
   * task.
   */
  private String leaves(String service, String node) {
    assertThat(
            swarm.await(
                view ->
                    view.tasksOn(swarm.nodes().get(node).id()).stream()
                        .noneMatch(task -> !task.state().isTerminal()),
                LONG))
        .isTrue();
    return home(service);
  }

  /** A client that sends requests continuously, each on a new connection. */
  private static final class Caller {
    final String name;
    final AtomicInteger answered = new AtomicInteger();
    final List<String> failures = new CopyOnWriteArrayList<>();
    private final AtomicBoolean ended = new AtomicBoolean();
    private final Thread thread;

    private interface Request {
      String send() throws IOException;
    }

    Caller(String name, Request request) {
      this.name = name;
      thread = new Thread(() -> run(request), "caller-" + name);
      thread.start();
    }

    private void run(Request request) {
      while (!ended.get()) {
        try {
          String answer = request.send();
          if (answer.startsWith("shop.")) {
            answered.incrementAndGet();
          } else {
            failures.add("answered '" + answer + "'");
          }
        } catch (IOException failure) {
          failures.add(failure.toString());
        }
        LockSupport.parkNanos(2_000_000);
      }
    }

    /** Waits for ten more responses, or for a failure. */
    void hearsMore() {
      int enough = answered.get() + 10;
      while (answered.get() < enough && failures.isEmpty()) {
        LockSupport.parkNanos(1_000_000);
      }
    }

    void end() throws InterruptedException {
      ended.set(true);
      thread.join();
    }
  }
}
