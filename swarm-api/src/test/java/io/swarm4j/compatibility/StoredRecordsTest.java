package io.swarm4j.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.Payload;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.store.internal.RecordKind;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks each {@link RecordKind} of the main code against the bytes in {@code stored-records.txt}
 * and against its row in {@code formats.md}.
 */
class StoredRecordsTest {
  private static final Path ROOT = Path.of("..");
  private static final Pattern ROW =
      Pattern.compile("(?m)^\\| `(swarm4j\\.[a-z.-]+)[^|]*\\|.*\\| `(\\w+)`[^|]*\\|$");

  /** The class that declares each kind. */
  private static final Map<RecordKind<?>, Class<?>> OWNERS = new LinkedHashMap<>();

  private static List<StoredRecord> samples;

  @BeforeAll
  static void findKindsAndWriteSamples() throws IOException, ReflectiveOperationException {
    samples = SampleRecords.write();
    for (Path source : mainSources()) {
      long declared =
          Pattern.compile("(?m)^[^*\\n]*RecordKind\\s*\\.of\\(")
              .matcher(Files.readString(source))
              .results()
              .count();
      if (declared > 0) {
        String name =
            source
                .toString()
                .replace(File.separatorChar, '.')
                .replaceAll(".*src\\.main\\.java\\.|\\.java$", "");
        Class<?> owner = Class.forName(name);
        List<Field> constants =
            Stream.of(owner.getDeclaredFields())
                .filter(field ->
                    field.getType() == RecordKind.class && Modifier.isStatic(field.getModifiers()))
                .toList();
        assertThat(constants).as("a constant for each kind of " + name).hasSize((int) declared);
        for (Field constant : constants) {
          constant.setAccessible(true);
          OWNERS.put((RecordKind<?>) constant.get(null), owner);
        }
      }
    }
  }

  private static List<Path> mainSources() throws IOException {
    List<Path> sources = new ArrayList<>();
    Matcher module =
        Pattern.compile("<module>(swarm-.+)</module>")
            .matcher(Files.readString(ROOT.resolve("pom.xml")));
    while (module.find()) {
      Path folder = ROOT.resolve(module.group(1)).resolve("src/main/java");
      if (Files.isDirectory(folder)) {
        try (Stream<Path> files = Files.walk(folder)) {
          files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
        }
      }
    }
    return sources;
  }

  @Test
  void eachOwnerWritesThePinnedBytes() throws IOException {
    assertThat(samples.stream().map(StoredRecordsTest::line))
        .containsExactlyInAnyOrderElementsOf(pinnedLines());
  }

  @Test
  void eachKindHasASample() {
    assertThat(
            OWNERS.keySet().stream()
                .filter(kind -> samples.stream().noneMatch(kind::includes))
                .map(RecordKind::name))
        .as("add these kinds to SampleRecords, and their bytes to stored-records.txt")
        .isEmpty();
  }

  @Test
  void eachSampleHasOneKindThatReadsItWithoutLoss() {
    for (StoredRecord sample : samples) {
      assertThat(OWNERS.keySet().stream().filter(kind -> kind.includes(sample)))
          .as(sample.kind())
          .singleElement()
          .satisfies(kind -> assertThat(rewritten(kind, sample)).isEqualTo(sample.value()));
    }
  }

  private static <T> Payload rewritten(RecordKind<T> kind, StoredRecord record) {
    return kind.record(record.name(), kind.read(record)).value();
  }

  @Test
  void thePageOnFormatsListsEachKindWithItsOwner() throws IOException {
    String page = Files.readString(ROOT.resolve("docs/contributors/formats.md"));
    List<String> declared = new ArrayList<>();
    OWNERS.forEach((kind, owner) -> declared.add(kind.name() + " " + owner.getSimpleName()));

    assertThat(ROW.matcher(page).results().map(row -> row.group(1) + " " + row.group(2)))
        .containsExactlyInAnyOrderElementsOf(declared);
  }

  @ParameterizedTest
  @CsvSource({
    "attempts, IllegalStateException",
    "call., IllegalStateException",
    "horizon, IllegalStateException",
    "task-grant, IllegalStateException",
    "lan-claim, InvalidSpecException",
    "storage-claim, InvalidSpecException",
    "unrecorded-volumes, InvalidSpecException",
    "last-slots, CorruptDataException",
    "lost-revisions, CorruptDataException",
    "server-claim, CorruptDataException",
    "queue., CorruptDataException",
    "volume-copy, CorruptDataException",
    "volume-probe, CorruptDataException",
    "volume-transfer, CorruptDataException"
  })
  void theErrorForADamagedValueNamesTheKindAndTheKey(String name, String exception) {
    RecordKind<?> kind =
        OWNERS.keySet().stream()
            .filter(each -> each.name().equals(StoredRecord.RESERVED + name))
            .findFirst()
            .orElseThrow();
    StoredRecord sample = samples.stream().filter(kind::includes).findFirst().orElseThrow();
    StoredRecord damaged =
        StoredRecord.of(sample.scope(), sample.kind(), sample.name(), Payload.of("1:x"));

    assertThatThrownBy(() -> kind.read(damaged))
        .hasMessageContainingAll(sample.kind(), "'" + sample.name() + "'")
        .satisfies(failure -> assertThat(failure.getClass().getSimpleName()).isEqualTo(exception));
  }

  private static String line(StoredRecord record) {
    StringBuilder value = new StringBuilder();
    for (byte each : record.value().bytes()) {
      value.append(
          each >= ' ' && each <= '~' && each != '%'
              ? String.valueOf((char) each)
              : "%" + HexFormat.of().toHexDigits(each));
    }
    return record.kind() + " \"" + record.scope() + "\" " + record.name() + " \"" + value + "\"";
  }

  private static List<String> pinnedLines() throws IOException {
    try (InputStream file = StoredRecordsTest.class.getResourceAsStream("stored-records.txt")) {
      return new String(file.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> !line.isEmpty() && !line.startsWith("#"))
          .toList();
    }
  }
}
