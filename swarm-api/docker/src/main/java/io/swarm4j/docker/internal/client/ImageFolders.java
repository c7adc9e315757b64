package io.swarm4j.docker.internal.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the folders in which a local engine keeps its images. With the containerd image store, they
 * are in containerd's root directory. The Engine API does not report that directory, and it is
 * often on another disk than the engine's {@code data-root}.
 */
final class ImageFolders {
  private static final String DATABASE = "io.containerd.metadata.v1.bolt/meta.db";
  private static final Pattern ROOT = Pattern.compile("(?m)^root\\s*=\\s*[\"']([^\"']+)");

  private ImageFolders() {}

  /**
   * Returns those folders with images that this process can see. This method blocks.
   *
   * @param info the engine's response to {@code /info}
   * @param machine the root of the file system, which has {@code proc}, {@code etc} and {@code var}
   */
  static List<Path> of(JsonNode info, Path machine) {
    String dataRoot = info.path("DockerRootDir").asText("");
    if (dataRoot.isEmpty()) {
      return List.of();
    }
    String driver = info.path("Driver").asText("");
    if (!info.path("DriverStatus").toString().contains("io.containerd.snapshotter")) {
      return within(Path.of(dataRoot), driver);
    }
    Path managed = Path.of(dataRoot, "containerd", "daemon");
    String socket = info.at("/Containerd/Address").asText("");
    Path root =
        ofProcess(machine.resolve("proc"), socket)
            .orElseGet(() -> Files.isDirectory(managed) ? managed : configured(machine));
    return within(
        root, "io.containerd.content.v1.content", "io.containerd.snapshotter.v1." + driver);
  }

  /**
   * Returns the visible subfolders, which may be mounts of their own, or else the folder itself.
   */
  private static List<Path> within(Path folder, String... names) {
    List<Path> found = Stream.of(names).map(folder::resolve).filter(Files::isDirectory).toList();
    return found.isEmpty() && Files.isDirectory(folder) ? List.of(folder) : found;
  }

  /** Returns the root directory of the containerd process that listens on a socket. */
  private static Optional<Path> ofProcess(Path processes, String socket) {
    for (Path process : socket.isEmpty() ? List.<Path>of() : list(processes, "[0-9]*")) {
      if (text(process.resolve("comm")).strip().equals("containerd")) {
        List<String> open =
            list(process.resolve("fd"), "*").stream().map(ImageFolders::target).toList();
        if (listens(process, open, socket)) {
          return open.stream()
              .filter(file -> file.endsWith("/" + DATABASE))
              .map(file -> Path.of(file.substring(0, file.length() - DATABASE.length())))
              .findFirst();
        }
      }
    }
    return Optional.empty();
  }

  /** Checks the kernel's table of Unix sockets, whose last two columns are inode and path. */
  private static boolean listens(Path process, List<String> open, String socket) {
    return text(process.resolve("net/unix"))
        .lines()
        .filter(line -> line.endsWith(" " + socket))
        .map(line -> line.substring(0, line.length() - socket.length()).strip())
        .anyMatch(
            line -> open.contains("socket:[" + line.substring(line.lastIndexOf(' ') + 1) + "]"));
  }

  /** Returns the root directory of a containerd that runs as a service of the machine. */
  private static Path configured(Path machine) {
    Matcher root = ROOT.matcher(text(machine.resolve("etc/containerd/config.toml")));
    return root.find() ? Path.of(root.group(1)) : machine.resolve("var/lib/containerd");
  }

  private static List<Path> list(Path folder, String pattern) {
    List<Path> entries = new ArrayList<>();
    try (DirectoryStream<Path> all = Files.newDirectoryStream(folder, pattern)) {
      all.forEach(entries::add);
      return entries;
    } catch (IOException | DirectoryIteratorException invisible) {
      return List.of();
    }
  }

  private static String target(Path link) {
    try {
      return Files.readSymbolicLink(link).toString();
    } catch (IOException closed) {
      return "";
    }
  }

  private static String text(Path file) {
    try {
      return new String(Files.readAllBytes(file), ISO_8859_1);
    } catch (IOException invisible) {
      return "";
    }
  }
}
