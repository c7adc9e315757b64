package io.swarm4j;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.jvm.JvmTask;
import io.swarm4j.model.ChangePolicy;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.SecretReference;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks the explanations of a tenant's tasks that quote their secrets and configs. */
@Tag("slow")
@Timeout(120)
class QuotedFilesTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final String IN_SECRET = "Kq93TzLw5b";
  private static final String IN_CONFIG = "Vx27HdRm8c";

  private final BlockingQueue<String> errors = new LinkedBlockingQueue<>();
  private final Swarm swarm =
      Swarm.builder()
          .network(false)
          .image(
              "failing",
              task -> {
                throw new IllegalStateException(errors.take());
              })
          .image(
              "sick",
              JvmTask::awaitStop,
              image ->
                  image.command(
                      "check",
                      (task, args, streams) -> {
                        streams
                            .stdout()
                            .write(("refused " + IN_SECRET + " and " + IN_CONFIG).getBytes(UTF_8));
                        return 1;
                      }))
          .start();
  private final Swarm acme = swarm.scopes().create("acme", ScopeQuota.NONE);

  @BeforeEach
  void createTheFiles() {
    acme.secrets().create(SecretSpec.of("pw", IN_SECRET));
    acme.configs().create(ConfigSpec.of("conf", "user=ann\npassword=" + IN_CONFIG));
  }

  @AfterEach
  void close() {
    swarm.close();
  }

  private static ServiceSpec web(String image) {
    return ServiceSpec.of("web", image)
        .withRestart(RestartCondition.NONE)
        .withSecret(new SecretReference("pw", SecretReference.of("pw").file(), ChangePolicy.HOT))
        .withConfig("conf");
  }

  private void startATaskThatAwaitsItsHealth() {
    HealthCheck check =
        new HealthCheck(
            new HealthCheck.Probe.Exec(List.of("check")),
            Duration.ofMillis(50),
            null,
            100_000,
            null,
            null);
    acme.services().create(web("sick").withHealthCheck(check));
    awaitTask(task -> task.status().health() != null && !task.status().health().log().isEmpty());
  }

  private void awaitTask(Predicate<Task> condition) {
    assertThat(acme.await(view -> view.tasks().stream().anyMatch(condition), LIMIT)).isTrue();
  }

  private void rotateInPlace(String value) {
    var version = acme.secrets().addVersion(SecretSpec.of("pw", value)).which();
    awaitTask(task -> task.status().container().payloads().contains(version));
  }

  private String explanation() {
    return acme.services().explain("web").toString();
  }

  @Test
  void theCheckOfAStartingTaskRevealsNeitherASecretNorAConfig() {
    startATaskThatAwaitsItsHealth();

    assertThat(explanation())
        .contains("its health check says: refused")
        .doesNotContain(IN_SECRET, IN_CONFIG);
  }

  @Test
  void theCheckOfAStartingTaskDoesNotRevealTheFormerVersionOfASecret() {
    startATaskThatAwaitsItsHealth();

    rotateInPlace("Bn64WsJy1f");

    assertThat(explanation()).contains("health").doesNotContain(IN_SECRET);
  }

  @Test
  void anErrorRevealsNoVersionOfASecretThatTheTaskHasHad() {
    acme.services().create(web("failing"));
    awaitTask(task -> task.state() == TaskState.RUNNING);
    List<String> later = List.of("Bn64WsJy1f", "Gt58PcZu3e", "Mh71QaXk9d");
    later.forEach(this::rotateInPlace);

    errors.add("refused " + IN_SECRET + " and " + String.join(" and ", later));
    awaitTask(task -> task.state() == TaskState.FAILED);

    assertThat(explanation()).contains("refused").doesNotContain(IN_SECRET).doesNotContain(later);
  }
}
