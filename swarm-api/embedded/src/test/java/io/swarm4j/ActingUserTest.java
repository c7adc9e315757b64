package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.jvm.JvmTask;
import io.swarm4j.event.AuditEvent;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.stream.LogQuery;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the access policy and the audit trail see the user of {@link Swarm#as}. */
@Timeout(120)
class ActingUserTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final Swarm swarm =
      Swarm.builder()
          .network(false)
          .image("db", JvmTask::awaitStop, image -> image.command("dump", (_, _, _) -> 0))
          .access(
              access -> Optional.of("not for guests").filter(_ -> access.actor().equals("guest")))
          .start();
  private final Swarm acme = swarm.scopes().create("acme", ScopeQuota.NONE);

  @AfterEach
  void close() {
    swarm.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"exec", "attach", "task log", "service log", "stack log"})
  void thePolicyRefusesTheUserAndTheTrailNamesUserAndScope(String way) {
    acme.stacks().declare("shop", ServiceSpec.of("db", "db"));
    acme.stacks().awaitConverged("shop", LIMIT);
    Runnable access =
        switch (way) {
          case "exec" -> () -> acme.tasks().exec("db.1", List.of("dump"), LIMIT);
          case "attach" -> () -> acme.tasks().attach("db.1", "", false, ExecStreams.none()).close();
          case "task log" -> () -> acme.tasks().logs("db.1", LogQuery.ALL).close();
          case "service log" -> () -> acme.services().logs("db", LogQuery.ALL).close();
          default -> () -> acme.stacks().logs("shop", LogQuery.ALL).close();
        };

    assertThatThrownBy(() ->
            acme.as(
                "guest",
                () -> {
                  access.run();
                  return way;
                }))
        .isInstanceOf(PermissionDeniedException.class);
    acme.as(
        "support",
        () -> {
          access.run();
          return way;
        });

    assertThat(swarm.audit().events()).extracting(AuditEvent::taskName).containsOnly("acme/db.1");
    assertThat(swarm.audit().events())
        .extracting(AuditEvent::actor)
        .containsOnly("guest", "support");
  }
}
