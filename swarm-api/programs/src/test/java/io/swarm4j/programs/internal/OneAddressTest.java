package io.swarm4j.programs.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.swarm4j.Program;
import io.swarm4j.Swarm;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.testing.Surroundings;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/**
 * Runs {@link ContainerNetworkTest} and {@link ProgramFaultsTest} in a network namespace whose only
 * address is 127.0.0.1, as on macOS.
 */
@Tag("integration")
class OneAddressTest {
  private static final String MACHINE =
      "ip link set lo up && ip address del 127.0.0.1/8 dev lo"
          + " && ip address add 127.0.0.1/32 dev lo";
  private static final String FEW_PORTS =
      "echo 40000 40299 > /proc/sys/net/ipv4/ip_local_port_range";

  /** Returns this JDK, and the oldest and the newest installed JDK on which the agent runs. */
  static Stream<Path> jdks() throws IOException {
    Path own = JavaCommand.OWN_HOME;
    try (Stream<Path> installed = Files.list(own.getParent())) {
      List<Path> sorted =
          installed
              .filter(home -> version(home) >= 17)
              .sorted(Comparator.comparingInt(OneAddressTest::version))
              .toList();
      Stream<Path> others =
          sorted.isEmpty() ? Stream.of() : Stream.of(sorted.get(0), sorted.get(sorted.size() - 1));
      return Stream.concat(
          Stream.of(own), others.filter(home -> version(home) != version(own)).distinct());
    }
  }

  private static int version(Path home) {
    try {
      String release = Files.readString(home.resolve("release"));
      return Integer.parseInt(release.replaceFirst("(?s).*JAVA_VERSION=\"(\\d+).*", "$1"));
    } catch (IOException | NumberFormatException noJdk) {
      return 0;
    }
  }

  @ParameterizedTest
  @MethodSource("jdks")
  void programsHaveTheNetworkOfAContainer(Path jdk) throws Exception {
    assertPasses(Inside.class, MACHINE, jdk);
  }

  @Test
  void aDatagramComesFromItsTaskWhicheverSocketHasOrHadThePortsNumber() throws Exception {
    assertPasses(ReusedPorts.class, MACHINE + " && " + FEW_PORTS, JavaCommand.OWN_HOME);
  }

  @Test
  void aProgramIsNotReadyWhenAnotherSocketTakesThePortThatWasChosenForIt() throws Exception {
    assertPasses(TakenPorts.class, MACHINE + " && " + FEW_PORTS, JavaCommand.OWN_HOME);
  }

  private static void assertPasses(Class<?> main, String setUp, Path jdk) throws Exception {
    Surroundings.require(
        Files.isWritable(Path.of("/proc/sys/kernel/hostname")) && Files.exists(Path.of("/sbin/ip")),
        "Linux, root and iproute2");
    Process machine =
        new ProcessBuilder(
                "unshare",
                "--net",
                "sh",
                "-c",
                setUp + " && exec \"$@\"",
                "sh",
                JavaCommand.OWN_HOME.resolve("bin/java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Dswarm4j.test.java=" + jdk,
                "-cp",
                System.getProperty("java.class.path"),
                main.getName())
            .redirectErrorStream(true)
            .start();
    String output = new String(machine.getInputStream().readAllBytes(), UTF_8);

    assertThat(machine.waitFor()).as(output).isZero();
  }

  /**
   * A program whose tasks send from every free UDP port, so that they also use the port numbers of
   * all TCP listeners.
   */
  static final class ReusedPorts {
    private ReusedPorts() {}

    public static void main(String[] args) {
      try (Swarm swarm = Swarm.builder().workers(1).image("peer", Peers.PROGRAM).start()) {
        Peers.deploy(
            swarm,
            """
            services:
              first: {image: peer, ports: ["7080"]}
              second: {image: peer, ports: ["7080"]}
              server: {image: peer, hostname: member}
            """);
        SoftAssertions softly = new SoftAssertions();
        for (String name : List.of("member", "server")) {
          for (String client : List.of("first", "second")) {
            softly
                .assertThat(Peers.ask(swarm, client, "sweep," + name))
                .isEqualTo("member " + Peers.ask(swarm, client, "address") + " " + Peer.UDP);
            softly
                .assertThat(Peers.ask(swarm, client, "asynchronous,localhost,7003"))
                .endsWith(" 7003");
          }
        }
        softly.assertAll();
      }
    }
  }

  /**
   * A program that listens on all free ports of the machine, while a task never opens the port that
   * it declares.
   */
  static final class TakenPorts {
    private static final List<ServerSocket> TAKEN = new ArrayList<>();

    private TakenPorts() {}

    public static void main(String[] args) {
      Program program = Peers.PROGRAM.withPorts(7099);
      try (Swarm swarm = Swarm.builder().workers(1).image("peer", program).start()) {
        ServiceId deaf = swarm.services().create(ServiceSpec.of("deaf", "peer")).id();
        Predicate<Task> probed = task -> task.status().err().contains(Peer.HTTP + "]");
        assertThat(swarm.await(view -> view.tasksOf(deaf).stream().anyMatch(probed), Peers.LIMIT))
            .isTrue();

        assertThatExceptionOfType(BindException.class).isThrownBy(TakenPorts::takeAll);

        assertThat(swarm.services().await("deaf", Duration.ofSeconds(3)).isConverged())
            .as("converged")
            .isFalse();
      }
    }

    private static void takeAll() throws IOException {
      while (true) {
        TAKEN.add(new ServerSocket(0, 0, InetAddress.getLoopbackAddress()));
      }
    }
  }

  /** The program that runs the test classes inside the network namespace. */
  static final class Inside {
    private Inside() {}

    public static void main(String[] args) {
      SummaryGeneratingListener results = new SummaryGeneratingListener();
      LauncherFactory.create(
              LauncherConfig.builder().enableTestExecutionListenerAutoRegistration(false).build())
          .execute(
              LauncherDiscoveryRequestBuilder.request()
                  .selectors(
                      DiscoverySelectors.selectClass(ContainerNetworkTest.class),
                      DiscoverySelectors.selectMethod(
                          ProgramsTest.class,
                          "aJarAndACommandRunSideBySideInTwoSwarmsWithTheSameNames"),
                      DiscoverySelectors.selectClass(ProgramFaultsTest.class))
                  .build(),
              results);
      results.getSummary().printFailuresTo(new PrintWriter(System.out, true, UTF_8));
      boolean passed =
          results.getSummary().getTotalFailureCount() == 0
              && results.getSummary().getTestsSucceededCount() > 0;
      System.exit(passed ? 0 : 1);
    }
  }
}
