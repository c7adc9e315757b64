package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that user code never runs on one of the swarm's loops, and cannot block other users. */
@Timeout(60)
class UserCodeTest {
  private static final Duration LONG = Duration.ofSeconds(30);
  private static final ConfigSpec APP = ConfigSpec.of("app", "x");

  private final CountDownLatch entered = new CountDownLatch(1);
  private final Semaphore release = new Semaphore(0);
  private Swarm swarm;

  enum Place {
    SERVICE_UPDATE,
    NODE_UPDATE,
    EVENT_LISTENER,
    CHANGE_LISTENER,
    CHANGE_FILTER,
    BATCH_LISTENER,
    CONDITION,
    AFTER_KILL,
    AFTER_SIGNAL,
    AFTER_DOCTOR,
    AFTER_NODE_REMOVAL,
    IMAGE_RESOLVER
  }

  @AfterEach
  void close() {
    release.release(1_000_000);
    swarm.close();
  }

  private void start(Swarm.Builder builder) {
    swarm = builder.workers(1).image("web", task -> task.awaitStop()).start();
    swarm.services().create(ServiceSpec.of("web", "web").withEnv("LOG", ""));
  }

  private <T> T block(T value) {
    entered.countDown();
    release.acquireUninterruptibly();
    return value;
  }

  private ChangeFeed.Listener listener(Runnable action) {
    return new ChangeFeed.Listener() {
      @Override
      public void changed(Commit commit, List<Change> changes) {
        action.run();
      }

      @Override
      public void lost(long revision) {}
    };
  }

  private void blockIn(Place place) {
    long now = swarm.view().revision();
    String task = swarm.services().tasks("web").get(0).id().toString();
    Object _ =
        switch (place) {
          case SERVICE_UPDATE -> swarm.services().updateAsync("web", this::block);
          case NODE_UPDATE -> swarm.nodes().updateAsync("w1", this::block);
          case EVENT_LISTENER -> swarm.watch(this::block);
          case CHANGE_LISTENER -> swarm.watch(now, change -> true, listener(() -> block(1)));
          case CHANGE_FILTER -> swarm.watch(now, change -> block(true), listener(() -> {}));
          case BATCH_LISTENER -> swarm.watchInBatches(now, Duration.ZERO, listener(() -> block(1)));
          case CONDITION -> swarm.awaitAsync(view -> view.revision() > now && block(true), LONG);
          case AFTER_KILL -> swarm.tasks().kill(task).thenApply(this::block);
          case AFTER_SIGNAL -> swarm.tasks().signal(task, "HUP").thenApply(this::block);
          case AFTER_DOCTOR -> swarm.doctor().checkAsync().thenApply(this::block);
          case AFTER_NODE_REMOVAL -> swarm.nodes().removeAsync("w1", true).thenApply(this::block);
          case IMAGE_RESOLVER -> swarm.services().createAsync(ServiceSpec.of("slow", "slow"));
        };
    swarm.configs().create(APP);
  }

  @ParameterizedTest
  @EnumSource
  void codeThatBlocksHoldsUpNoOtherUser(Place place) throws Exception {
    start(
        Swarm.builder()
            .imageResolver((image, login) ->
                CompletableFuture.completedFuture(
                    image.equals("slow") ? block(Optional.empty()) : Optional.empty())));
    assertThat(swarm.services().await("web", LONG, Duration.ZERO).isConverged()).isTrue();
    new Thread(() -> blockIn(place)).start();
    entered.await();

    CountDownLatch heard = new CountDownLatch(1);
    CountDownLatch heardInBatch = new CountDownLatch(1);
    swarm.watch(event -> heard.countDown());
    swarm.watchInBatches(swarm.view().revision(), Duration.ZERO, listener(heardInBatch::countDown));
    swarm.services().update("web", spec -> spec.withEnv("RELEASE", "2"));
    swarm.services().create(ServiceSpec.of("other", "web").withPort(0, 80).withReplicas(0));
    swarm.services().create(ServiceSpec.of("third", "web"));

    assertThat(swarm.services().await("third", LONG, Duration.ZERO).isConverged()).isTrue();
    assertThat(swarm.doctor().check()).isNotNull();
    heard.await();
    heardInBatch.await();
  }

  @ParameterizedTest(name = "simulated: {0}")
  @ValueSource(booleans = {false, true})
  void aBlockingCallInAnUpdateFunctionIsRefusedAndHasNoEffect(boolean simulated) {
    if (simulated) {
      swarm = SimSwarm.workers(1).swarm;
      swarm.services().create(ServiceSpec.of("web", "web"));
    } else {
      start(Swarm.builder());
    }
    List<Runnable> calls =
        List.of(
            () -> swarm.configs().create(APP),
            () -> swarm.configs().createAsync(APP).toCompletableFuture().join(),
            () -> swarm.services().scale("web", 5),
            () -> assertThat(swarm.services().await("web", LONG)).isNotNull(),
            () -> assertThat(swarm.await(view -> false, LONG)).isFalse(),
            () -> swarm.nodes().halt("w1"));

    for (Runnable call : calls) {
      assertThatThrownBy(() -> swarm.services().update("web", calling(call)))
          .isInstanceOf(ConflictException.class)
          .hasMessageContaining("within an update function");
      assertThatThrownBy(() -> swarm.nodes().update("w1", calling(call)))
          .hasMessageContaining("within an update function");
    }

    swarm.services().update("web", calling(() -> swarm.services().get("web")));
    assertThat(swarm.configs().list()).isEmpty();
    assertThat(swarm.services().get("web").specVersion()).isEqualTo(1);
  }

  private static <S> UnaryOperator<S> calling(Runnable call) {
    return spec -> {
      call.run();
      return spec;
    };
  }

  @Test
  void anAsynchronousCallInAnUpdateFunctionFollowsTheUpdate() {
    start(Swarm.builder());

    swarm.services().update("web", calling(() -> swarm.configs().createAsync(APP)));

    assertThat(swarm.await(view -> view.configNamed("app") != null, LONG)).isTrue();
  }

  @Test
  void updatesOfOneThreadKeepTheirOrderAndNoneIsLost() {
    start(Swarm.builder());
    List<CompletionStage<?>> all = new ArrayList<>();
    all.add(
        swarm
            .services()
            .createAsync(ServiceSpec.of("new", "web").withReplicas(0).withEnv("LOG", "")));

    for (int i = 0; i < 20; i++) {
      all.add(swarm.services().updateAsync("new", appending(i + ",")));
    }
    all.forEach(stage -> stage.toCompletableFuture().join());

    assertThat(log("new"))
        .isEqualTo(IntStream.range(0, 20).mapToObj(i -> i + ",").collect(Collectors.joining()));
    assertThatThrownBy(() -> swarm.services().update("none", spec -> spec))
        .isInstanceOf(NotFoundException.class);
  }

  @Test
  void aFunctionIsCalledAgainIfAnotherUpdateCameFirst() throws Exception {
    start(Swarm.builder());
    Thread slow =
        new Thread(
            () -> swarm.services().update("web", spec -> appending("slow").apply(block(spec))));
    slow.start();
    entered.await();

    swarm.services().update("web", appending("quick,"));
    release.release(2);
    slow.join();

    assertThat(log("web")).isEqualTo("quick,slow");
  }

  private static UnaryOperator<ServiceSpec> appending(String text) {
    return spec -> spec.withEnv("LOG", spec.task().container().env().get("LOG") + text);
  }

  private String log(String service) {
    return swarm.services().get(service).spec().task().container().env().get("LOG");
  }
}
