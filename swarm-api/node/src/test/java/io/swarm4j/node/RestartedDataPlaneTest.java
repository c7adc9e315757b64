package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.IdleDataPlane;
import io.swarm4j.RuntimeFactory;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests which state a manager's data plane starts from after the process restarts. */
@Timeout(60)
@Tag("slow")
class RestartedDataPlaneTest {
  @TempDir Path folder;

  private SwarmNode start(RuntimeFactory runtime) {
    return SwarmNode.builder(folder).hostname("m1").listen("127.0.0.1:0").runtime(runtime).start();
  }

  @Test
  void restartedDataPlaneSeesTheLatestStateFirst() {
    try (SwarmNode node = start(new FirstSight())) {
      node.init();
      for (String name : List.of("web", "later")) {
        node.swarm().services().create(ServiceSpec.of(name, "app").withConstraint("node.role==no"));
      }
    }
    FirstSight plane = new FirstSight();
    try (SwarmNode again = start(plane)) {
      assertThat(again.isMember()).isTrue();
      assertThat(plane.seen.join().services())
          .extracting(Service::name)
          .containsExactlyInAnyOrder("web", "later");
    }
  }

  /** A data plane that only records the first state that it receives. */
  private static final class FirstSight extends IdleDataPlane {
    private final CompletableFuture<View> seen = new CompletableFuture<>();

    @Override
    public void begin(NodeId node, Supplier<View> states, ChangeFeed feed) {
      ChangeFeed.Listener listener =
          new ChangeFeed.Listener() {
            @Override
            public void changed(Commit commit, List<Change> changes) {
              seen.complete(commit.after());
            }

            @Override
            public void lost(long revision) {
              seen.complete(states.get());
            }
          };
      assertThat(feed.follow(states.get().revision(), Runnable::run, listener)).isNotNull();
    }
  }
}
