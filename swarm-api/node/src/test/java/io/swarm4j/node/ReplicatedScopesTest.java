package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.Service;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(240)
@Tag("slow")
class ReplicatedScopesTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final int TENANTS = 20;

  @TempDir Path root;

  @Test
  void tenantsSignUpAtOnceThroughLeaderAndFollower() {
    try (TestNodes nodes = new TestNodes(root)) {
      SwarmNode first = nodes.manager();
      List<Swarm> managers = List.of(first.swarm(), nodes.manager(first, "second").swarm());

      List<Service> created =
          IntStream.range(0, TENANTS)
              .mapToObj(i ->
                  managers
                      .get(i % 2)
                      .scopes()
                      .createAsync("t" + i, ScopeQuota.NONE)
                      .thenCompose(tenant ->
                          tenant.services().createAsync(TestNodes.idle("web", i == 19 ? 1 : 0)))
                      .toCompletableFuture())
              .toList()
              .stream()
              .map(CompletableFuture::join)
              .toList();

      assertThat(created).extracting(Service::scope).doesNotHaveDuplicates().hasSize(TENANTS);
      for (Swarm manager : managers) {
        assertThat(manager.services().list()).isEmpty();
        Swarm last = manager.scopes().open("t19");
        last.services().awaitConverged("web", LIMIT);
        assertThat(last.tasks().list()).isNotEmpty().allMatch(task -> task.scope().equals("t19"));
      }

      managers.get(1).scopes().remove("t19");

      assertThat(first.swarm().await(view -> view.scopeNamed("t19") == null, LIMIT)).isTrue();
      assertThat(first.swarm().view().services()).hasSize(TENANTS - 1);
    }
  }
}
