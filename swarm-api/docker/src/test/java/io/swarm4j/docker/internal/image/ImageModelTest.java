package io.swarm4j.docker.internal.image;

import static io.swarm4j.docker.internal.image.ImageStoreStub.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.ImageUse;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.docker.PullPolicy;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.image.ImageStoreStub.Fate;
import io.swarm4j.model.ScopeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Mixes releases, failing pulls, the operator's builds, loads, tags and pulls, restarts, crashes
 * and disk pressure at random. After each step, it compares the node with a model that knows where
 * each image really came from. {@code -Dswarm4j.images.seeds=500} tries more seeds.
 */
@Tag("slow")
@Timeout(300)
class ImageModelTest {
  private static final int STEPS = 60;
  private static final List<ScopeId> TENANTS = List.of(new ScopeId(1, 1), new ScopeId(1, 2));

  @TempDir Path folder;
  private Random random;
  private ImageStoreStub stub;
  private EngineConnection engine;
  private ImageNode node;
  private PullPolicy policy;
  private int nextImage;
  private int capacity = Integer.MAX_VALUE;
  private Duration clockAhead = Duration.ZERO;
  private final List<String> steps = new ArrayList<>();

  /** The references of each tenant's releases, oldest first. */
  private final Map<ScopeId, List<String>> releases = new HashMap<>();

  /** The tenants that know the password of each private image, and have used it. */
  private final Map<String, Set<ScopeId>> entitled = new HashMap<>();

  /** The images that the operator has built, loaded, tagged or pulled. */
  private final Set<String> touched = new HashSet<>();

  /** The names under which the operator has built or loaded images. */
  private final Map<String, String> installed = new LinkedHashMap<>();

  /** The images for which a pull of the node has succeeded. */
  private final Set<String> fetched = new HashSet<>();

  /** The images that a pull without a result may have brought or stamped. */
  private final Set<String> unclear = new HashSet<>();

  /** The uses of each image that is on the engine, least recently used image first. */
  private final Map<String, Set<ImageUse>> used = new LinkedHashMap<>();

