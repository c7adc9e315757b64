package io.swarm4j.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.model.Mount;
import io.swarm4j.process.internal.TaskExtension;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates translated copies of the mounted shell scripts and configuration files that a task's
 * commands refer to. Like the commands themselves, these files contain host names and paths that
 * are valid only in a container. Thread-safe; methods block on file I/O.
 */
final class MountedTexts {
  private static final Logger LOG = LoggerFactory.getLogger(MountedTexts.class);
  private static final Pattern PATH =
      Pattern.compile("(?<![^\\s='\"(;&|])[\\w./@+-]{1,4096}\\.(?:sh|conf)(?![^\\s'\");&|])");
  private static final long MAX_BYTES = 1 << 20;

  private final List<String> sources = new ArrayList<>();
  private final Path folder;
  private final Path workingDir;
  private final TaskExtension extension;
  private final UnaryOperator<String> translate;
  private final Map<Path, Path> copies = new HashMap<>();

  MountedTexts(
      List<Mount> mounts,
      TaskFolder task,
      Path workingDir,
      TaskExtension extension,
      UnaryOperator<String> translate) {
    this.extension = extension;
    for (Mount mount : mounts) {
      if (mount.type() == Mount.MountType.BIND) {
        sources.add(Objects.requireNonNull(mount.source()));
      }
    }
    sources.add(task.configs().toString());
    this.folder = task.disk();
    this.workingDir = workingDir;
    this.translate = translate;
  }

  /**
   * Replaces the paths of mounted {@code .sh} and {@code .conf} files in a command argument with
   * the paths of rewritten copies. The copies use host names and paths that are valid on this
   * machine. A file that needs no rewriting keeps its path.
   */
  synchronized String withCopies(String word) {
    return PATH.matcher(word).replaceAll(path -> Matcher.quoteReplacement(copyOf(path.group())));
  }

  private String copyOf(String path) {
    Path file = workingDir.resolve(path).normalize();
    if (!copies.containsKey(file)) {
      // Register the file first, to avoid endless recursion if a script refers to itself.
      copies.put(file, file);
      try {
        if (Files.isRegularFile(file) && Files.size(file) <= MAX_BYTES && isMounted(file)) {
          copy(file);
        }
      } catch (CharacterCodingException noText) {
        // The file is not UTF-8 text, so the task uses it unchanged.
      } catch (IOException failure) {
        LOG.warn(
            "the host names and container paths in the mounted file {} cannot be replaced, so the"
                + " task uses the file unchanged: {}",
            file,
            failure.toString());
      }
    }
    Path copy = copies.getOrDefault(file, file);
    return copy.equals(file) ? path : copy.toString();
  }

  private boolean isMounted(Path file) throws IOException {
    for (String name : sources) {
      Path source = Path.of(name);
      if (Files.exists(source) && file.toRealPath().startsWith(source.toRealPath())) {
        return true;
      }
    }
    return false;
  }

  /**
   * Writes a copy of a mounted file in which the container's host names and paths are replaced with
   * those of this machine. No copy is written if there is nothing to replace. The copy's folder
   * gets links to the other files in the original's folder, because scripts often refer to files
   * next to them.
   */
  private void copy(Path file) throws IOException {
    String original = Files.readString(file, UTF_8);
    String text = withCopies(translate.apply(original));
    if (text.equals(original)) {
      return;
    }
    Path own = Files.createTempDirectory(folder, "text");
    Path copy = Files.writeString(own.resolve(file.getFileName()), text, UTF_8);
    Files.setPosixFilePermissions(copy, Files.getPosixFilePermissions(file));
    try (Stream<Path> neighbours = Files.list(file.getParent())) {
      for (Path other : neighbours.filter(each -> !each.equals(file)).toList()) {
        Files.createSymbolicLink(own.resolve(other.getFileName()), other);
      }
    }
    copies.put(file, extension.plainPath(own).resolve(copy.getFileName()));
  }
}
