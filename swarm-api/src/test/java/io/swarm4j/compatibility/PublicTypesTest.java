package io.swarm4j.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.compatibility.PublicType.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Compares the public types with the list in {@code public-types.txt}, so that every change of them
 * is visible in a review. Also applies the {@link SurfaceRules} to the documented API.
 */
class PublicTypesTest {
  private static final Path LIST =
      Path.of("src/test/resources/io/swarm4j/compatibility/public-types.txt");
  private static final Path MANUAL = Path.of("../docs/upgrades.md");

  private static SurfaceRules rules;

  @BeforeAll
  static void read() throws IOException {
    rules = new SurfaceRules(Surface.ofDocumentedApi(), Surface.ofThisBuild(), openNames());
  }

  /** Returns the types that the manual lists as able to gain constants, subtypes or components. */
  private static Set<String> openNames() throws IOException {
    return Files.readAllLines(MANUAL).stream()
        .filter(line -> line.matches("\\| (enums|sealed types|records) \\|.*"))
        .flatMap(line -> Pattern.compile("`([\\w.]+)`").matcher(line).results())
        .map(name -> name.group(1))
        .collect(Collectors.toSet());
  }

  @Test
  void everyPublicTypeAndMemberIsListed() throws IOException {
    List<String> lines = new ArrayList<>();
    for (PublicType type : rules.current().values()) {
      String kind =
          type.kind() == Kind.OTHER ? "" : " " + type.kind().name().toLowerCase(Locale.ROOT);
      lines.add(type.name() + kind);
      if (type.kind() != Kind.GENERATED) { // A generated builder's members follow from its record.
        type.members().forEach(member -> lines.add("  " + member));
      }
    }
    Path derived = Path.of(System.getProperty("swarm4j.build.directory"), "public-types.txt");
    Files.write(derived, lines);

    Set<String> now = qualified(lines);
    Set<String> listed = qualified(Files.readAllLines(LIST));
    assertThat(listed.stream().filter(each -> !now.contains(each)))
        .as(
            "These types and members are gone. If you have removed them on purpose, commit the new"
                + " list:%ncp %s %s%n",
            derived, LIST.toAbsolutePath())
        .isEmpty();
    assertThat(now.stream().filter(each -> !listed.contains(each)))
        .as(
            "Make what is new package-private, or move it to a package named internal. If users"
                + " need it, commit the new list with it:%ncp %s %s%n",
            derived, LIST.toAbsolutePath())
        .isEmpty();
  }

  /**
   * Prefixes each member line with the name of its type, so that lines can be compared as a set.
   */
  private static Set<String> qualified(List<String> lines) {
    Set<String> qualified = new TreeSet<>();
    String type = "";
    for (String line : lines) {
      boolean isMember = line.startsWith(" ");
      type = isMember ? type : line.split(" ")[0];
      qualified.add(isMember ? type + " " + line.strip() : line);
    }
    return qualified;
  }

  @Test
  void documentedTypesGrowOnlyIfTheyAreOpenToGrowth() {
    assertThat(rules.growthOfClosedTypes())
        .as(
            "Programs of %s may switch over these types without a default, or match them by a"
                + " pattern. Add a method, or use a type that %s names as open to growth",
            Released.LATEST.version(), MANUAL)
        .isEmpty();
  }

  @Test
  void eachNameThatIsOpenToGrowthMeansOneTypeOrAPackage() {
    assertThat(rules.openNames()).isNotEmpty();
    for (String name : rules.openNames()) {
      assertThat(
              rules.current().values().stream()
                  .flatMap(type ->
                      type.shortName().equals(name)
                          ? Stream.of(type.name())
                          : Stream.of(type.packageName()).filter(name::equals))
                  .distinct())
          .as(name)
          .hasSize(1);
    }
  }

  @Test
  void noNewSignatureOfADocumentedTypeNamesAnInternalType() {
    assertThat(rules.newExposures())
        .as("Types of packages named internal may change. Move the member to such a package, too")
        // The store reads a view's tables through this superclass, which no program has to name.
        .containsExactly("io.swarm4j.store.View shows one in supertype TableView");
  }
}
