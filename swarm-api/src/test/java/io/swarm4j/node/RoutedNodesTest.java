package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.testing.Feature;
import io.swarm4j.testing.Surroundings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests nodes on machines that are in different networks or have several addresses. */
@Timeout(180)
@Tag("integration")
@Tag("engines")
class RoutedNodesTest {
  /** Calls are repeated, because a node learns about remote tasks shortly after they start. */
  private static final int MAX_CALLS = 1000;

  @TempDir Path root;
  private final List<NodeProcess> all = new ArrayList<>();
  private final String seconds = "87" + ProcessHandle.current().pid() + ".0625";
  private Lan lan;

  @BeforeEach
  void makeNetwork() {
    Surroundings.require(Lan.isPossible(), "root and iproute2");
    lan = new Lan();
  }

  @AfterEach
  void tearDown() {
    all.forEach(NodeProcess::close);
    if (lan != null) {
      lan.close();
    }
  }

  private NodeProcess launch(String name, int number, String listen) {
    return launch(name, number, listen, seconds);
  }

  private NodeProcess launch(String name, int number, String listen, String tasks) {
    NodeProcess node = new NodeProcess(root, name, listen, tasks, lan.on(number));
    all.add(node);
    node.awaitReady();
    return node;
  }

  @Test
  @Feature("C18")
  void nodesOfDifferentNetworksFormOneSwarmThroughARouter() {
    lan.add(1);
    lan.addBehindRouter(2);
    NodeProcess manager = launch("m1", 1, lan.address(1) + ":2377");
    manager.ask("init");
    NodeProcess worker = launch("w1", 2, lan.addressBehindRouter(2) + ":2377");
    worker.ask("join " + manager.ask("token WORKER") + " " + manager.ask("address"));
    assertThat(manager.ask("ready w1")).isEqualTo("true");

    manager.ask("create web 2");

    assertThat(manager.ask("await web")).isEqualTo("Converged");
    assertThat(manager.ask("tasks web").split(","))
        .as("one on each")
        .extracting(task -> task.substring(task.indexOf('@')))
        .doesNotHaveDuplicates()
        .hasSize(2);
    all.forEach(NodeProcess::stop);
  }

  @Test
  @Feature({"C18", "H01", "K04"})
  void tasksOfDifferentMachinesCallEachOtherByNameAndAnswerOnEachMachine() {
    lan.add(1);
    lan.addBehindRouter(2);
    String there = lan.addressBehindRouter(2);
    NodeProcess manager = launch("m1", 1, "0.0.0.0:2377", NodeProgram.SERVING);
    manager.ask("init");
    NodeProcess worker = launch("w1", 2, "0.0.0.0:2377", NodeProgram.SERVING);
    worker.ask("join " + manager.ask("token WORKER") + " " + manager.ask("address"));
    assertThat(manager.ask("ready w1")).isEqualTo("true");
    manager.ask("serve");
    assertThat(manager.ask("await page")).isEqualTo("Converged");
    assertThat(manager.ask("await echo")).isEqualTo("Converged");
    assertThat(manager.ask("tasks page").split("@")).as("one on each").hasSize(3);

    for (NodeProcess caller : all) {
      for (String address : List.of("127.0.0.1", lan.address(1), there)) {
        assertThat(answers(caller, address, 8000, 2))
            .as("%s calls %s", caller.name, address)
            .containsExactly("page.1", "page.2");
      }
    }
    assertThat(answers(manager, there, 8001, 4))
        .as("by name, on either machine from either")
        .containsExactly(
            "through echo.1: page.1",
            "through echo.1: page.2",
            "through echo.2: page.1",
            "through echo.2: page.2");
  }

  /** Calls a port until it has returned the given number of distinct responses. */
  private static Set<String> answers(NodeProcess caller, String address, int port, int most) {
    Set<String> answers = new TreeSet<>();
    for (int i = 0; i < MAX_CALLS && answers.size() < most; i++) {
      answers.add(caller.ask("call " + address + " " + port));
      // "nothing" means that the port was silent for a minute.
      assertThat(answers).as("%s:%d", address, port).doesNotContain("nothing");
    }
    return answers;
  }

  @Test
  @Feature("C04")
  void initOnAHostWithTwoAddressesFailsUntilAnAddressIsChosen() {
    lan.add(1);
    lan.addAddress(1, "10.79.0.1/24");
    NodeProcess manager = launch("m1", 1, "0.0.0.0:2377");

    assertThat(manager.tryAsk("init"))
        .startsWith("ERR")
        .contains("SwarmNode.advertise", "multiple addresses", lan.address(1), "10.79.0.1");
    assertThat(manager.tryAsk("token WORKER")).startsWith("ERR");

    manager.ask("init " + lan.address(1));
    assertThat(manager.ask("address")).startsWith(lan.address(1));
    manager.stop();
  }
}
