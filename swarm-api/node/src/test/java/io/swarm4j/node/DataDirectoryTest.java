package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Swarm;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.SwarmException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that a data directory with state is never mistaken for a new one, and that unrelated files
 * in it are tolerated.
 */
@Tag("slow")
@Timeout(120)
class DataDirectoryTest {
  private static final String[] OF_THE_APPLICATION = {
    "shop.properties",
    "snapshot-2026.json",
    "member",
    "logs/segment-1.log",
    "pages/member",
    "users/member/ann.json",
    "uploads/3f298cbe-3c1f-3164-4143-78ac70ce1b12/current/photo.jpg"
  };

  private final List<String> members = TestCluster.freeAddresses(1);
  @TempDir Path directory;

  enum Kind {
    ONE_MANAGER,
    THREE_MANAGERS,
    NODE,
    MEMBER
  }

  private void open(Kind kind, Consumer<Swarm> work) {
    if (kind == Kind.NODE) {
      try (SwarmNode node = SwarmNode.builder(directory).listen("127.0.0.1:0").start()) {
        if (!node.isMember()) {
          node.init();
        }
        work.accept(node.swarm());
      }
    } else if (kind == Kind.MEMBER) {
      try (SwarmNode member =
          SwarmNode.builder(directory)
              .listen(members.get(0))
              .members(members)
              .secret("the secret of this one member")
              .start()) {
        member.whenMember().toCompletableFuture().join();
        work.accept(member.swarm());
      }
    } else {
      int managers = kind == Kind.ONE_MANAGER ? 1 : 3;
      try (Swarm swarm = Swarm.builder().managers(managers).dataDirectory(directory).start()) {
        work.accept(swarm);
      }
    }
  }

  private void fill(Kind kind) {
    open(kind, swarm -> swarm.configs().create(ConfigSpec.of("kept", "x")));
  }

  private void add(String... files) throws IOException {
    for (String file : files) {
      Files.createDirectories(directory.resolve(file).getParent());
      Files.writeString(directory.resolve(file), "something");
    }
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(file -> !file.endsWith("lock")).sorted(Comparator.reverseOrder()).toList();
    }
  }

  private void assertRefused(Kind kind, String saying) throws IOException {
    List<Path> before = files();
    assertThatThrownBy(() -> open(kind, swarm -> {}))
        .isInstanceOf(SwarmException.class)
        .hasMessageContainingAll(directory.toString(), saying);
    assertThat(files()).isEqualTo(before);
  }

  private void assertFilesOfTheApplicationAreKept() {
    for (String file : OF_THE_APPLICATION) {
      assertThat(directory.resolve(file)).hasContent("something");
    }
  }

  @ParameterizedTest
  @EnumSource
  void aSwarmBeginsAndContinuesBesideFilesOfTheApplication(Kind kind) throws IOException {
    add(OF_THE_APPLICATION);
    fill(kind);

    open(kind, swarm -> assertThat(swarm.configs().list()).hasSize(1));
    assertFilesOfTheApplicationAreKept();
  }

  @Test
  void aBackupIsRestoredBesideFilesOfTheApplicationWhichOutlastLeaving(@TempDir Path other)
      throws IOException {
    Path backup = other.resolve("backup");
    String key;
    try (SwarmNode node = SwarmNode.builder(other).listen("127.0.0.1:0").start()) {
      node.init();
      node.swarm().configs().create(ConfigSpec.of("kept", "x"));
      key = node.backup(backup);
    }
    add(OF_THE_APPLICATION);

    try (SwarmNode node = SwarmNode.builder(directory).listen("127.0.0.1:0").restore(backup, key)) {
      assertThat(node.swarm().configs().list()).hasSize(1);
      node.leave(true);
    }
    assertFilesOfTheApplicationAreKept();
  }

  @ParameterizedTest
  @EnumSource
  void filesThatAreNamedLikeStateAndNotUnderstoodAreRefused(Kind kind) throws IOException {
    add("segment-2.log");
    assertRefused(kind, "segment-2.log");
  }

  @ParameterizedTest
  @EnumSource(names = {"ONE_MANAGER", "THREE_MANAGERS"})
  void stateIsFoundBesideOtherFilesWhateverTheLocale(Kind kind) throws IOException {
    Locale before = Locale.getDefault();
    Locale.setDefault(Locale.forLanguageTag("ar-EG"));
    try {
      add("lost+found/#12", ".DS_Store");
      Files.createDirectory(directory.resolve("mount-point"));
      fill(kind);
    } finally {
      Locale.setDefault(before);
    }
    add("notes.txt");

    open(kind, swarm -> assertThat(swarm.configs().list()).hasSize(1));
  }

  @ParameterizedTest
  @CsvSource({
    "ONE_MANAGER, NODE, segment-",
    "THREE_MANAGERS, NODE, m1",
    "NODE, ONE_MANAGER, node.properties",
    "NODE, THREE_MANAGERS, node.properties"
  })
  void theDirectoryOfAnotherKindIsRefused(Kind written, Kind opened, String saying)
      throws IOException {
    fill(written);
    assertRefused(opened, saying);
  }

  @ParameterizedTest
  @CsvSource({
    "ONE_MANAGER, segment-*, data-keys",
    "ONE_MANAGER, data-keys, data-keys",
    "ONE_MANAGER, data-keys*, data-keys",
    "THREE_MANAGERS, */member, member is missing",
    "NODE, node.properties, node.properties",
    "NODE, raft/member, member",
    "NODE, raft**, missing"
  })
  void stateThatIsPartlyMissingIsRefused(Kind kind, String lost, String saying) throws IOException {
    fill(kind);
    PathMatcher matcher = directory.getFileSystem().getPathMatcher("glob:" + lost);
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path file : all.sorted(Comparator.reverseOrder()).toList()) {
        if (matcher.matches(directory.relativize(file))) {
          Files.delete(file);
        }
      }
    }

    assertRefused(kind, saying);
  }

  @ParameterizedTest
  @CsvSource({"segment-2.log", "snapshot-0000000000000000009 (copy).snap"})
  void aFileThatLooksLikeAPartOfTheLogIsRefused(String name) throws IOException {
    fill(Kind.ONE_MANAGER);
    add(name);
    assertRefused(Kind.ONE_MANAGER, name);
  }
}
