package io.swarm4j.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Autoscaler;
import io.swarm4j.Records;
import io.swarm4j.Swarm;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.FeatureLevel;
import io.swarm4j.model.Hold;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.Mount;
import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.Resources;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ScopeQuota.Resource;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.time.AdjustableTime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Scopes, records, request ids, owners, volumes and a held release open as a release stored them.
 */
@ParameterizedClass
@MethodSource("io.swarm4j.compatibility.Released#sinceLevel3")
@Tag("slow")
@Timeout(240)
class ReleasedPlatformTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final Set<String> secretsRead = ConcurrentHashMap.newKeySet();
  private final AtomicInteger migrations = new AtomicInteger();
  @Parameter Released released;
  private Properties expected;

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aPlatformContinuesWithAllThatItHad(int managers, @TempDir Path directory)
      throws IOException {
    expected = Released.expected(released.unpack("platform-" + managers, directory));
    try (Swarm swarm = open(directory.resolve("swarm"), managers)) {
      assertScopesAreKept(swarm);
      assertRecordsAndRequestIdsAreKept(swarm.scopes().open("acme"));
      assertSlotsReturnToTheirVolumes(swarm);
      assertTheHeldReleaseContinues(swarm);
      assertOwnedObjectsGoWithTheirRecord(swarm);
      assertThat(swarm.view().cluster().featureLevel()).isEqualTo(FeatureLevel.OLDEST);
    }
  }

  /**
   * Opens the swarm with its clock set to an hour after the data was written, because request ids
   * expire after a day.
   */
  private Swarm open(Path directory, int managers) {
    Instant start = Instant.parse(expected.getProperty("written")).plus(Duration.ofHours(1));
    return Swarm.builder()
        .name("platform")
        .managers(managers)
        .workers(2)
        .dataDirectory(directory)
        .time(new AdjustableTime().setSkew(Duration.between(Instant.now(), start)))
        .network(false)
        .image("web:1", task -> task.awaitStop())
        .image("web:2", task -> task.awaitStop())
        .image("migrate", task -> migrations.incrementAndGet())
        .image(
            "reader",
            task -> {
              secretsRead.add(
                  task.env().get("TENANT") + " " + new String(task.secret("key"), UTF_8));
              task.awaitStop();
            })
        .start();
  }

  private void assertScopesAreKept(Swarm swarm) {
    Swarm acme = swarm.scopes().open("acme");
    Swarm globex = swarm.scopes().open("globex");
    assertThat(swarm.scopes().list()).map(Scope::name).containsOnly("acme", "globex", "wiki");
    assertIsExpected("acme.id", swarm.scopes().get("acme").id());
    assertIsExpected("acme.web.id", acme.services().get("web").id());
    assertThat(swarm.scopes().get("acme").quota())
        .isEqualTo(
            ScopeQuota.NONE
                .with(Resource.SERVICES, 2)
                .with(Resource.TASKS, 12)
                .with(Resource.RECORDS, 5)
                .with(Resource.VOLUMES, 1));
    assertThat(globex.services().get("web").spec().task().resources())
        .isEqualTo(
            new ResourceRequirements(
                new Resources(250_000_000, 64L << 20, List.of()), null, 50, 32L << 20, 10));
    assertThat(acme.services().awaitConverged("web", TIMEOUT).tasks()).isEqualTo(2);
    assertThat(globex.services().awaitConverged("web", TIMEOUT).tasks()).isEqualTo(1);
    assertThat(secretsRead).containsOnly("acme of acme", "globex of globex");
    assertThat(acme.history().ofService("web")).anyMatch(entry -> entry.actor().contains("ann"));
    assertThat(Autoscaler.policies(swarm).get("acme/web"))
        .isEqualTo(Autoscaler.Policy.cpu(0.5, 2, 10).withCalm(Duration.ofMinutes(7)));
  }

  private void assertRecordsAndRequestIdsAreKept(Swarm acme) {
    Records<String> notes = acme.records("note", Records.Codec.TEXT);
    long version = Long.parseLong(expected.getProperty("greeting.version"));
    assertThat(notes.list()).map(Records.Entry::name).containsOnly("counter", "greeting");
    assertThat(notes.find("greeting"))
        .contains(new Records.Entry<>("greeting", "grüß dich", version));
    assertThat(notes.put("greeting", version, "servus")).isGreaterThan(version);

    assertIsExpected(
        "count.revision", acme.transact("count-1", tx -> tx.put(notes, "counter", "1")));
    assertThatThrownBy(() -> acme.transact("count-1", tx -> tx.put(notes, "counter", "2")))
        .isInstanceOf(ConflictException.class);
  }

  private static void assertSlotsReturnToTheirVolumes(Swarm swarm) {
    Swarm acme = swarm.scopes().open("acme");
    ServiceSpec db = ServiceSpec.of("db", "web:1");
    List<Mount> mounts = List.of(Mount.volume("data", "/data"));
    swarm.services().scale("db", 1);
    acme.services()
        .create(db.withTask(db.task().withContainer(db.task().container().withMounts(mounts))));

    swarm.services().awaitConverged("db", TIMEOUT);
    acme.services().awaitConverged("db", TIMEOUT);
    assertThat(swarm.tasks().get("db.1").nodeId()).isEqualTo(swarm.nodes().get("w2").id());
    assertThat(acme.tasks().get("db.1").nodeId()).isEqualTo(swarm.nodes().get("w1").id());
    assertThatThrownBy(() -> acme.services().create(ServiceSpec.of("third", "web:1")))
        .as("a service beyond the quota")
        .isInstanceOf(InvalidSpecException.class);
  }

  private void assertTheHeldReleaseContinues(Swarm swarm) {
    assertThat(swarm.services().await("shop", TIMEOUT).isHeld()).isTrue();
    Service shop = swarm.services().get("shop");
    assertThat(shop.hold().stage()).isEqualTo(Hold.Stage.READY);
    assertThat(shop.hold().completedJobs()).containsExactly("migrate");
    assertIsExpected("shop.firstRuns", shop.hold().firstRuns());
    assertIsExpected("shop.canaries", shop.canarySlots());

    swarm.services().promote("shop");

    assertThat(swarm.services().awaitConverged("shop", TIMEOUT).tasks()).isEqualTo(3);
    assertThat(swarm.services().get("shop").spec().task().container().image()).isEqualTo("web:2");
    assertThat(swarm.jobs().runs("migrate"))
        .map(JobRun::state)
        .containsExactly(JobRun.State.COMPLETED, JobRun.State.COMPLETED);
    assertThat(migrations).as("repeated migrations").hasValue(0);
  }

  private void assertOwnedObjectsGoWithTheirRecord(Swarm swarm) {
    Records<String> apps = swarm.records("app", Records.Codec.TEXT);
    assertThat(apps.get("wiki")).isEqualTo("web:1 2");
    assertIsExpected(
        "sign-up.revision",
        swarm.transact("sign-up-1", "wiki for ann", tx -> tx.put(apps, "wiki", "again")));
    assertThat(apps.get("wiki")).isEqualTo("web:1 2");
    assertIsExpected("wiki.owner", swarm.services().get("wiki").meta().owner());

    apps.remove("wiki");

    assertThat(
            swarm.await(
                view ->
                    view.serviceNamed("wiki") == null
                        && view.secretNamed("wiki-key") == null
                        && view.networkNamed("wiki-net") == null
                        && view.scopeNamed("wiki") == null,
                TIMEOUT))
        .isTrue();
  }

  private void assertIsExpected(String name, Object found) {
    assertThat(found).as(name).hasToString(expected.getProperty(name));
  }
}
