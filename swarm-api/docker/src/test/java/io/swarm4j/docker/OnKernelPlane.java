package io.swarm4j.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.NetworkSpecBuilder;
import io.swarm4j.model.Node;
import io.swarm4j.model.Placement;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.DockerHosts.Host;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Base class for tests of the kernel data plane. Each test class gets a new swarm on three Docker
 * hosts. The services {@code customer} and {@code balance} run on the network {@code backend}, and
 * {@code balance} publishes port 5000.
 */
@Tag("integration")
@Timeout(300)
abstract class OnKernelPlane {
  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.own(3);

  private static final int MAX_ROUNDS = 60;
  private static final int MAX_FAILURES = 10;
  static final Duration LONG = Duration.ofSeconds(120);
  static final List<String> NAMES = List.of("m1", "w1", "w2");
  static final String NAME_PAGE =
      "mkdir /www; hostname > /www/index.html; exec busybox httpd -f -p 80 -h /www";

  static final String AWAIT =
      "for i in $(seq 300); do %s 2> /dev/null && exit; sleep 0.1; done; exit 1";

  private static final AdmissionPolicy POLICY =
      task ->
          task.service().name().equals("unwelcome")
              ? List.of("not on this node")
              : AdmissionPolicy.STANDARD.objections(task);

  static final List<KernelDocker> NODES = new ArrayList<>();
  static Swarm swarm;

  @BeforeAll
  static void start() {
    NODES.clear();
    swarm = null; // A previous test class or attempt may have set this.
    HOSTS.host(0).shell("nft add table inet other");
    // Docker Engines set this policy too.
    HOSTS.all().forEach(host -> host.shell("iptables -w -P FORWARD DROP"));
    Swarm.Builder builder =
        Swarm.builder()
            .name("kernel")
            .managers(1)
            .workers(2)
            .cluster(ClusterSpec.DEFAULT.withHeartbeatPeriod(Duration.ofSeconds(1)));
    for (int i = 0; i < NAMES.size(); i++) {
      Host host = HOSTS.host(i);
      NODES.add(HostRuntimes.on(host).options(containers -> containers.admission(POLICY)));
      builder.runtime(NAMES.get(i), NODES.get(i));
    }
    swarm = builder.start();
    swarm
        .networks()
        .create(
            NetworkSpecBuilder.builder()
                .name("backend")
                .pools(List.of(IpPool.of("10.0.9.0/24")))
                .build());
    run(web("customer").withReplicas(3));
    run(web("balance").withReplicas(3).withEndpoint(publish(PortSpec.ingress(5000, 80))));
  }

  static EndpointSpec publish(PortSpec port) {
    return EndpointSpec.publish(port);
  }

  static ServiceSpec web(String name) {
    ServiceSpec spec = ServiceSpec.of(name, "swarm4j/base");
    UpdatePolicy policy =
        UpdatePolicy.builder()
            .monitor(Duration.ofMillis(100))
            .order(UpdateOrder.START_FIRST)
            .build();
    return spec.withUpdate(policy)
        .withRollback(policy)
        .withTask(
            spec.task()
                .withContainer(
                    spec.task()
                        .container()
                        .withStopGracePeriod(Duration.ofMillis(100))
                        .withCommand(List.of("sh", "-c", NAME_PAGE)))
                .withNetworks(List.of(NetworkAttachmentSpec.of("backend"))));
  }

  static void run(ServiceSpec spec) {
    swarm.services().create(spec);
    converged(spec.name());
  }

  static void converged(String service) {
    assertThat(swarm.services().await(service, LONG))
        .withFailMessage(() -> service + " does not converge" + KernelEvidence.of(swarm, HOSTS))
        .matches(outcome -> outcome.isConverged());
  }

  static void remove(String service) {
    ServiceId id = swarm.services().get(service).id();
    swarm.services().remove(service);
    assertThat(swarm.await(view -> view.tasksOf(id).isEmpty(), LONG)).isTrue();
  }

  static Host host(Node node) {
    return HOSTS.host(NAMES.indexOf(node.hostname()));
  }

  static List<Task> running(String service) {
    return swarm.services().tasks(service).stream()
        .filter(task -> task.isDesiredAlive() && task.state() == TaskState.RUNNING)
        .toList();
  }

