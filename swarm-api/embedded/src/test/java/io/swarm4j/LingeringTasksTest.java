package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Reason;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.model.TaskState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/**
 * Tests Java tasks that ignore interrupts, as a blocking read does. Only the first task of each
 * service behaves like this.
 */
@Tag("slow")
@Timeout(120)
class LingeringTasksTest {
  private static final Duration LONG = Duration.ofSeconds(30);

  private final Semaphore answer = new Semaphore(0);
  private final Semaphore querying = new Semaphore(0);
  private final Set<String> begun = ConcurrentHashMap.newKeySet();
  private final Set<String> inside = ConcurrentHashMap.newKeySet();
  private final Set<String> overlapped = ConcurrentHashMap.newKeySet();
  private final Swarm swarm =
      Swarm.builder()
          .workers(1)
          .network(false)
          .image(
              "billing",
              task -> {
                String service = task.env().get("NAME");
                if (begun.add(service)) {
                  inside.add(service);
                  querying.release();
                  answer.acquireUninterruptibly();
                  inside.remove(service);
                } else if (inside.contains(service)) {
                  overlapped.add(service);
                }
                task.awaitStop();
              })
          .start();
  private final Services services = swarm.services();

  @AfterEach
  void close() {
    answer.release(100);
    swarm.close();
  }

  private static ServiceSpec spec(String name) {
    ServiceSpec spec =
        ServiceSpec.of(name, "billing").withEnv("NAME", name).withConstraint("node.hostname==w1");
    TaskSpec task = spec.task();
    RestartPolicy atOnce = task.effectiveRestart().withDelay(Duration.ZERO);
    return spec.withTask(
        task.withRestart(atOnce)
            .withContainer(task.container().withStopGracePeriod(Duration.ofMillis(10))));
  }

  private static ServiceSpec fenced(String name, boolean global) {
    ServiceSpec spec = spec(name).withDisconnect(new DisconnectPolicy.Fence(LONG));
    return global ? spec.withMode(new ServiceMode.Global()) : spec;
  }

  private Task first(ServiceSpec spec) {
    services.create(spec);
    querying.acquireUninterruptibly();
    Task task = services.tasks(spec.name()).get(0);
    awaitTask(task, now -> now.state() == TaskState.RUNNING);
    return task;
  }

  private void awaitTask(Task task, Predicate<Task> condition) {
    assertThat(swarm.await(view -> condition.test(view.task(task.id())), LONG))
        .as("%s", swarm.view().task(task.id()))
        .isTrue();
  }

  private Map<String, Consumer<Task>> operations(boolean global) {
    Map<String, Consumer<Task>> ways = new LinkedHashMap<>();
    ways.put("update", task -> services.update("update", spec -> spec.withEnv("RELEASE", "2")));
    ways.put(
        "force",
        task -> services.update("force", spec -> spec.withTask(spec.task().withForceUpdate(1))));
    ways.put("kill", task -> swarm.tasks().kill(task.id().toString()));
    ways.put(
        "anew",
        task -> {
          services.remove("anew");
          services.create(fenced("anew", global));
        });
    if (!global) {
      ways.put(
          "scale",
          task -> {
            services.scale("scale", 0);
            services.scale("scale", 1);
          });
    }
    return ways;
  }

  @ParameterizedTest(name = "global: {0}")
  @ValueSource(booleans = {false, true})
  void aFencedSlotGetsNoSuccessorWhileAThreadLives(boolean global) {
    Map<String, Task> old = new LinkedHashMap<>();
    operations(global)
        .forEach((name, operation) -> {
          old.put(name, first(fenced(name, global)));
          operation.accept(old.get(name));
        });

    assertHeldUntilTheThreadsEnd(old);
  }

  @ParameterizedTest(name = "global: {0}")
  @ValueSource(booleans = {false, true})
  void aDrainDoesNotLiftTheFence(boolean global) {
    Task old = first(fenced("drain", global));

    swarm.nodes().drain("w1", Duration.ZERO);
    awaitTask(old, task -> task.status().isStopping());
    swarm.nodes().availability("w1", Availability.ACTIVE);

    assertHeldUntilTheThreadsEnd(Map.of("drain", old));
  }

  private void assertHeldUntilTheThreadsEnd(Map<String, Task> old) {
    old.forEach((name, task) -> {
      awaitTask(task, now -> now.status().isStopping());
      assertThat(swarm.view().task(task.id()).status().err())
          .contains("thread \"swarm-", "acquireUninterruptibly");
      assertThat(services.tasks(name)).as(name).noneMatch(each -> each.status().isReady());
      assertThat(services.explain(name).toString()).as(name).contains("acquireUninterruptibly");
      assertThat(swarm.tasks().explain(task.id().toString()).toString()).contains("thread");
    });
    answer.release(old.size());
    old.keySet()
        .forEach(name -> assertThat(services.await(name, LONG).isConverged()).as(name).isTrue());
    assertThat(overlapped).isEmpty();
  }

  @Test
  void aSlotWithoutAFenceGetsItsSuccessorButConvergesOnlyWithoutTheThread() {
    List<Task> old = new ArrayList<>(List.of(first(spec("update")), first(spec("kill"))));

    operations(false).get("update").accept(old.get(0));
    operations(false).get("kill").accept(old.get(1));

    old.forEach(task -> awaitTask(task, now -> now.status().isStopping()));
    for (String name : List.of("update", "kill")) {
      assertThat(
              swarm.await(
                  view ->
                      view.tasksOf(view.serviceNamed(name).id()).stream()
                          .anyMatch(task -> task.status().isReady()),
                  LONG))
          .as(name)
          .isTrue();
      assertThat(services.await(name, Duration.ofSeconds(1)))
          .isInstanceOf(Convergence.TimedOut.class)
          .asString()
          .contains("acquireUninterruptibly");
    }
    assertThat(overlapped).containsOnly("update", "kill");

    answer.release(old.size());
    List.of("update", "kill").forEach(name -> services.awaitConverged(name, LONG));
  }

  @Test
  void aFenceHoldsAgainstTheThreadsOfAHaltedNode() {
    Task old = first(fenced("halt", false));

    swarm.nodes().halt("w1");
    swarm.nodes().join(NodeOptions.worker("w1"));

    Reason waiting = new Reason.AwaitingPredecessor(old.id());
    Predicate<Task> held =
        task -> task.state() == TaskState.PREPARING && waiting.equals(task.status().reason());
    assertThat(swarm.await(view -> view.tasks().stream().anyMatch(held), LONG)).isTrue();
    answer.release();
    assertThat(services.await("halt", LONG).isConverged()).isTrue();
    assertThat(overlapped).isEmpty();
  }

  @Test
  void closeDoesNotWaitForTheThreadAndNamesIt() {
    first(fenced("stuck", false));
    Logger logger = (Logger) LoggerFactory.getLogger("io.swarm4j.agent.jvm");
    ListAppender<ILoggingEvent> logged = new ListAppender<>();
    logged.start();
    logger.addAppender(logged);
    try {
      swarm.close(Duration.ofHours(1));
    } finally {
      logger.detachAppender(logged);
    }

    assertThat(inside).containsOnly("stuck");
    assertThat(logged.list)
        .map(ILoggingEvent::getFormattedMessage)
        .anySatisfy(line ->
            assertThat(line).contains("left behind", "w1-stuck.1", "acquireUninterruptibly"));
  }
}
