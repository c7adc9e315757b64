package io.swarm4j.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.agent.ImageUse;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.model.Payload;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.time.RealTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Who may run an image that a node has pulled, and when the node removes it. */
@Timeout(120)
class PulledImagesTest {
  private static final ScopeId ACME = new ScopeId(1, 1);
  private static final ScopeId BOLT = new ScopeId(1, 2);
  private static final String PRIVATE = "registry.test/private:1";
  private static final String DIGEST = "registry.test/private@" + ImageStoreStub.id(9);
  private static final String PUBLIC = "registry.test/open:1";
  private static final String FIRST = ImageStoreStub.id(1);
  private static final String SECOND = ImageStoreStub.id(2);
  private static final Duration DAY = Duration.ofDays(1);

  @TempDir Path folder;
  private ImageStoreStub stub;
  private EngineConnection engine;
  private PulledImages pulled;
  private EngineImages images;
  private double diskPercent;
  private Instant now = Instant.EPOCH;

  @BeforeEach
  void start() throws IOException {
    stub = new ImageStoreStub();
    stub.registry.putAll(Map.of(PRIVATE, FIRST, DIGEST, FIRST, PUBLIC, SECOND));
    engine = EngineConnection.open(stub.address(), Duration.ofSeconds(60));
    restart(PullPolicy.ALWAYS);
  }

  @AfterEach
  void stop() {
    engine.close();
    stub.close();
  }

