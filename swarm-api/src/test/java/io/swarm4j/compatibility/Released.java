package io.swarm4j.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.store.internal.TextChecksum;
import io.swarm4j.testing.Repetitions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * Gives access to the test resources of a released version, which are its stored types and data
 * that it wrote. The latest release also has its documented API and its classes.
 *
 * @param version the version number, which is also the name of the resource directory
 */
record Released(String version) {
  static final Released LATEST = new Released("0.12.0");

  static List<Released> all() {
    return List.of(
        new Released("0.1.0"),
        new Released("0.2.0"),
        new Released("0.3.0"),
        new Released("0.4.0"),
        new Released("0.5.0"),
        new Released("0.6.0"),
        new Released("0.7.0"),
        new Released("0.8.0"),
        new Released("0.9.0"),
        new Released("0.10.0"),
        new Released("0.11.0"),
        LATEST);
  }

  /** Returns the releases that had no scopes, volumes or records yet. */
  static List<Released> beforeLevel3() {
    return all().subList(0, 2);
  }

  /**
   * Returns the first release with the level and the latest one, or in the exhaustive check also
   * those between.
   */
  private static List<Released> sinceLevel(int level) {
    List<Released> releases = all().subList(level - 1, all().size());
    return Repetitions.of(Stream.of(releases.get(0), LATEST).distinct().toList(), releases);
  }

  static List<Released> sinceLevel1() {
    return sinceLevel(1);
  }

  static List<Released> sinceLevel2() {
    return sinceLevel(2);
  }

  static List<Released> sinceLevel3() {
    return sinceLevel(3);
  }

  static List<Released> sinceLevel4() {
    return sinceLevel(4);
  }

  static List<Released> sinceLevel5() {
    return sinceLevel(5);
  }

  static List<Released> sinceLevel7() {
    return sinceLevel(7);
  }

  static List<Released> sinceLevel8() {
    return sinceLevel(8);
  }

  static List<Released> sinceLevel10() {
    return sinceLevel(10);
  }

  static List<Released> sinceLevel11() {
    return sinceLevel(11);
  }

  static List<Released> sinceLevel12() {
    return sinceLevel(12);
  }

  InputStream open(String name) {
    InputStream file = Released.class.getResourceAsStream("released/" + version + "/" + name);
    assertThat(file).as(name + " of " + version).isNotNull();
    return file;
  }

  String text(String name) throws IOException {
    try (InputStream file = open(name)) {
      return new String(file.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** Returns the highest feature level that this release supports. */
  int featureLevel() throws IOException {
    return Integer.parseInt(property("featureLevel"));
  }

  /**
   * Returns a value from the release's {@code release.properties}, such as a secret that belongs to
   * its data.
   */
  String property(String name) throws IOException {
    Properties properties = new Properties();
    try (InputStream file = open("release.properties")) {
      properties.load(file);
    }
    return properties.getProperty(name);
  }

  /**
   * Reads the ids, tokens and revisions that were recorded with an unpacked data directory when the
   * release wrote it.
   */
  static Properties expected(Path directory) throws IOException {
    Properties properties = new Properties();
    try (InputStream file = Files.newInputStream(directory.resolve("expected.properties"))) {
      properties.load(file);
    }
    return properties;
  }

  /**
   * Reads a text file of a node for editing. Verifies the checksum line, if the release wrote one,
   * and leaves that line out.
   */
  static String editableText(Path file) throws IOException {
    return TextChecksum.verify(Files.readString(file));
  }

  /** Unpacks a stored data directory into the target, and returns the target. */
  Path unpack(String name, Path target) throws IOException {
    try (ZipInputStream in = new ZipInputStream(open(name + ".zip"))) {
      for (ZipEntry next = in.getNextEntry(); next != null; next = in.getNextEntry()) {
        Path file = target.resolve(next.getName());
        Files.createDirectories(file.getParent());
        Files.copy(in, file);
      }
    }
    return target;
  }
}
