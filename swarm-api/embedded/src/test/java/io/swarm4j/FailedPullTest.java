package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.Runtime;
import io.swarm4j.model.Reason;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.StaleImages;
import io.swarm4j.sim.SimulatedRuntime;
import io.swarm4j.time.VirtualTime;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A task that runs its node's own copy after a failed pull says so, and so does its update. */
class FailedPullTest {
  private final VirtualTime time = new VirtualTime(1);
  private boolean pullsFail;
  private final Swarm swarm =
      Swarm.builder()
          .time(time)
          .network(false)
          .runtime((node, _, loop) -> pulling(SimulatedRuntime.instant(loop, time.newChance())))
          .start();

  @AfterEach
  void close() {
    swarm.close();
  }

  @Test
  void theTaskTheUpdateAndTheExplanationNameTheRegistrysRefusal() {
    swarm.services().create(ServiceSpec.of("web", "app"));
    time.advance(Duration.ofMinutes(1));

    pullsFail = true;
    assertThat(textsAfterUpdate("2"))
        .allSatisfy(text -> assertThat(text).contains("own copy", "unauthorized"));

    pullsFail = false;
    assertThat(textsAfterUpdate("3")).noneMatch(text -> text.contains("own copy"));
  }

  private List<String> textsAfterUpdate(String version) {
    swarm.services().update("web", spec -> spec.withEnv("V", version));
    time.advance(Duration.ofMinutes(1));
    Task task =
        swarm.services().tasks("web").stream().filter(Task::isDesiredAlive).findAny().orElseThrow();
    assertThat(task.state()).isEqualTo(TaskState.RUNNING);
    return List.of(
        task.status().message(),
        swarm.services().get("web").updateStatus().message(),
        swarm.services().explain("web").toString());
  }

  private Runtime pulling(Runtime runtime) {
    return proxy(
        Runtime.class,
        (proxy, method, arguments) -> {
          Object result = method.invoke(runtime, arguments);
          return result instanceof Container container && pullsFail
              ? withFailedPull(container)
              : result;
        });
  }

  /**
   * The simulated container is ready at once, so the preparation is delayed until the report is in.
   */
  @SuppressWarnings("unchecked")
  private Container withFailedPull(Container container) {
    return proxy(
        Container.class,
        (proxy, method, arguments) -> {
          if (method.getName().equals("onProgress")) {
            ((Consumer<Reason>) arguments[0])
                .accept(new Reason.Image("app", StaleImages.NOTE + "unauthorized"));
          } else if (method.getName().equals("prepare")) {
            CompletableFuture<Void> pulled = new CompletableFuture<>();
            time.newLoop("pull").schedule(Duration.ofSeconds(1), () -> pulled.complete(null));
            return container.prepare().thenCompose(done -> pulled);
          }
          return method.invoke(container, arguments);
        });
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
