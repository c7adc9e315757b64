package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.services.ServicesApi;
import io.swarm4j.model.Affinity;
import io.swarm4j.model.ConfigReference;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.Constraint;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Dependency;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.JobSchedule;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Placement;
import io.swarm4j.model.Placement.SpreadPreference;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskState;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Checks that size limits apply to a whole service or task, however the request splits the data.
 */
class LimitsTest {
  /** A template that expands to a million characters if the service has ten labels. */
  private static final String LARGE =
      "{{range $.Service.Labels}}{{range $.Service.Labels}}{{printf `%9999s` ``}}{{end}}{{end}}";

  private static final ServiceSpec WEB = ServiceSpec.of("web", "nginx").withLabels(map(10, "v"));

  private final SimSwarm sim = SimSwarm.workers(1);
  private final Swarm swarm = sim.swarm;

  @AfterEach
  void close() {
    sim.close();
  }

  private static <T> List<T> list(int count, IntFunction<T> element) {
    return IntStream.range(0, count).mapToObj(element).toList();
  }

  private static Map<String, String> map(int count, String value) {
    Map<String, String> map = new HashMap<>();
    IntStream.range(0, count).forEach(i -> map.put("K" + i, value));
    return map;
  }

  private static ServiceSpec with(Placement placement) {
    return WEB.withTask(WEB.task().withPlacement(placement));
  }

  private static ServiceSpec with(ContainerSpec container) {
    return WEB.withTask(WEB.task().withContainer(container));
  }

  private void refused(ServiceSpec spec, String limit) {
    assertThatThrownBy(() -> swarm.services().create(spec))
        .isInstanceOfSatisfying(
            InvalidSpecException.class, refused -> assertThat(refused.faults()).hasSize(1))
        .hasMessageContaining(limit);
    assertThat(swarm.services().list()).isEmpty();
  }

  @Test
  void placementRulesOfAllKindsCountTogether() {
    Placement most =
        Placement.ANYWHERE
            .withConstraints(list(300, i -> Constraint.parse("node.labels.a!=" + i)))
            .withPreferences(list(400, i -> new SpreadPreference("node.labels.a" + i)))
            .withAffinities(list(300, i -> Affinity.apart("other" + i)));
    ServiceSpec tooMany = with(most).withConstraint("node.role!=none");

    refused(tooMany, "'1001 placement rules' is invalid (expected: at most 1000");
    swarm.services().create(with(most));
    sim.converged("web");
    assertThatThrownBy(() -> swarm.services().update("web", spec -> tooMany))
        .hasMessageContaining("1001 placement rules");
  }

  @Test
  void dependencyLimitIsCheckedBeforeDependenciesAreResolved() {
    refused(
        WEB.withTask(
            WEB.task().withDependsOn(list(1001, i -> new Dependency("other" + i, null, false)))),
        "at most 1000 dependencies");
  }

  @Test
  void theEntriesOfAllFieldsOfAScheduleCountTogether() {
    String list = "1,".repeat(249) + "1 ";
    refused(
        WEB.withMode(new ServiceMode.ReplicatedJob(1, 1))
            .withJob(JobPolicy.builder().schedule(JobSchedule.of(list.repeat(4) + "*")).build()),
        "at most 1000 entries");
  }

  private ConfigReference config(String name, String template) {
    swarm.configs().create(new ConfigSpec(name, Map.of(), Payload.of(template), true));
    return ConfigReference.of(name);
  }

  @Test
  void allTemplatesOfATaskShareOneBudget() {
    ContainerSpec four =
        WEB.task()
            .container()
            .withEnv(map(2, LARGE))
            .withMounts(List.of(Mount.volume("data", "/data").withLabels(map(1, LARGE))))
            .withConfigs(List.of(config("large", LARGE)));

    refused(with(four.withHostname(LARGE)), "at most 4194304 characters from all placeholders");
    swarm.services().create(with(four));
    sim.converged("web");
  }

  @Test
  void workWithoutOutputIsLimitedToo() {
    String idle = LARGE.replace("{{printf", "{{$a := printf");

    refused(with(WEB.task().container().withEnv(map(100, idle))), "20000000 characters");
  }

  @Test
  void aNodeRejectsATaskThatExceedsTheBudgetWithItsOwnValues() {
    String onSecond = "{{if eq .Task.Slot `2`}}" + LARGE + "{{end}}";
    swarm
        .services()
        .create(with(WEB.task().container().withEnv(map(25, onSecond))).withReplicas(2));

    boolean rejected =
        swarm.await(
            view -> view.tasks().stream().anyMatch(task -> task.state() == TaskState.REJECTED),
            Duration.ofMinutes(1));

    assertThat(rejected).isTrue();
    assertThat(swarm.tasks().list())
        .filteredOn(task -> task.state() == TaskState.REJECTED)
        .isNotEmpty()
        .allSatisfy(
            task -> assertThat(task.status().err()).contains("at most 20971520 characters"));
  }

  @Test
  void aStoredSpecWithCostlierTemplatesRunsAndCanBeUpdated() {
    ServiceSpec stored = with(WEB.task().container().withEnv(map(8, LARGE)));
    refused(stored, "at most 4194304 characters");

    Host host = ((ServicesApi) swarm.services()).host();
    host.join(host.submit(tx -> tx.put(Service.create(new ServiceId(1, 2), stored))));
    sim.converged("web");
    swarm.services().update("web", spec -> spec.withImage("nginx:2"));
    sim.converged("web");
  }
}
