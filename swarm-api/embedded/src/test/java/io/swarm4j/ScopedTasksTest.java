package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.stream.LogQuery;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Deploys the same stack for several tenants, with tasks that really run. */
@Timeout(180)
class ScopedTasksTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final List<String> SCOPES = List.of("", "acme", "globex");
  private static final String STACK =
      """
      services:
        web: {image: teller, secrets: [key]}
      secrets:
        key: {external: true}
      """;

  @TempDir Path data;

  private Swarm start() {
    return Swarm.builder()
        .dataDirectory(data)
        .network(false)
        .image(
            "teller",
            task -> {
              task.out().println("length " + task.secret("key").length);
              task.awaitStop();
            })
        .start();
  }

  @Test
  void eachGetsItsOwnSecretAndReadsItsOwnLogsAlsoAfterARestart() {
    try (Swarm swarm = start()) {
      for (String name : SCOPES) {
        Swarm scope =
            name.isEmpty()
                ? swarm
                : swarm
                    .scopes()
                    .create(name, ScopeQuota.NONE.with(ScopeQuota.Resource.SERVICES, 5));
        scope.secrets().create(SecretSpec.of("key", "x" + name));
        scope.stacks().deployText(STACK, ComposeOptions.of("shop"));
      }
      assertOwnLogs(swarm);
    }
    try (Swarm swarm = start()) {
      assertThat(swarm.scopes().get("acme").quota())
          .isEqualTo(ScopeQuota.NONE.with(ScopeQuota.Resource.SERVICES, 5));
      assertOwnLogs(swarm);
    }
  }

  private static void assertOwnLogs(Swarm swarm) {
    for (String name : SCOPES) {
      Swarm scope = swarm.scopes().open(name);
      scope.stacks().awaitConverged("shop", LIMIT);
      try (Logs first = scope.services().logs("shop_web", LogQuery.FOLLOW)) {
        assertThat(first.next().text()).isEqualTo("length " + (name.length() + 1));
      }
    }
    for (String name : SCOPES) {
      List<String> lines = new ArrayList<>();
      try (Logs all = swarm.scopes().open(name).stacks().logs("shop", LogQuery.ALL)) {
        all.forEachRemaining(entry -> lines.add(entry.text()));
      }
      assertThat(lines).containsOnly("length " + (name.length() + 1));
    }
  }
}
