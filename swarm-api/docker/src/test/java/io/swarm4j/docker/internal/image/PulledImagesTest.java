package io.swarm4j.docker.internal.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.agent.ImageUse;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.docker.PullPolicy;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.internal.BuiltImages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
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
  private static final String DIGEST = "registry.test/private@" + ImageStoreStub.id(1);
  private static final String PUBLIC = "registry.test/open:1";
  private static final String FIRST = ImageStoreStub.id(1);
  private static final String SECOND = ImageStoreStub.id(2);
  private static final Duration DAY = ImageNode.MAX_AGE;

  @TempDir Path folder;
  private ImageStoreStub stub;
  private EngineConnection engine;
  private ImageNode node;
  private double diskPercent;
  private Instant now = Instant.now();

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
  void publicAndLocallyLoadedImagesServeAllScopesWhileTheRegistryIsDown() {
    run(ACME, PUBLIC, null);
    run(ACME, PRIVATE, ImageStoreStub.PASSWORD);
    stub.load("registry.test/loaded:1", ImageStoreStub.id(3));
    stub.tag("registry.test/tagged:1", FIRST);
    stub.registry.clear();

    assertThat(
            Stream.of(PUBLIC, "registry.test/loaded:1", "registry.test/tagged:1")
                .map(name -> run(BOLT, name, null)))
        .containsExactly(SECOND, ImageStoreStub.id(3), FIRST);
  }

  @Test
  void anImageIsPrivateBeforeItsPullIsRecordedAndAfterACrashInThatMoment() {
    List<Boolean> permitted = new CopyOnWriteArrayList<>();
    CompletableFuture<ImageNode> afterCrash = new CompletableFuture<>();
    stub.afterDownload =
        () -> {
          ImageStore.Image image = new ImageStore.Image(FIRST, stub.namesOf(FIRST), Instant.MIN);
          permitted.add(node.pulled.permits(BOLT, PRIVATE, image));
          afterCrash.complete(newNode(PullPolicy.MISSING));
        };
    run(ACME, PRIVATE, ImageStoreStub.PASSWORD);
    node = afterCrash.join();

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
    assertThat(node.pulled.uses()).isEmpty();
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

    abandon(use -> ACME.equals(use.scope()));

    assertThat(stub.images).containsExactly(SECOND);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "loaded",
        "loaded under another name",
        "loaded without a name",
        "loaded during the pull",
        "loaded later",
        "tagged later",
        "pulled later",
        "pulled later into the classic store",
        "pulled while the node was down",
        "container"
      })
  void anImageThatTheOperatorHasOrUsesIsNeverRemoved(String how) {
    switch (how) {
      case "loaded" -> stub.load(PUBLIC, SECOND);
      case "loaded under another name" -> stub.load("mine:1", SECOND);
      case "loaded without a name" -> stub.images.add(SECOND);
      case "loaded during the pull" -> stub.beforeDownload = () -> stub.load(PUBLIC, SECOND);
      case "pulled later into the classic store" -> stub.stampsPulls = false;
      default -> {}
    }
    run(ACME, PUBLIC, null);
    switch (how) {
      case "loaded later" -> stub.load(PUBLIC, SECOND);
      case "tagged later" -> stub.tag("mine:1", SECOND);
      case "pulled later", "pulled later into the classic store" -> stub.pull(PUBLIC);
      case "pulled while the node was down" -> {
        stub.pull(PUBLIC);
        stub.events.clear();
        restart(PullPolicy.ALWAYS);
        run(ACME, PUBLIC, null);
      }
      case "container" -> stub.containers.put("plain", SECOND);
      default -> {}
    }
    diskPercent = 99;

    abandon(use -> true);
    collectAfter(DAY.multipliedBy(2), use -> true);

    assertThat(stub.names).containsEntry(PUBLIC, SECOND);
  }

  @Test
  void aHangingPullDoesNotStopTheRemovalOfOtherImages() {
    run(ACME, PUBLIC, null);
    stub.beforeDownload = () -> abandon(use -> true);

    run(BOLT, PRIVATE, ImageStoreStub.PASSWORD);

    assertThat(stub.deleted).containsExactly(SECOND);
  }

  @Test
  void anAnonymousPullThatIsCutOffDoesNotMakeAPrivateImagePublic() {
    run(ACME, PRIVATE, ImageStoreStub.PASSWORD);
    stub.fate = ImageStoreStub.Fate.CUT_EARLY;

    assertThatThrownBy(() -> run(BOLT, PRIVATE, null)).isInstanceOf(TaskFailure.class);
  }

  @Test
  void aCachedPullThatTheRegistryDoesNotConfirmQuotesTheRegistry() {
    run(ACME, DIGEST, ImageStoreStub.PASSWORD);

    assertThatThrownBy(() -> run(BOLT, DIGEST, null))
        .hasMessageContainingAll("registry registry.test", "unauthorized or unknown");
  }

  @Test
  void onlyAFullDiskTakesTheContainersOfEndedTasksWithAnOlderRelease() {
    run(ACME, PUBLIC, null);
    stub.containers.put("task1", SECOND);
    PulledImages.Report older = new PulledImages.Report(Set.of(), Set.of(), uses(use -> true));
    node.collect(older, now.plus(DAY.multipliedBy(2)));
    assertThat(stub.images).containsExactly(SECOND);

    diskPercent = 99;
    node.collect(older, now.plus(DAY.multipliedBy(2)));

    assertThat(stub.images).isEmpty();
    assertThat(stub.containers).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anEntryOfVersion050WithoutProofIsKeptAndStaysPrivateUntilTheOperatorTagsIt(boolean removable)
      throws IOException {
    stub.load(PRIVATE, FIRST);
    stub.pull(PUBLIC);
    stub.registry.clear();
    Path record = folder.resolve("record");
    Files.writeString(
        record,
        """
        {"images": [
          {"id": "%s", "public": false, "removable": %s, "unneededSince": "", "references": ["%s"],
           "permittedScopes": [], "uses": [{"scope": "", "image": "a"}]},
          {"id": "%s", "public": true, "removable": true, "unneededSince": "", "references": ["%s"],
           "permittedScopes": [], "uses": [{"scope": "", "image": "b"}]}],
         "pulls": []}
        """
            .formatted(FIRST, removable, PRIVATE, SECOND, PUBLIC));
    Files.setLastModifiedTime(record, FileTime.from(Instant.now()));
    restart(PullPolicy.ALWAYS);

    abandon(use -> true);
    assertThat(stub.images).containsExactly(FIRST);
    assertThatThrownBy(() -> run(BOLT, PRIVATE, null)).hasMessageContaining("docker tag");

    stub.tag(PRIVATE, FIRST);
    assertThat(run(BOLT, PRIVATE, null)).isEqualTo(FIRST);
  }

  private void restart(PullPolicy policy) {
    node = newNode(policy);
  }

  private ImageNode newNode(PullPolicy policy) {
    return new ImageNode(
        engine, folder.resolve("record"), policy, () -> diskPercent, stub.containers::remove);
  }

  private Set<ImageUse> uses(Predicate<ImageUse> which) {
    return node.pulled.uses().stream().filter(which).collect(Collectors.toSet());
  }

  private void abandon(Predicate<ImageUse> which) {
    node.collect(new PulledImages.Report(Set.of(), uses(which), Set.of()), now);
  }

  private void collectAfter(Duration time, Predicate<ImageUse> unneeded) {
    now = now.plus(time);
    node.collect(new PulledImages.Report(uses(unneeded), Set.of(), Set.of()), now);
  }

  private String run(ScopeId scope, String image, String password) {
    return node.run(scope, image, password);
  }

  @Test
  void aBuiltImageThatWasNeverPushedOrRunStaysWhileAnySpecNamesIt() {
    String name = BuiltImages.repository(ACME, "web") + ":1";
    PulledImages.Pull build = node.pulled.begin(name + "-building", ACME, true, null, now);
    node.pulled.built(build, FIRST, List.of(name));
    node.pulled.finishBuild(build, FIRST, now);
    Set<ImageUse> use = Set.of(new ImageUse(ACME, name));

    assertThat(node.pulled.judge(new PulledImages.Report(Set.of(), Set.of(), use), now)).isEmpty();
    assertThat(node.pulled.judge(new PulledImages.Report(use, Set.of(), Set.of()), now)).hasSize(1);
  }
}
