package io.swarm4j.docker.internal.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterId;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Meta;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.NodeStatus;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskBuilder;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.CrashNotice;
import io.swarm4j.model.internal.RestartNotice;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AwaitedTasksTest {
  private static final NetworkId BACK = new NetworkId(1, 1);
  private static final NodeId SELF = new NodeId(2, 1);
  private static final NodeId OTHER = new NodeId(2, 2);
  private static final Service WEB =
      Service.create(new ServiceId(3, 1), ServiceSpec.of("web", "nginx"));
  private static final NodeDescription PRESENT = NodeDescription.UNKNOWN.withHostname("h2");
  private static final NodeDescription AWAY = RestartNotice.add(PRESENT, Duration.ofMinutes(2));

  private final VirtualTime time = new VirtualTime(1);
  private final Loop loop = time.newLoop("network");
  private final Task first = task(1, BACK);
  private final Task second = task(2, BACK);
  private final Task unshared = task(3, new NetworkId(1, 2));
  private final Set<Ip> dead = new HashSet<>();
  private final List<Ip> sent = new ArrayList<>();
  private Set<TaskId> silent = Set.of();

  private View view = View.EMPTY;
  private final AwaitedTasks probes =
      new AwaitedTasks(
          SELF,
          () -> view,
          (from, to) -> {
            sent.add(to);
            boolean lost = dead.contains(to);
            return () -> lost;
          },
          loop,
          tasks -> silent = tasks);

  private static Task task(int slot, NetworkId network) {
    return TaskBuilder.builder()
        .id(new TaskId(4, slot))
        .serviceId(WEB.id())
        .specVersion(WEB.specVersion())
        .slot(new SlotKey.Numbered(slot))
        .nodeId(OTHER)
        .desiredState(TaskState.RUNNING)
        .status(TaskStatus.of(TaskState.RUNNING, Instant.EPOCH, ""))
        .attachments(List.of(new Attachment(network, Ip.v4(10, 0, 1, 10 + slot), List.of())))
        .build();
  }

  private static Node node(NodeId id, NodeDescription description, NodeState state) {
    return new Node(
        id,
        Meta.NEW,
        NodeSpec.of(NodeRole.WORKER),
        description,
        new NodeStatus(state, "", "", Instant.EPOCH),
        NodeRole.WORKER,
        null,
        List.of(new Attachment(BACK, Ip.v4(10, 0, 1, (int) id.lo()), List.of())),
        null);
  }

  private static Ip address(Task task) {
    return task.attachments().get(0).address();
  }

  private void otherIs(NodeDescription description, NodeState state) {
    view =
        View.of(
            view.revision() + 1,
            List.of(
                new Cluster(new ClusterId(5, 1), Meta.NEW, ClusterSpec.DEFAULT),
                node(SELF, NodeDescription.UNKNOWN, NodeState.READY),
                node(OTHER, description, state),
                WEB,
                first,
                second,
                unshared));
    loop.execute(probes::wake);
  }

  private void pass(int seconds) {
    time.advance(Duration.ofSeconds(seconds));
  }

  @Test
  void onlyTheTaskThatStopsAnsweringIsReportedUntilItAnswersAgain() {
    otherIs(AWAY, NodeState.DISCONNECTED);
    pass(30);
    assertThat(sent).containsOnly(address(first), address(second));
    assertThat(silent).isEmpty();

    dead.add(address(first));
    pass(2);
    assertThat(silent).containsExactly(first.id());
    assertThat(probes.differences())
        .singleElement()
        .asString()
        .contains("web.1", "node h2", "does not answer");

    dead.clear();
    pass(1);
    assertThat(silent).isEmpty();
    assertThat(probes.differences()).isEmpty();
  }

  @Test
  void twoLostProbesWithdrawNothing() {
    dead.add(address(first));
    otherIs(CrashNotice.add(PRESENT), NodeState.DISCONNECTED);
    time.advance(AwaitedTasks.ROUND);
    dead.clear();

    for (int round = 0; round < 10; round++) {
      time.advance(AwaitedTasks.ROUND);
      assertThat(silent).isEmpty();
    }
    assertThat(sent).isNotEmpty();
  }

  @Test
  void aSilentTaskStaysWithdrawnWhileItsReturnedNodeReportsAndThenAllProbesEnd() {
    dead.add(address(first));
    otherIs(AWAY, NodeState.DISCONNECTED);
    pass(5);

    otherIs(PRESENT, NodeState.READY);
    pass(5);
    assertThat(silent).containsExactly(first.id());

    pass(10);
    assertThat(silent).isEmpty();
    sent.clear();
    pass(60);
    assertThat(sent).isEmpty();
  }

  @Test
  void nothingIsSentWithoutAnAwaitedNode() {
    otherIs(PRESENT, NodeState.READY);
    pass(10);
    otherIs(AWAY, NodeState.DOWN);
    pass(10);

    assertThat(sent).isEmpty();
  }
}
