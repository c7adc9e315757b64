package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.ImageUse;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.ScopePolicy;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.sim.SimulatedRuntime;
import io.swarm4j.time.VirtualTime;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The leader tells a node which of its pulled images no service and no rollback needs. */
class NeededImagesTest {
  private final VirtualTime time = new VirtualTime(1);
  private final Set<ImageUse> used = new LinkedHashSet<>();
  private final Map<String, Boolean> checked = new HashMap<>();
  private Object unneeded;
  private Object abandoned;
  private Object superseded;
  private final Swarm root =
      Swarm.builder()
          .time(time)
          .network(false)
          .runtime((node, _, loop) -> noting(SimulatedRuntime.instant(loop, time.newChance())))
          .start();
  private final Swarm acme = root.scopes().create("acme", ScopeQuota.NONE);
  private final ScopeId id = root.scopes().get("acme").id();

  @AfterEach
  void close() {
    root.close();
  }

  @Test
  void anImageIsNeededWhileARollbackOfItsScopeCanReachIt() {
    deploy(acme, "app:1");
    deploy(acme, "app:2");
    deploy(root, "app:1");
    acme.services().scale("web", 0);
    settle();
    assertThat(unneeded).isEqualTo(Set.of());

    acme.services().remove("web");
    settle();
    Set<ImageUse> ofAcme = Set.of(new ImageUse(id, "app:1"), new ImageUse(id, "app:2"));
    assertThat(List.of(unneeded, abandoned)).containsExactly(ofAcme, Set.of());

    root.scopes().remove("acme");
    settle();
    assertThat(List.of(unneeded, abandoned)).containsExactly(Set.of(), ofAcme);
  }

  @Test
  void onlyReleasesBeforeThePreviousOneAreSupersededUnlessAnotherServiceHasThem() {
    List.of("app:1", "app:2", "app:3", "app:4").forEach(image -> deploy(acme, image));
    acme.services().update("web", spec -> spec.withEnv("CHANGE", "without a release"));
    acme.services().create(ServiceSpec.of("idle", "app:2").withReplicas(0));
    settle();

    assertThat(List.of(unneeded, superseded))
        .containsExactly(Set.of(), Set.of(new ImageUse(id, "app:1")));
  }

  @Test
  void imageCheckIsOnForNewScopesUnlessTheirPolicyDisablesIt() {
    deploy(root, "default");
    deploy(acme, "new-scope");
    root.scopes().setPolicy("acme", ScopePolicy.NONE.withChecksImages(false));
    deploy(acme, "off");

    assertThat(checked).isEqualTo(Map.of("default", false, "new-scope", true, "off", false));
  }

  private void deploy(Swarm scope, String image) {
    scope.services().apply(ServiceSpec.of("web", image));
    settle();
  }

  private void settle() {
    time.advance(Duration.ofMinutes(1));
  }

  private Runtime noting(Runtime runtime) {
    return (Runtime)
        Proxy.newProxyInstance(
            Runtime.class.getClassLoader(),
            new Class<?>[] {Runtime.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("imageUses")) {
                return List.copyOf(used);
              } else if (method.getName().equals("releaseImages")) {
                unneeded = arguments[0];
                abandoned = arguments[1];
                superseded = arguments[2];
              } else if (method.getName().equals("create")
                  && arguments[0] instanceof TaskContext task) {
                String image = task.service().task().container().image();
                used.add(new ImageUse(task.scope(), image));
                checked.put(image, task.checksImage());
              }
              return method.invoke(runtime, arguments);
            });
  }
}
