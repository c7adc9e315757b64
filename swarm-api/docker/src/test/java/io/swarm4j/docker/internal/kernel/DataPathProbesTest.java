package io.swarm4j.docker.internal.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Ip;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.NodeStatus;
import io.swarm4j.model.StoreObject;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.VirtualTime;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DataPathProbesTest {
  private final VirtualTime time = new VirtualTime(1);
  private final Loop loop = time.newLoop("network");
  private final List<StoreObject> nodes = new ArrayList<>();
  private final Map<String, DataPathProbes> reached = new HashMap<>();
  private final Set<String> blocked = new HashSet<>();
  private View view = View.EMPTY;
  private int pathMtu = 9000;

  private NodeId add(String name, String dataPath, NodeState state) {
    NodeId id = new NodeId(1, nodes.size() + 1L);
    nodes.add(
        new Node(
            id,
            null,
            NodeSpec.of(NodeRole.WORKER),
            NodeDescription.UNKNOWN.withHostname(name).withDataPathAddress(dataPath),
            new NodeStatus(state, "", "192.0.2.1", Instant.EPOCH),
            NodeRole.WORKER,
            null));
    view = View.of(1, nodes);
    return id;
  }

  private DataPathProbes node(String name, String advertised, String local) {
    DataPathProbes.End end =
        new DataPathProbes.End() {
          @Override
          public Ip advertised() {
            return Ip.parse(advertised);
          }

          @Override
          public Ip local() {
            return Ip.parse(local);
          }

          @Override
          public void send(InetSocketAddress to, byte[] datagram) {
            String address = to.getAddress().getHostAddress();
            DataPathProbes receiver = reached.get(address);
            if (receiver != null && !blocked.contains(address) && datagram.length + 28 <= pathMtu) {
              loop.execute(() -> receiver.receive(ByteBuffer.wrap(datagram)));
            }
          }
        };
    DataPathProbes probes =
        new DataPathProbes(add(name, advertised, NodeState.READY), () -> view, end, loop);
    reached.put(local, probes);
    return probes;
  }

  private List<String> check(DataPathProbes node) {
    CompletableFuture<List<Difference>> found = node.check().toCompletableFuture();
    assertThat(time.runUntil(found::isDone, Duration.ofMinutes(1))).isTrue();
    return found.join().stream().map(Difference::toString).toList();
  }

  @Test
  void anOpenPathIsFoundAtOnceAndNodesThatCannotAnswerAreNotAsked() {
    DataPathProbes first = node("h1", "10.0.0.1", "10.0.0.1");
    node("h2", "10.0.0.2", "10.0.0.2");
    add("earlier", "", NodeState.READY);
    add("down", "10.0.0.4", NodeState.DOWN);
    add("malformed", "nowhere", NodeState.READY);

    assertThat(check(first)).isEmpty();
    assertThat(time.elapsed()).isLessThan(DataPathProbes.GREETING_PERIOD);
  }

  @Test
  void bothEndsOfAPathThatIsBlockedOneWayNameThatWay() {
    DataPathProbes first = node("h1", "10.0.0.1", "10.0.0.1");
    DataPathProbes second = node("h2", "10.0.0.2", "10.0.0.2");
    time.advance(Duration.ofSeconds(10));

    blocked.add("10.0.0.2");

    assertThat(check(second))
        .containsExactly(
            "data path to node h1 at 10.0.0.1: this node receives no packets from that node; open UDP port 4789 from"
                + " h1 at 10.0.0.1 to h2 at 10.0.0.2, and in the opposite direction");
    assertThat(check(first))
        .containsExactly(
            "data path to node h2 at 10.0.0.2: this node receives packets from that node, but"
                + " its own packets do not arrive there; open UDP port 4789 from h1 at 10.0.0.1 to h2 at 10.0.0.2, and check that"
                + " this address leads to h2");
  }

  @Test
  void anAddressThatIsNotTranslatedIsReportedUntilItIs() {
    node("h1", "10.0.0.1", "10.0.0.1");
    DataPathProbes second = node("h2", "203.0.113.2", "10.0.0.2");

    time.advance(DataPathProbes.SILENCE_LIMIT.plus(DataPathProbes.GREETING_PERIOD));
    assertThat(second.trouble()).contains("h2", "203.0.113.2", "10.0.0.2", "advertise");
    assertThat(check(second)).containsExactly(second.trouble());

    reached.put("203.0.113.2", second);
    time.advance(DataPathProbes.GREETING_PERIOD.multipliedBy(2));
    assertThat(second.trouble()).isEmpty();
    assertThat(check(second)).isEmpty();
  }

  @Test
  void anOnlyNodeTriesItsTranslatedAddressItself() {
    DataPathProbes only = node("h1", "203.0.113.1", "10.0.0.1");
    assertThat(check(only)).singleElement().asString().contains("203.0.113.1");

    reached.put("203.0.113.1", only);
    assertThat(check(only)).isEmpty();
  }

  @Test
  void anotherNodeAtTheAddressDoesNotAnswerInItsPlace() {
    DataPathProbes first = node("h1", "10.0.0.1", "10.0.0.1");
    node("h2", "10.0.0.3", "10.0.0.2");
    node("h3", "10.0.0.3", "10.0.0.3");
    first.receive(ByteBuffer.allocate(3));

    assertThat(check(first)).singleElement().asString().startsWith("data path to node h2");
  }

  @ParameterizedTest
  @CsvSource({
    "1500, 0, ''",
    "1499, 0, 'packets of 1450 bytes arrive, but those of 1500 bytes are lost'",
    "1420, 0, packets of 1400 bytes arrive",
    "1000, 0, small packets arrive",
    "1420, 1400, ''"
  })
  void aPathThatLosesTheLargestPacketsOfOverlaysIsFound(int path, int option, String finding) {
    NetworkSpec spec =
        NetworkSpec.overlay("net")
            .withOptions(Map.of("com.docker.network.driver.mtu", Integer.toString(option)));
    nodes.add(new Network(new NetworkId(1, 1), Meta.NEW, spec, List.of(), 4097, false));
    DataPathProbes first = node("h1", "10.0.0.1", "10.0.0.1");
    node("h2", "10.0.0.2", "10.0.0.2");
    pathMtu = path;
    assertThat(check(first)).isEmpty();

    CompletableFuture<List<Difference>> found = first.checkPacketSize(1500).toCompletableFuture();

    assertThat(time.runUntil(found::isDone, Duration.ofMinutes(1))).isTrue();
    assertThat(found.join())
        .hasSize(finding.isEmpty() ? 0 : 1)
        .allSatisfy(each -> assertThat(each.toString()).contains("h2", finding));
  }
}
