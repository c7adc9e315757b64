package io.swarm4j.dispatcher.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.internal.protocol.ToManager;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.volume.internal.SingleWriters;
import io.swarm4j.volume.internal.TaskGrants;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** With a failover time of 20 s, the lease of the silent node's task expires after 11 s. */
class StorageFencingTest {
  private final TestDispatcher swarm = new TestDispatcher();
  private final List<List<String>> calls = new ArrayList<>();
  private CompletableFuture<String> result;
  private Task task;

  @BeforeEach
  void setUp() {
    swarm.fence =
        arguments -> {
          calls.add(arguments);
          result = new CompletableFuture<>();
          return result;
        };
    swarm.service(ServiceSpec.of("web", "db").withLabel(FenceLabels.SINGLE_WRITER, "/data"));
    NodeId manager = swarm.newNode();
    swarm.write(tx ->
        tx.put(
            tx.node(manager)
                .withRole(Node.NodeRole.MANAGER)
                .withDescription(
                    NodeDescription.UNKNOWN.withEngineLabels(
                        Map.of(FenceLabels.COMMAND, "true")))));
    swarm.write(tx ->
        tx.put(tx.cluster().withSpec(tx.cluster().spec().withFailover(Duration.ofSeconds(20)))));
    task = swarm.assign(swarm.newNode());
  }

  private TaskStatus status() {
    return swarm.store.view().task(task.id()).status();
  }

  @Test
  void aSingleWriterEndsOnlyAfterTheCommandHasSucceeded() {
    swarm.passSeconds(10);
    assertThat(calls).isEmpty();
    swarm.passSeconds(60);
    result.complete("exit 3");
    swarm.passSeconds(60);
    assertThat(calls).hasSize(2);
    assertThat(calls.get(1)).endsWith(task.nodeId().toString(), "web", task.id().toString());
    assertThat(status().state()).isEqualTo(TaskState.ASSIGNED);
    assertThat(status().err()).contains("attempt 2; exit 3");

    result.complete("");
    swarm.passSeconds(1);
    assertThat(status().state()).isEqualTo(TaskState.ORPHANED);
  }

  @Test
  void aLeaderThatCannotCommitFencesNobody() {
    swarm.log.hold();

    swarm.passSeconds(60);

    assertThat(calls).isEmpty();
  }

  private String mark() {
    return swarm.store.view().node(task.nodeId()).spec().labels().get(FenceLabels.FENCED);
  }

  private void register(NodeDescription description, String address, TaskId... tasks) {
    swarm
        .connect(task.nodeId())
        .say(
            new ToManager.Register(
                task.nodeId(),
                description,
                address,
                new ToManager.Inventory(List.of(tasks)),
                List.of(),
                null,
                null,
                null));
    swarm.time.settle();
  }

  private static NodeDescription withRelay(String address) {
    return NodeDescription.UNKNOWN.withRelay(new NodeDescription.Relay(address, "machine"));
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.7,     ,                , 10.0.0.7",
    "127.82.255.1, 10.0.0.7:2379,   , 10.0.0.7",
    "127.82.255.1, [fd00::7]:2379,  , fd00::7",
    "127.82.255.1, 10.9.0.7:2379,   10.0.0.7, 10.0.0.7",
    "127.82.255.1, ,                , ''"
  })
  void theCommandGetsTheAdvertisedAddress(
      String status, String relay, String label, String expected) {
    NodeDescription description = relay == null ? NodeDescription.UNKNOWN : withRelay(relay);
    register(
        label == null
            ? description
            : description.withEngineLabels(Map.of(FenceLabels.ADVERTISED, label)),
        status,
        task.id());

    swarm.passSeconds(15);

    assertThat(calls.get(0).get(1)).isEqualTo(expected);
  }

  @Test
  void aCopyOnAnotherMachineDoesNotDivertTheCommandOfThisOrALaterLeader() {
    swarm.write(tx -> {
      SingleWriters.note(tx, task);
      return task;
    });
    register(withRelay("10.0.0.7:2379"), "127.82.255.1", task.id());

    register(withRelay("10.0.0.8:2379"), "127.82.255.1");
    swarm.passSeconds(15);

    assertThat(calls.get(0).get(1)).isEqualTo("10.0.0.7");
    assertThat(TaskGrants.address(swarm.store.view(), task)).isEqualTo("10.0.0.7");
  }

  @Test
  void theNodeIsMarkedWhileTheCommandRunsAndAfterItsSuccess() {
    swarm.passSeconds(12);
    assertThat(mark()).isEqualTo(FenceLabels.PENDING);

    result.complete("exit 3");
    swarm.time.settle();
    assertThat(mark()).isNull();

    swarm.passSeconds(2);
    result.complete("");
    swarm.time.settle();
    assertThat(Instant.parse(mark())).isBeforeOrEqualTo(swarm.time.now());
  }

  @Test
  void theEndOfTheLeadershipCancelsTheCommand() {
    swarm.passSeconds(12);

    swarm.fencing.end();

    assertThat(result).isCancelled();
  }
}
