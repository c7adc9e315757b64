package io.swarm4j.dispatcher.internal;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.event.internal.Relocation;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Secret;
import io.swarm4j.model.SecretReference;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.TaskErrors;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Checks that task errors from version 0.2.0 are redacted. Nodes of that version reported a
 * runtime's messages unchanged, and its managers stored them.
 */
class StoredErrorsTest {
  private static final byte[] CONTENT = "swordfish".getBytes(UTF_16LE);
  private static final String ERROR =
      "Invalid environment variable value: \"" + new String(CONTENT, UTF_8) + "\"";
  private static final String REDACTED =
      "Invalid environment variable value: \"(hidden: secret pw)\"";

  private final TestDispatcher swarm = new TestDispatcher();
  private Secret secret;

  @BeforeEach
  void grantASecret() {
    secret = secret(new Payload(CONTENT));
    ServiceSpec spec = ServiceSpec.of("web", "nginx");
    ContainerSpec container =
        ContainerSpec.of("nginx")
            .withEnv(Map.of("PASSWORD", "{{secret \"pw\"}}"))
            .withSecrets(List.of(SecretReference.of("pw")));
    swarm.service(spec.withTask(spec.task().withContainer(container)));
  }

  private Secret secret(Payload content) {
    SecretSpec spec = new SecretSpec("pw", Map.of(), content, false);
    return swarm.write(tx -> tx.put(new Secret(swarm.ids.secret(), Meta.NEW, spec, 1)));
  }

  private TaskStatus failed(String error, Reason reason) {
    return TaskStatus.of(TaskState.FAILED, swarm.time.now(), "starting").because(reason, error);
  }

  private Task stored(TaskStatus status) {
    Task task = swarm.newTask(swarm.newNode(), TaskState.FAILED).withStatus(status);
    swarm.write(tx -> tx.put(task));
    return swarm.store.view().task(task.id());
  }

  @Test
  void aStoredErrorIsRedactedWhenItIsShown() {
    Task task = stored(failed(ERROR, new Reason.StartFailed(ERROR)));
    View view = swarm.store.view();

    assertThat(Relocation.remark(view, task)).isEqualTo(REDACTED);
    assertThat(TaskErrors.forExplanation(view, task).err()).isEqualTo(REDACTED);
  }

  @Test
  void onlyKnownCausesRemainOnceTheSecretIsGoneOrAnotherOne() {
    Task task = stored(failed(ERROR, new Reason.StartFailed(ERROR)));
    swarm.write(tx -> {
      tx.delete(secret.id());
      return null;
    });
    assertThat(Relocation.remark(swarm.store.view(), task))
        .isEqualTo("Invalid environment variable");

    swarm.passSeconds(1);
    secret(Payload.of("another"));
    assertThat(Relocation.remark(swarm.store.view(), task))
        .isEqualTo("Invalid environment variable");
  }

  @Test
  void anExplanationHasNoOutputOfChecks() {
    Task task = stored(failed("unhealthy container", new Reason.Unhealthy(3, "any output")));

    assertThat(TaskErrors.forExplanation(swarm.store.view(), task).reason())
        .isEqualTo(new Reason.Unhealthy(3, ""));
  }
}