  @AfterAll
  static void stop() {
    if (swarm != null) {
      swarm.close();
      for (Host host : HOSTS.all()) {
        assertThat(host.shell("nft list tables; ip -o link; iptables -S"))
            .as("nothing of ours is left on " + host.name())
            .doesNotContain("swarm4j", "s4jb", "s4jx");
        assertThat(host.docker("network", "ls")).doesNotContain("swarm4j-");
      }
      assertThat(HOSTS.host(0).shell("nft list tables"))
          .as("what others have made stays")
          .contains("table inet other");
    }
  }

  /** Runs a shell command in the container of the service's task in the given slot. */
  static String in(String service, int slot, String line) {
    return docker(service, slot, "exec", "sh", "-c", line);
  }

  static String docker(String service, int slot, String verb, String... line) {
    Task task =
        running(service).stream()
            .filter(each -> each.slot().toString().equals(Integer.toString(slot)))
            .findFirst()
            .orElseThrow();
    List<String> words = new ArrayList<>(List.of(verb.split(" ")));
    words.add(task.status().container().id());
    words.addAll(List.of(line));
    return host(swarm.view().node(task.nodeId())).docker(words.toArray(String[]::new));
  }

  /**
   * Requests the URL from inside a task until the given number of tasks have responded, and returns
   * their names.
   */
  static TreeSet<String> answers(String service, int slot, String url, int tasks) {
    String six = "for i in $(seq 6); do curl -s -S -m 5 " + url + " || true; done";
    try {
      return answers(tasks, service + "." + slot, () -> in(service, slot, six));
    } catch (AssertionError unanswered) {
      String once = "cat /etc/resolv.conf /proc/net/arp; curl -s -S -m 8 " + url + " 2>&1; true";
      throw new AssertionError("asked once more: " + in(service, slot, once), unanswered);
    }
  }

  /**
   * Repeats a request until the given number of tasks have responded, and returns their names.
   * Otherwise fails with diagnostics from {@link KernelEvidence}.
   */
  static TreeSet<String> answers(int tasks, String who, Supplier<String> question) {
    TreeSet<String> answered = new TreeSet<>();
    List<String> failures = new ArrayList<>();
    // Give up before the test times out, because a timeout would lose the diagnostics.
    Instant end = Instant.now().plusSeconds(120);
    for (int i = 0;
        i < MAX_ROUNDS && failures.size() < MAX_FAILURES && Instant.now().isBefore(end);
        i++) {
      try {
        String said = question.get();
        answered.addAll(said.isEmpty() ? List.of() : List.of(said.split("\\s+")));
        if (answered.size() >= tasks) {
          return answered;
        }
      } catch (IllegalStateException noAnswer) {
        failures.add(noAnswer.getMessage());
      }
    }
    throw new AssertionError(
        who
            + " was answered by "
            + answered
            + ", not by "
            + tasks
            + " tasks, and not at all: "
            + failures
            + KernelEvidence.of(swarm, HOSTS));
  }

  static void everyNodeAnswers(int port) {
    for (Host host : HOSTS.all()) {
      get(host, port); // This waits until the node has opened the port.
      answers(3, host.name() + " port " + port, () -> ask(host, port));
      answers(3, host.name() + " itself", () -> host.shell("curl -sS -m 5 localhost:" + port));
    }
  }

  /**
   * Requests a published port from outside the swarm, and retries while the node has not opened the
   * port yet.
   */
  static String get(Host host, int port) {
    String patience = "--retry 60 --retry-connrefused --retry-delay 1 --retry-max-time 60";
    try {
      return ask(host, port, patience.split(" "));
    } catch (IllegalStateException noAnswer) {
      throw new AssertionError(noAnswer.getMessage() + KernelEvidence.of(swarm, HOSTS), noAnswer);
    }
  }

  static String ask(Host host, int port, String... options) {
    List<String> command = new ArrayList<>(List.of("curl", "-sS", "-m", "5"));
    command.addAll(List.of(options));
    command.add("http://" + host.address() + ":" + port + "/");
    return DockerHosts.run(command);
  }

  static ServiceSpec placed(String name, String node, String... networks) {
    ServiceSpec spec = web(name);
    return spec.withTask(
        spec.task()
            .withNetworks(Stream.of(networks).map(NetworkAttachmentSpec::of).toList())
            .withPlacement(Placement.constrained("node.hostname == " + node)));
  }
}
