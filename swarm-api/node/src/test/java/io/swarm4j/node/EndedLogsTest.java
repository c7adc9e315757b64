package io.swarm4j.node;

import static io.swarm4j.node.TestNodes.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.stream.LogEntry;
import io.swarm4j.stream.LogGap;
import io.swarm4j.stream.LogQuery;
import io.swarm4j.stream.LogReceiver;
import io.swarm4j.testing.Polling;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
class EndedLogsTest {
  enum End {
    DEMOTION,
    LEAVE,
    DETACH,
    CLOSE
  }

  @ParameterizedTest
  @EnumSource(End.class)
  void aFollowedLogGetsAGapAndItsEndWhenItsManagerGoes(End end, @TempDir Path root) {
    try (TestNodes nodes = new TestNodes(root)) {
      SwarmNode first = nodes.manager();
      SwarmNode reader = end == End.DEMOTION ? nodes.manager(first, "b") : first;
      nodes.worker(first, "w1");
      first.swarm().services().create(TestNodes.idle("web", 1).withConstraint("node.hostname==w1"));
      first.swarm().services().awaitConverged("web", LIMIT);
      List<String> calls = new CopyOnWriteArrayList<>();
      nodes.own(
          reader
              .swarm()
              .services()
              .logs(
                  "web",
                  LogQuery.FOLLOW,
                  new LogReceiver() {
                    @Override
                    public void entry(LogEntry entry) {
                      calls.add("entry");
                    }

                    @Override
                    public void gap(LogGap gap) {
                      calls.add("gap");
                    }

                    @Override
                    public void end(List<LogGap> gaps) {
                      calls.add(gaps.isEmpty() ? "complete" : "end");
                    }
                  }));
      Polling.until("the first line", () -> !calls.isEmpty());

      switch (end) {
        case DEMOTION ->
            ThreeMembers.eventually(
                () -> first.swarm().nodes().update("b", spec -> spec.withRole(NodeRole.WORKER)));
        case LEAVE -> reader.leave(true);
        case DETACH -> reader.detach(Duration.ZERO);
        case CLOSE -> reader.close();
      }

      Polling.until("the end", () -> calls.contains("end"));
      assertThat(calls).endsWith("gap", "end").containsOnlyOnce("end");
    }
  }
}