  @ParameterizedTest
  @EnumSource(PullPolicy.class)
  void anotherScopeNeedsItsOwnLoginUnderEveryNameOfTheImageAlsoAfterARestart(PullPolicy policy) {
    run(ACME, PRIVATE, ImageStoreStub.PASSWORD);
    run(ACME, DIGEST, ImageStoreStub.PASSWORD);
    restart(policy);

    for (String name : List.of(PRIVATE, DIGEST, FIRST)) {
      assertThatThrownBy(() -> run(BOLT, name, null)).as(name).isInstanceOf(TaskFailure.class);
      assertThatThrownBy(() -> run(BOLT, name, "wrong")).as(name).isInstanceOf(TaskFailure.class);
      assertThat(run(ACME, name, "expired")).as("the owner's copy").isEqualTo(FIRST);
      assertThat(run(null, name, ImageStoreStub.PASSWORD)).as("the default scope").isEqualTo(FIRST);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aScopeWithAValidLoginSharesTheCopy(boolean byDigest) {
    restart(PullPolicy.MISSING);
    run(ACME, byDigest ? DIGEST : PRIVATE, ImageStoreStub.PASSWORD);

    assertThat(run(BOLT, byDigest ? DIGEST : PRIVATE, ImageStoreStub.PASSWORD)).isEqualTo(FIRST);
  }

  @Test
  void publicImagesAndThoseOfTheOperatorAreOpenToAllWhileTheRegistryIsDown() {
    run(ACME, PUBLIC, null);
    run(ACME, PRIVATE, ImageStoreStub.PASSWORD);
    stub.load("registry.test/loaded:1", ImageStoreStub.id(3));
    stub.load("registry.test/tagged:1", FIRST);
    stub.registry.clear();

    assertThat(
            Stream.of(PUBLIC, "registry.test/loaded:1", "registry.test/tagged:1")
                .map(name -> run(BOLT, name, null)))
        .containsExactly(SECOND, ImageStoreStub.id(3), FIRST);
  }

  @Test
  void anImageIsPrivateBeforeItsPullIsRecordedAndAfterACrashInThatMoment() {
    List<Boolean> permitted = new CopyOnWriteArrayList<>();
    CompletableFuture<PulledImages> onDisk = new CompletableFuture<>();
    stub.afterDownload =
        () -> {
          permitted.add(pulled.permits(BOLT, PRIVATE, FIRST, List.of(PRIVATE)));
          onDisk.complete(new PulledImages(folder.resolve("record")));
        };
    run(ACME, PRIVATE, ImageStoreStub.PASSWORD);
    pulled = onDisk.join();
    images =
        new EngineImages(
            engine,
            new RealTime(),
            PullPolicy.MISSING,
            image -> Optional.empty(),
            pulled,
            () -> "w1");

    assertThat(permitted).containsExactly(false);
    assertThatThrownBy(() -> run(BOLT, PRIVATE, null)).isInstanceOf(TaskFailure.class);
  }

  @Test
  void aDamagedRecordIsRefusedWithItsPath() throws IOException {
    Files.writeString(folder.resolve("record"), "{");

    assertThatThrownBy(() -> restart(PullPolicy.ALWAYS)).hasMessageContaining(folder.toString());
  }

  @Test
  void anUnneededImageGoesAtItsMaximumAgeWhichCountsFromItsLastNeed() {
    run(ACME, PUBLIC, null);
    collectAfter(Duration.ZERO, use -> true);
    collectAfter(DAY, use -> false);
    collectAfter(DAY, use -> true);
    restart(PullPolicy.ALWAYS);
    collectAfter(DAY.minusSeconds(1), use -> true);
    assertThat(stub.images).containsExactly(SECOND);

    collectAfter(Duration.ofSeconds(1), use -> true);

    assertThat(stub.images).isEmpty();
    assertThat(pulled.uses()).isEmpty();
  }

  @Test
  void aFullDiskTakesUnneededImagesEarlyButNoNeededOne() {
    run(ACME, PUBLIC, null);
    run(ACME, PRIVATE, ImageStoreStub.PASSWORD);
    diskPercent = 99;
    Predicate<ImageUse> unneeded = use -> !use.image().equals(PRIVATE);
    collectAfter(Duration.ZERO, unneeded);
    assertThat(stub.images).hasSize(2);

    collectAfter(Duration.ofMinutes(2), unneeded);

    assertThat(stub.images).containsExactly(FIRST);
  }

  @Test
  void theFormerImageOfAMovedTagGoesAlthoughTheTagIsNeeded() {
    run(ACME, PUBLIC, null);
    stub.registry.put(PUBLIC, FIRST);
    run(ACME, PUBLIC, null);

    collectAfter(Duration.ZERO, use -> !use.image().equals(PUBLIC));
    collectAfter(DAY, use -> !use.image().equals(PUBLIC));

    assertThat(stub.images).containsExactly(FIRST);
  }

  @Test
  void theImagesOfARemovedScopeGoAtOnceUnlessAnotherScopeUsesThem() {
    run(ACME, PRIVATE, ImageStoreStub.PASSWORD);
    run(ACME, PUBLIC, null);
    run(BOLT, PUBLIC, null);

    collector().collect(Set.of(), uses(use -> ACME.equals(use.scope())), now);

    assertThat(stub.images).containsExactly(SECOND);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "loaded",
        "loaded under another name",
        "loaded without a name",
        "tagged later",
        "container"
      })
  void anImageThatTheOperatorHasOrUsesIsNeverRemoved(String how) {
    switch (how) {
      case "loaded" -> stub.load(PUBLIC, SECOND);
      case "loaded under another name" -> stub.load("mine:1", SECOND);
      case "loaded without a name" -> stub.images.add(SECOND);
      default -> {}
    }
    run(ACME, PUBLIC, null);
    switch (how) {
      case "tagged later" -> stub.load("mine:1", SECOND);
      case "container" -> stub.imagesOfContainers.add(SECOND);
      default -> {}
    }
    diskPercent = 99;

    collector().collect(Set.of(), uses(use -> true), now);
    collectAfter(DAY.multipliedBy(2), use -> true);

    assertThat(stub.names).containsEntry(PUBLIC, SECOND);
  }

  private void restart(PullPolicy policy) {
    pulled = new PulledImages(folder.resolve("record"));
    images =
        new EngineImages(
            engine, new RealTime(), policy, image -> Optional.empty(), pulled, () -> "w1");
  }

  private ImageCollector collector() {
    return new ImageCollector(
        engine, pulled, new ImageCollector.Limits(DAY, 85), () -> diskPercent);
  }

  private Set<ImageUse> uses(Predicate<ImageUse> which) {
    return pulled.uses().stream().filter(which).collect(Collectors.toSet());
  }

  private void collectAfter(Duration time, Predicate<ImageUse> unneeded) {
    now = now.plus(time);
    collector().collect(uses(unneeded), Set.of(), now);
  }

  /** Prepares the image of a task, and returns its id. */
  private String run(ScopeId scope, String image, String password) {
    Payload login = password == null ? null : Payload.of("{\"password\": \"" + password + "\"}");
    ServiceSpec spec = ServiceSpec.of("web", image).withRegistryLogin(login);
    TaskContext task =
        new TaskContext(
            null, spec, "web.1", Map.of(), "web", List.of(), null, "", scope, scope != null);
    try {
      return images.ensure(task, progress -> {}, cancel -> {}).getId();
    } catch (InterruptedException stop) {
      throw new IllegalStateException(stop);
    }
  }
}
