package io.swarm4j.node;

import static io.swarm4j.node.TestNodes.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Swarm;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.testing.Surroundings;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests published ports on an advertised address that is not a loopback address. The nodes run in a
 * network namespace of their own, so the fixed address and ports belong to this test alone.
 */
@Tag("integration")
@Timeout(300)
class AdvertisedPortsTest {
  private static final String ADVERTISED = "10.99.0.1";

  @Test
  void nodesOpenPublishedPortsOnTheirAdvertisedAddress(@TempDir Path root) throws Exception {
    Surroundings.require(
        Files.isWritable(Path.of("/proc/sys/kernel/hostname")) && Files.exists(Path.of("/sbin/ip")),
        "Linux, root and iproute2");
    String setUp = "ip link set lo up && ip address add " + ADVERTISED + "/32 dev lo";
    List<String> namespace =
        List.of("unshare", "--net", "sh", "-c", setUp + " && exec \"$@\"", "sh");

    assertThat(OwnJvm.runUnder(namespace, Machine.class, root)).contains("all checks passed");
  }

  static final class Machine {
    private static final JvmImages IMAGES =
        JvmImages.builder()
            .image(
                "hello",
                task -> {
                  task.serve(7000, client -> client.getOutputStream().write('x'));
                  task.awaitStop();
                })
            .build();

    public static void main(String[] args) throws IOException {
      try (TestNodes nodes = new TestNodes(Path.of(args[0]))) {
        SwarmNode first = start(nodes, builder(nodes, "first"));
        SwarmNode neighbour = nodes.own(builder(nodes, "neighbour").start());
        neighbour.join(first.joinToken(NodeRole.WORKER), first.address());
        theDefaultOpensTheAdvertisedAddressOnly(first.swarm());
        aSecondSwarmWithTheSamePortConverges(
            start(nodes, builder(nodes, "second").publishOnLocalhost(false)).swarm());
        localhostClaimsBothAddresses(
            start(nodes, builder(nodes, "third").publishOnLocalhost(true)).swarm());
      }
      System.out.println("all checks passed");
    }

    private static void theDefaultOpensTheAdvertisedAddressOnly(Swarm swarm) throws IOException {
      publish(swarm, "web", 8080);

      assertThat(read(ADVERTISED, 8080)).isEqualTo('x');
      assertThatThrownBy(() -> read("127.0.0.1", 8080)).isInstanceOf(ConnectException.class);
      assertThat(swarm.portProblems()).isEmpty();
    }

    private static void aSecondSwarmWithTheSamePortConverges(Swarm swarm) throws IOException {
      publish(swarm, "web", 8080);
      publish(swarm, "other", 8081);

      assertThat(read(ADVERTISED, 8081)).isEqualTo('x');
      assertThat(swarm.services().health("web").ports()).isEmpty();
      assertThat(swarm.portProblems())
          .singleElement()
          .satisfies(problem ->
              assertThat(problem.address().getAddress().getHostAddress()).isEqualTo(ADVERTISED));
    }

    private static void localhostClaimsBothAddresses(Swarm swarm) throws IOException {
      publish(swarm, "web", 8082);

      assertThat(read(ADVERTISED, 8082)).isEqualTo('x');
      assertThat(read("127.0.0.1", 8082)).isEqualTo('x');
      try (ServerSocket taken = new ServerSocket(8083, 1, InetAddress.getByName(ADVERTISED))) {
        swarm
            .services()
            .create(ServiceSpec.of("late", "hello").withPort(taken.getLocalPort(), 7000));
        TestCluster.await(
            () -> !swarm.services().health("late").ports().isEmpty(), swarm::portProblems);
      }
    }

    private static SwarmNodeBuilder builder(TestNodes nodes, String name) {
      return nodes.builder(name).listen(ADVERTISED + ":0").images(IMAGES);
    }

    private static SwarmNode start(TestNodes nodes, SwarmNodeBuilder builder) {
      SwarmNode node = nodes.own(builder.start());
      node.init();
      return node;
    }

    private static void publish(Swarm swarm, String name, int port) {
      swarm.services().create(ServiceSpec.of(name, "hello").withPort(port, 7000));
      swarm.services().awaitConverged(name, LIMIT);
    }

    private static char read(String host, int port) throws IOException {
      try (Socket client = new Socket(host, port)) {
        return (char) client.getInputStream().read();
      }
    }
  }
}
