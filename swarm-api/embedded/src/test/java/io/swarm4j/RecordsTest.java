package io.swarm4j;

import static io.swarm4j.Records.Codec.TEXT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceSpec;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class RecordsTest {
  private final SimulatedSwarm sim = SimulatedSwarm.builder().start();
  private final Swarm swarm = sim.swarm();
  private final Records<String> apps = swarm.records("app", TEXT);

  @AfterEach
  void close() {
    sim.close();
  }

  @Test
  void recordsAreListedByKindAndName() {
    apps.put("wiki", "1");
    long version = apps.put("Shop", "2");
    swarm.records("user", TEXT).put("alice", "3");

    assertThat(apps.list()).extracting(Records.Entry::name).containsExactly("Shop", "wiki");
    assertThat(apps.find("Shop")).contains(new Records.Entry<>("Shop", "2", version));
    assertThat(apps.find("shop")).isEmpty();

    apps.remove("wiki");
    apps.remove("wiki");
    assertThatThrownBy(() -> apps.get("wiki"))
        .isInstanceOf(NotFoundException.class)
        .hasMessageContaining("wiki");
  }

  @Test
  void compareAndSetSucceedsOnceForEachVersion() {
    long first = apps.put("shop", 0, "same");
    long second = apps.put("shop", first, "same");

    assertThatThrownBy(() -> apps.put("shop", 0, "x")).hasMessage("app shop already exists");
    assertThatThrownBy(() -> apps.put("shop", first, "x"))
        .isInstanceOf(ConflictException.class)
        .hasMessageContaining("is at version " + second);
    assertThatThrownBy(() -> apps.remove("shop", first)).isInstanceOf(ConflictException.class);

    apps.remove("shop", second);
    assertThat(apps.list()).isEmpty();
  }

  @Test
  void watchReportsExistingRecordsAndThenEachChange() throws Exception {
    apps.put("shop", "1");
    List<String> seen = new ArrayList<>();
    AutoCloseable watch = apps.watch((name, value) -> seen.add(name + "=" + value.orElse("gone")));

    apps.put("wiki", "2");
    swarm.records("user", TEXT).put("wiki", "3");
    swarm.scopes().create("acme", ScopeQuota.NONE).records("app", TEXT).put("wiki", "4");
    apps.remove("shop");
    watch.close();
    apps.put("blog", "5");

    assertThat(seen).containsExactly("shop=1", "wiki=2", "shop=gone");
  }

  @Test
  void aWatchThatFellBehindGetsTheDifference() {
    apps.put("same", "1");
    apps.put("wiki", "1");
    List<String> seen = new ArrayList<>();
    Records<String> large = swarm.records("large", TEXT);
    String value = "x".repeat(65_536);
    apps.watch((name, now) -> {
      seen.add(name + "=" + now.orElse("gone"));
      if (name.equals("slow")) {
        apps.put("shop", "missed");
        apps.remove("wiki");
        IntStream.range(0, 1_100).forEach(i -> large.put("filler", value));
        apps.put("shop", "2");
      }
    });

    apps.put("slow", "1");
    sim.pass(Duration.ofSeconds(1));

    assertThat(seen).containsExactly("same=1", "wiki=1", "slow=1", "shop=2", "wiki=gone");
  }

  @Test
  void oversizedValuesAndInvalidNamesAreRefusedAndTheOldValueIsKept() {
    apps.put("shop", "x".repeat(65_536));

    assertThatThrownBy(() -> apps.put("shop", "y".repeat(65_537)))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContainingAll("65537 bytes", "app shop", "65536")
        .hasMessageNotContaining("yyy");
    for (String name : List.of("", "a\nb", "n".repeat(256), "\uD800")) {
      assertThatThrownBy(() -> apps.put(name, "1")).hasMessageContaining("1 to 255 characters");
    }
    for (String kind : List.of("", "a/b", "swarm4j.request")) {
      assertThatThrownBy(() -> swarm.records(kind, TEXT)).isInstanceOf(InvalidSpecException.class);
    }
    assertThat(apps.get("shop")).startsWith("x");
  }

  @Test
  void aFullScopeTakesRecordsAgainWhenOneIsRemoved() {
    String value = "x".repeat(65_536);
    for (int i = 0; i < 1_024; i++) {
      apps.put("app" + i, value);
    }

    assertThatThrownBy(() -> apps.put("more", "1")).hasMessageContaining("67108864 bytes");
    apps.put("app1", "y".repeat(65_536));
    swarm.scopes().create("acme", ScopeQuota.NONE).records("app", TEXT).put("more", "1");
    apps.remove("app0");
    apps.put("more", "1");
  }

  @Test
  void aQuotaCountsRecordsButNotRequestIds() {
    Swarm acme =
        swarm.scopes().create("acme", ScopeQuota.NONE.with(ScopeQuota.Resource.RECORDS, 2));
    Records<String> own = acme.records("app", TEXT);
    acme.transact("r1", tx -> tx.put(own, "a", "1"));

    assertThatThrownBy(
            () -> acme.transact("r2", tx -> List.of("b", "c").forEach(n -> tx.put(own, n, "1"))))
        .hasMessageContainingAll("3 records", "at most 2, the quota of scope acme");
    own.put("b", "1");
    own.put("b", "2");

    assertThat(own.list()).extracting(Records.Entry::value).containsExactly("1", "2");
  }

  @Test
  void aCodecThatThrowsIsReportedWithoutTheValue() {
    Records<Integer> numbers =
        swarm.records(
            "app",
            Records.Codec.of(
                number -> new byte[number],
                bytes -> Integer.valueOf(new String(bytes, StandardCharsets.UTF_8))));
    apps.put("shop", "hunter2");

    Throwable reading = catchThrowable(() -> numbers.get("shop"));
    Throwable writing =
        catchThrowable(() ->
            swarm.transact(
                "r1",
                tx -> {
                  tx.put(apps, "wiki", "1");
                  tx.put(numbers, "shop", -1);
                }));

    assertThat(reading).hasMessageContainingAll("app shop", "NumberFormatException", "decode");
    StringWriter trace = new StringWriter();
    reading.printStackTrace(new PrintWriter(trace));
    assertThat(trace.toString()).contains("Integer.valueOf").doesNotContain("hunter2");
    assertThat(writing).hasMessageContainingAll("app shop", "encode");
    assertThat(apps.list()).extracting(Records.Entry::value).containsExactly("hunter2");
    numbers.remove("shop");
    assertThat(apps.list()).isEmpty();
  }

  @Test
  void valuesShowNeitherInEventsNorInTheHistory() {
    List<String> events = new ArrayList<>();
    swarm.watch(event -> events.add(event.toString()));

    long revision = apps.put("shop", "hunter2");

    assertThat(events).isNotEmpty().noneMatch(event -> event.contains("hunter2"));
    assertThat(apps.list().toString()).doesNotContain("hunter2");
    assertThat(swarm.history().during(Instant.EPOCH, swarm.time().now()).toString())
        .doesNotContain("shop");
    assertThat(swarm.history().at(revision).records("app")).isEmpty();
  }

  @Test
  void eachScopeHasItsOwnRecordsAndRequestIds() {
    Swarm acme = swarm.scopes().create("acme", ScopeQuota.NONE);
    Records<String> own = acme.records("app", TEXT);
    swarm.transact("r1", tx -> tx.put(apps, "shop", "operator"));
    acme.transact("r1", tx -> tx.put(own, "shop", "tenant"));

    assertThat(own.list()).extracting(Records.Entry::value).containsExactly("tenant");
    assertThat(apps.list()).extracting(Records.Entry::value).containsExactly("operator");
    assertThat(acme.view().objects()).allMatch(o -> !o.toString().contains("Payload[8 bytes]"));
    assertThatThrownBy(() -> acme.transact("r2", tx -> tx.get(apps, "shop")))
        .isInstanceOf(PermissionDeniedException.class);
    assertThatThrownBy(() -> acme.transact("r3", tx -> tx.in("").apply(ServiceSpec.of("a", "a"))))
        .isInstanceOf(PermissionDeniedException.class);
    assertThatThrownBy(() -> acme.transact("r4", tx -> tx.applyScope("acme", ScopeQuota.NONE)))
        .isInstanceOf(PermissionDeniedException.class);
    assertThatThrownBy(() -> acme.control(apps, (name, tx) -> {}))
        .isInstanceOf(PermissionDeniedException.class);

    swarm.scopes().remove("acme");
    sim.pass(Duration.ofMinutes(1));
    assertThat(swarm.scopes().create("acme", ScopeQuota.NONE).records("app", TEXT).list())
        .isEmpty();
    assertThatThrownBy(() -> swarm.transact("r5", tx -> tx.put(own, "shop", "stale")))
        .isInstanceOf(NotFoundException.class);
  }

  @Test
  @Timeout(120)
  void recordsOwnersAndRequestIdsSurviveARestartEncrypted(@TempDir Path data) throws Exception {
    long revision;
    try (Swarm first = Swarm.builder().network(false).dataDirectory(data).start()) {
      revision = signUp(first);
    }
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        assertThat(Files.readString(file, StandardCharsets.ISO_8859_1)).doesNotContain("hunter2");
      }
    }

    try (Swarm second = Swarm.builder().network(false).dataDirectory(data).start()) {
      assertThat(signUp(second)).isEqualTo(revision);
      assertThat(second.records("app", TEXT).get("shop")).isEqualTo("hunter2");
      second.records("app", TEXT).remove("shop");
      assertThat(second.services().list()).isEmpty();
    }
  }

  private static long signUp(Swarm on) {
    Records<String> records = on.records("app", TEXT);
    return on.transact(
        "r1",
        tx -> {
          tx.put(records, "shop", tx.get(records, "shop").orElse("") + "hunter2");
          tx.apply(ServiceSpec.of("web", "web").withReplicas(0)).ownedBy(records, "shop");
        });
  }
}
