package io.swarm4j.node;

import static io.swarm4j.node.TestNodes.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.Node;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests members that restart at different addresses. */
@Tag("slow")
@Timeout(180)
@EnabledOnOs(OS.LINUX)
class MovedNodesTest {
  @TempDir Path root;
  private TestNodes nodes;

  @BeforeEach
  void setUp() {
    nodes = new TestNodes(root);
  }

  @AfterEach
  void tearDown() {
    nodes.close();
  }

  private SwarmNode startAt(String name, String host, String... managers) {
    return nodes.own(nodes.builder(name).listen(host + ":0").managers(List.of(managers)).start());
  }

  private static boolean isReady(Node node) {
    return node != null && node.status().state() == Node.NodeState.READY;
  }

  private static void awaitAt(SwarmNode asked, SwarmNode moved, String host) {
    boolean there =
        asked
            .swarm()
            .await(
                view -> {
                  Node node = view.node(moved.id());
                  return isReady(node)
                      && node.manager().reachable()
                      && node.manager().address().equals(moved.address())
                      && node.manager().raft().startsWith(host + ":");
                },
                LIMIT);
    assertThat(there).as("%s", asked.swarm().knownView().nodes()).isTrue();
  }

  @Test
  void aWorkerFindsItsOnlyManagerAtTheNewAddressAndRemembersIt() {
    SwarmNode before = nodes.manager();
    nodes.worker(before, "w1").close();
    before.close();

    SwarmNode manager = startAt("m1", "127.0.0.2");
    SwarmNode worker = startAt("w1", "127.0.0.1", manager.address());
    awaitAt(manager, manager, "127.0.0.2");

    assertThat(worker.local().await(view -> isReady(view.node(worker.id())), LIMIT)).isTrue();
    assertThat(worker.managers()).containsExactly(manager.address());
  }

  @Test
  void managersCanChangeTheirAddressesSinglyAndAllAtOnce() {
    SwarmNode first = nodes.manager();
    SwarmNode second = nodes.manager(first, "x2");
    nodes.manager(first, "x3").close();

    SwarmNode third = startAt("x3", "127.0.0.3");
    awaitAt(first, third, "127.0.0.3");

    List.of(first, second, third).forEach(SwarmNode::close);
    first = startAt("m1", "127.0.0.11");
    second = startAt("x2", "127.0.0.12", first.address());
    third = startAt("x3", "127.0.0.13", first.address());
    awaitAt(second, first, "127.0.0.11");
    awaitAt(third, second, "127.0.0.12");
    awaitAt(first, third, "127.0.0.13");

    first.close();
    second.swarm().configs().create(ConfigSpec.of("after", "x"));
    assertThat(third.swarm().configs().list()).hasSize(1);
  }

  @Test
  void aManagerThatStillAnswersAtItsFormerAddressIsNotTakenForACopy() {
    SwarmNode first = nodes.manager();
    nodes.manager(first, "x2");
    nodes.manager(first, "x3").close();

    SwarmNode moved = nodes.own(nodes.builder("x3").advertise("localhost").start());

    awaitAt(first, moved, "localhost");
  }
}