  static LongStream seeds() {
    return LongStream.range(0, Long.getLong("swarm4j.images.seeds", 8));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void theNodeKeepsTheRightImagesAndShowsThemToTheRightTenants(long seed) throws IOException {
    random = new Random(seed);
    policy = seed % 2 == 0 ? PullPolicy.ALWAYS : PullPolicy.MISSING;
    try (ImageStoreStub started = new ImageStoreStub();
        EngineConnection open = EngineConnection.open(started.address(), Duration.ofSeconds(60))) {
      stub = started;
      stub.stampsPulls = seed % 4 < 2;
      engine = open;
      restart();
      TENANTS.forEach(this::release);
      for (int i = 0; i < STEPS; i++) {
        step();
        checkPrivacy();
        checkOperatorsImages();
      }
    } catch (AssertionError | RuntimeException failure) {
      throw new AssertionError(
          "seed " + seed + " fails after\n" + String.join("\n", steps), failure);
    }
  }

  private void step() {
    switch (random.nextInt(10)) {
      case 0, 1, 2, 3 -> release(any(TENANTS));
      case 4, 5 -> {
        String reference = any(releases.get(any(TENANTS)));
        start(any(TENANTS), reference, any(List.of("", "wrong", "wrong", PASSWORD)));
      }
      case 6 -> operate(any(releases.get(any(TENANTS))), true);
      case 7 -> restart();
      default -> fillDisk();
    }
  }

  private void release(ScopeId tenant) {
    String id = ImageStoreStub.id(++nextImage);
    String repository = "registry.test/" + any(List.of("private", "private", "open"));
    String reference = repository + any(List.of(":" + nextImage, "@" + id, ":latest"));
    stub.registry.put(reference, id);
    if (reference.contains("private")) {
      entitled.put(id, new HashSet<>());
    }
    List<String> own = releases.computeIfAbsent(tenant, first -> new ArrayList<>());
    own.remove(reference);
    own.add(reference);
    start(tenant, reference, reference.contains("private") ? PASSWORD : "");
  }

  /** Starts a task, whose pull meets a random fate. */
  private void start(ScopeId tenant, String reference, String password) {
    String mishap =
        any(List.of("", "", "", "", "", "down", "cut", "cut late", "ends later", "crash"));
    steps.add(tenant + " runs " + reference + " with '" + password + "' " + mishap);
    String wanted = stub.registry.get(reference);
    boolean granted = password.equals(PASSWORD) || !reference.contains("private");
    if (granted && entitled.containsKey(wanted)) {
      entitled.get(wanted).add(tenant);
    }
    Pull pull = new Pull(reference, mishap);
    String id = null;
    try {
      id = node.run(tenant, reference, password.isEmpty() ? null : password);
    } catch (TaskFailure failed) {
      assertThat(granted && mishap.isEmpty()).as(failed.getMessage()).isFalse();
    }
    pull.end(granted);
    if (id != null) {
      assertThat(mayRun(tenant, id)).as("%s runs %s", tenant, id).isTrue();
      ImageUse use = new ImageUse(tenant, reference);
      used.values().forEach(uses -> uses.remove(use));
      Set<ImageUse> uses = used.containsKey(id) ? used.remove(id) : new HashSet<>();
      uses.add(use);
      used.put(id, uses);
    }
  }

  /** Makes the engine treat the next pull in a certain way, and tells the model what happened. */
  private final class Pull {
    private final String reference;
    private final String mishap;
    private final Path record = folder.resolve("record");
    private volatile boolean requested;
    private volatile byte[] recordAtDownload;

    Pull(String reference, String mishap) {
      this.reference = reference;
      this.mishap = mishap;
      stub.fate =
          switch (mishap) {
            case "down" -> Fate.REFUSED;
            case "cut", "ends later" -> Fate.CUT_EARLY;
            case "cut late", "crash" -> Fate.CUT_LATE;
            default -> Fate.SUCCEEDS;
          };
      boolean disturbed = random.nextInt(4) == 0;
      stub.beforeDownload =
          () -> {
            requested = true;
            if (disturbed) {
              operate(reference, false);
            }
          };
      stub.afterDownload =
          () -> {
            try {
              recordAtDownload = Files.readAllBytes(record);
            } catch (IOException failure) {
              throw new UncheckedIOException(failure);
            }
          };
    }

    void end(boolean granted) {
      boolean stored = recordAtDownload != null;
      boolean succeeded = stored && stub.fate != Fate.CUT_LATE;
      if (requested && granted && mishap.equals("ends later")) {
        stub.pull(reference);
        stored = true;
      }
      if (succeeded) {
        fetched.add(stub.names.get(reference));
      } else if (stored) {
        markUnclear(reference);
      }
      stub.fate = Fate.SUCCEEDS;
      stub.beforeDownload = () -> {};
      if (stored && mishap.equals("crash")) {
        try {
          Files.write(record, recordAtDownload);
        } catch (IOException failure) {
          throw new UncheckedIOException(failure);
        }
        if (!reference.contains("@") && random.nextBoolean()) {
          install(reference, true);
        }
        restart();
      }
    }
  }

  /** Notes that the node need not remove the images that have or had a name. */
  private void markUnclear(String reference) {
    unclear.add(stub.names.get(reference));
    if (reference.endsWith(":latest")) {
      unclear.addAll(stub.images.stream().filter(id -> !hasLastingName(id)).toList());
    }
  }

  private boolean hasLastingName(String id) {
    return stub.names.entrySet().stream()
        .anyMatch(name -> name.getValue().equals(id) && !name.getKey().endsWith(":latest"));
  }

  /** Lets the operator do something, often with the given reference of a tenant. */
  private void operate(String reference, boolean mayPull) {
    String own = "mine/app:" + ++nextImage;
    String name = reference.contains("@") || random.nextBoolean() ? own : reference;
    int action = random.nextInt(mayPull ? 4 : 3);
    if (action < 2 || stub.images.isEmpty()) {
      install(name, action == 0);
    } else if (action == 2) {
      String id = any(List.copyOf(stub.images));
      steps.add("the operator tags " + id + " as " + own);
      stub.tag(own, id);
      touched.add(id);
    } else {
      steps.add("the operator pulls " + reference);
      String id = stub.registry.get(reference);
      if (!stub.images.contains(id)) {
        entitled.remove(id); // Every task may run an image that the operator has pulled.
      }
      markUnclear(reference.endsWith(":latest") ? reference : "");
      stub.pull(reference);
      touched.add(id);
    }
  }

  private void install(String name, boolean loads) {
    String id = ImageStoreStub.id(++nextImage);
    steps.add("the operator " + (loads ? "loads " : "builds ") + id + " as " + name);
    unclear.add(stub.names.get(name));
    if (loads) {
      stub.load(name, id);
    } else {
      stub.tag(name, id);
    }
    touched.add(id);
    installed.put(name, id);
  }

  private void restart() {
    steps.add("restart");
    node =
        new ImageNode(
            engine,
            folder.resolve("record"),
            policy,
            () -> stub.images.size() > capacity ? 99 : 50,
            stub.containers::remove);
  }

  private void fillDisk() {
    capacity = Math.max(0, stub.images.size() - random.nextInt(4));
    steps.add("the disk has room for " + capacity + " of " + stub.images.size() + " images");
    Set<ImageUse> unneeded = new HashSet<>();
    Set<ImageUse> superseded = new HashSet<>();
    for (ImageUse use : node.pulled.uses()) {
      if (!isRecent(use)) {
        (isInSpec(use) ? superseded : unneeded).add(use);
      }
    }
    int before = stub.images.size();
    stub.deleted.clear();
    for (int round = 0; round < 2; round++) {
      // Only the second round is late enough to remove an image that has just become unneeded.
      clockAhead = clockAhead.plusMinutes(11);
      node.collect(
          new PulledImages.Report(unneeded, Set.of(), superseded), Instant.now().plus(clockAhead));
    }
    checkRemovals(before);
    stub.deleted.forEach(used::remove);
    stub.deleted.forEach(fetched::remove);
  }

  private boolean isInSpec(ImageUse use) {
    return releases.get(use.scope()).contains(use.image());
  }

  private boolean isRecent(ImageUse use) {
    List<String> own = releases.get(use.scope());
    return own.subList(Math.max(0, own.size() - 2), own.size()).contains(use.image());
  }

  private void checkRemovals(int before) {
    assertThat(fetched).as("the node deletes only its own pulls").containsAll(stub.deleted);
    assertThat(stub.images.size())
        .as("the node deletes no more than it must")
        .isGreaterThanOrEqualTo(Math.min(before, capacity));
    List<String> olderReleases = new ArrayList<>();
    used.forEach((id, uses) -> {
      if (uses.stream().anyMatch(this::isRecent)) {
        assertThat(stub.images).as("a current or previous release").contains(id);
      } else if (fetched.contains(id) && !touched.contains(id) && !unclear.contains(id)) {
        assertThat(stub.images.size() > capacity && stub.images.contains(id))
            .as("%s stays on a full disk", id)
            .isFalse();
        if (uses.stream().anyMatch(this::isInSpec)) {
          olderReleases.add(id);
        }
      }
    });
    List<String> gone = stub.deleted.stream().filter(olderReleases::contains).toList();
    assertThat(gone).as("the oldest go first").isEqualTo(olderReleases.subList(0, gone.size()));
    assertThat(node.trouble().isEmpty()).isEqualTo(stub.images.size() <= capacity);
  }

  private boolean mayRun(ScopeId tenant, String id) {
    return !entitled.containsKey(id) || entitled.get(id).contains(tenant);
  }

  private void checkPrivacy() {
    for (String id : stub.images) {
      ImageStore.Image image = new ImageStore.Image(id, stub.namesOf(id), Instant.MIN);
      List<String> references = new ArrayList<>(List.of(id));
      image.names().stream().filter(name -> !name.startsWith("mine/")).forEach(references::add);
      for (ScopeId tenant : TENANTS) {
        for (String reference : mayRun(tenant, id) ? List.<String>of() : references) {
          assertThat(node.pulled.permits(tenant, reference, image))
              .as("%s may run %s as %s", tenant, id, reference)
              .isFalse();
        }
      }
    }
  }

  private void checkOperatorsImages() {
    assertThat(stub.images).as("the operator's images stay").containsAll(touched);
    installed.entrySet().removeIf(name -> !name.getValue().equals(stub.names.get(name.getKey())));
    if (!installed.isEmpty()) {
      String name = any(List.copyOf(installed.keySet()));
      ScopeId tenant = any(TENANTS);
      stub.fate = Fate.REFUSED;
      assertThat(node.run(tenant, name, null)).isEqualTo(installed.get(name));
      stub.fate = Fate.SUCCEEDS;
      used.values().forEach(uses -> uses.remove(new ImageUse(tenant, name)));
    }
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
