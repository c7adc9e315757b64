package io.swarm4j.dispatcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.FenceLabels;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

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
    swarm.write(
        tx ->
            tx.put(
                tx.node(manager)
                    .withRole(Node.NodeRole.MANAGER)
                    .withDescription(
                        NodeDescription.UNKNOWN.withEngineLabels(
                            Map.of(FenceLabels.COMMAND, "true")))));
    swarm.write(
        tx ->
            tx.put(
                tx.cluster().withSpec(tx.cluster().spec().withFailover(Duration.ofSeconds(20)))));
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
}
