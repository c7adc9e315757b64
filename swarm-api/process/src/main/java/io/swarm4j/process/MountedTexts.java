package io.swarm4j.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.model.Mount;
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
 * The mounted shell scripts and configuration files that the commands of a task name. They have the
 * hosts and paths of a container, as the commands do, so the task gets translated copies.
 * Thread-safe; blocks.
 */
final class MountedTexts {
  private static final Logger LOG = LoggerFactory.getLogger(MountedTexts.class);
  private static final Pattern PATH =
      Pattern.compile("(?<![^\\s='\"(;&|])[\\w./@+-]{1,4096}\\.(?:sh|conf)(?![^\\s'\");&|])");
  private static final long MAX_BYTES = 1 << 20;

  private final List<String> sources = new ArrayList<>();
  private final Path folder;
  private final Path workingDir;
  private final UnaryOperator<String> translate;
  private final Map<Path, Path> copies = new HashMap<>();

  MountedTexts(
      List<Mount> mounts, TaskFolder task, Path workingDir, UnaryOperator<String> translate) {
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

  /** The same word of a command, with the path of a copy for each file that needs one. */
  synchronized String withCopies(String word) {
    return PATH.matcher(word).replaceAll(path -> Matcher.quoteReplacement(copyOf(path.group())));
  }

  private String copyOf(String path) {
    Path file = workingDir.resolve(path).normalize();
    if (!copies.containsKey(file)) {
      copies.put(file, file); // a script may name itself
      try {
        if (Files.isRegularFile(file) && Files.size(file) <= MAX_BYTES && isMounted(file)) {
          copy(file);
        }
      } catch (CharacterCodingException noText) {
        // It is used as it is.
      } catch (IOException failure) {
        LOG.warn("names and paths in {} are not replaced: {}", file, failure.toString());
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

  /** The copy has links to the neighbours of its original, since scripts look beside themselves. */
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
    copies.put(file, copy);
  }
}
