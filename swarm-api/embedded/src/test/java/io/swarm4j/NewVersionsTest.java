package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.ChangePolicy;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.FileTarget;
import io.swarm4j.model.PayloadVersion;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.SecretReference;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.sim.SimulatedImage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks which tasks a new version of a secret replaces, and which it leaves alone. */
class NewVersionsTest extends Payroll {
  private static final Duration WORK = Duration.ofSeconds(30);

  @BeforeEach
  void createSecret() {
    sim.swarm.secrets().create(SecretSpec.of("pass", "one"));
    sim.behave("work", SimulatedImage.exits(WORK, 0));
  }

  private static ServiceSpec with(ServiceSpec spec, ChangePolicy policy) {
    return spec.withSecret(new SecretReference("pass", FileTarget.of("pass"), policy));
  }

  private void addVersion() {
    sim.swarm.secrets().addVersion(SecretSpec.of("pass", "two"));
    sim.pass(Duration.ofSeconds(1));
  }

  private static int version(Task task) {
    return task.status().container().payloads().getFirst().version();
  }

  @Test
  void aConvergedServiceHasTheNewVersionByDefault() {
    sim.swarm.configs().create(ConfigSpec.of("site", "one"));
    services.create(ServiceSpec.of("web", "web").withSecret("pass").withConfig("site", "/site"));
    sim.converged("web");

    sim.swarm.secrets().apply(SecretSpec.of("pass", "two"));
    sim.swarm.configs().apply(ConfigSpec.of("site", "two"));
    sim.converged("web");

    assertThat(sim.running("web").getFirst().status().container().payloads())
        .extracting(PayloadVersion::version)
        .containsExactly(2, 2);
  }

  @ParameterizedTest
  @CsvSource({
    "NONE,    RESTART, true,  2",
    "NONE,    HOT,     true,  2",
    "RESTART, NONE,    false, 1",
    "HOT,     NONE,    false, 1",
    "HOT,     RESTART, true,  2",
    "SIGNAL,  HOT,     false, 2"
  })
  void aChangedPolicyReplacesNoTaskButAppliesToTheNextVersion(
      ChangePolicy first, ChangePolicy second, boolean replaced, int version) {
    ServiceSpec web = ServiceSpec.of("web", "web");
    services.apply(with(web, first));
    sim.converged("web");
    TaskId task = sim.running("web").getFirst().id();

    services.apply(with(web, second));
    sim.converged("web");
    assertThat(sim.running("web")).extracting(Task::id).containsExactly(task);

    addVersion();
    sim.converged("web");
    Task now = sim.running("web").getFirst();
    assertThat(now.id().equals(task)).isEqualTo(!replaced);
    assertThat(version(now)).isEqualTo(version);
  }

  @ParameterizedTest
  @CsvSource({"NONE, RESTART", "NONE, HOT", "HOT, HOT", "HOT, RESTART"})
  void aTaskGetsAVersionThatItHasMissedWhenItsServiceLeavesThePolicyNone(
      ChangePolicy first, ChangePolicy last) {
    ServiceSpec web = ServiceSpec.of("web", "web");
    services.apply(with(web, first));
    sim.converged("web");
    services.apply(with(web, ChangePolicy.NONE));
    addVersion();

    services.apply(with(web, last));
    sim.pass(Duration.ofSeconds(1));
    sim.converged("web");

    assertThat(version(sim.running("web").getFirst())).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aJobIsNeitherCancelledNorRepeatedAndItsNextRunGetsTheNewVersion(boolean running) {
    ServiceSpec job = ServiceSpec.of("job", "work").withMode(new ServiceMode.ReplicatedJob(1, 1));
    services.apply(with(job, ChangePolicy.NONE));
    sim.pass(running ? Duration.ofSeconds(1) : SimSwarm.LONG);

    services.apply(job.withSecret("pass"));
    addVersion();
    var _ = sim.swarm.secrets().rotate(SecretSpec.of("pass", "three"), SimSwarm.LONG);
    sim.converged("job");

    assertThat(services.tasks("job")).extracting(Task::state).containsExactly(TaskState.COMPLETE);
    sim.swarm.jobs().run("job", Map.of());
    sim.pass(Duration.ofSeconds(1));
    assertThat(version(sim.running("job").getFirst())).isEqualTo(3);
  }

  @Test
  void aServiceThatHasCompletedIsNotRestarted() {
    ServiceSpec seed =
        ServiceSpec.of("seed", "work")
            .withRestart(RestartPolicy.DEFAULT.withCondition(RestartCondition.ON_FAILURE));
    services.apply(with(seed, ChangePolicy.NONE));
    services.awaitCompleted("seed", SimSwarm.LONG);

    addVersion();
    services.apply(seed.withSecret("pass"));
    sim.swarm.secrets().addVersion(SecretSpec.of("pass", "three"));
    assertThat(sim.swarm.secrets().rotate(SecretSpec.of("pass", "four"), WORK).isComplete())
        .isTrue();
    sim.converged("seed");

    assertThat(services.tasks("seed")).extracting(Task::state).containsExactly(TaskState.COMPLETE);
  }

  @Test
  void aChangedPolicyDoesNotRetryAReleaseThatWasRolledBack() {
    ServiceSpec web =
        ServiceSpec.of("web", "web:1")
            .withUpdate(policy(it -> it.failureAction(UpdatePolicy.FailureAction.ROLLBACK)));
    sim.behave("web:2", SimulatedImage.exits(Duration.ofSeconds(1), 1));
    services.apply(with(web, ChangePolicy.NONE));
    sim.converged("web");
    services.apply(with(web, ChangePolicy.NONE).withImage("web:2"));
    sim.pass(SimSwarm.LONG);
    List<Task> before = sim.running("web");

    services.apply(web.withSecret("pass").withImage("web:2"));
    sim.pass(SimSwarm.LONG);

    assertThat(sim.running("web")).isEqualTo(before);
  }
}
