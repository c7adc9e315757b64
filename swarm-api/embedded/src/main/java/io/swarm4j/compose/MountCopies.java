package io.swarm4j.compose;

import io.swarm4j.model.ChangePolicy;
import io.swarm4j.model.ConfigReference;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Fault.Code;
import io.swarm4j.model.FileTarget;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Mount.MountType;
import io.swarm4j.model.MountBuilder;
import io.swarm4j.model.Payload;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.ComposeProject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Replaces the bind mounts of a confined file with configs, so that the mounted files reach a task
 * on any node. A folder also becomes a read-only tmpfs, which hides the image's files there as the
 * bind mount would. A config is named after its content, so that a rollback restores the files of
 * its release.
 */
final class MountCopies {
  private static final int MAX_FILES = 500;
  private static final int MAX_FILE_BYTES = 1_000_000;
  private static final int MAX_BYTES = 4 << 20;
  private static final int MAX_DEPTH = 32;

  /** A config cannot be empty, so an empty file is a template that expands to nothing. */
  private static final Payload EMPTY = Payload.of("{{\"\"}}");

  private final Map<Path, ConfigSpec> configs = new TreeMap<>();
  private int visited;
  private long bytes;

  List<ConfigSpec> configs() {
    return configs.values().stream().distinct().toList();
  }

  /**
   * Returns a spec without bind mounts. A folder that the file mounts writable is listed in a
   * label, because only a node knows whether the image keeps a server's data there.
   *
   * @param at the place for errors
   */
  ServiceSpec replace(ServiceSpec spec, Value at) {
    ContainerSpec container = spec.task().container();
    List<Mount> mounts = new ArrayList<>();
    List<ConfigReference> references = new ArrayList<>(container.configs());
    List<String> writable = new ArrayList<>();
    for (Mount mount : container.mounts()) {
      if (mount.type() != MountType.BIND) {
        mounts.add(mount);
        continue;
      }
      Path source = Path.of(Objects.requireNonNull(mount.source()));
      String target = mount.target().replaceFirst("(?<=.)/+$", "");
      try {
        Map<String, Path> files = new TreeMap<>();
        visited = 0;
        collect(at.reading().files(), source, target, MAX_DEPTH, files);
        if (files.isEmpty()
            || (!files.containsKey(target)
                && files.keySet().stream()
                    .allMatch(name -> name.matches(".*/\\.(gitkeep|keep|gitignore)")))) {
          throw new IllegalArgumentException(
              "is missing or empty, so it is probably meant for data");
        }
        files.keySet().removeIf(path -> isCovered(path, target, container));
        files.forEach((path, file) -> references.add(reference(at.reading(), path, file)));
        if (java.nio.file.Files.isDirectory(source)) {
          mounts.add(
              MountBuilder.builder()
                  .type(MountType.TMPFS)
                  .target(target)
                  .readOnly(true)
                  .options(List.of("exec"))
                  .build());
          if (!mount.readOnly()) {
            writable.add(target);
          }
        }
      } catch (IllegalArgumentException refused) {
        String shown = "./" + at.reading().options().confinedTo().orElseThrow().relativize(source);
        at.fault(
            Code.INVALID,
            shown,
            "'"
                + Value.shorten(shown)
                + "' "
                + refused.getMessage()
                + "; a task gets a read-only copy of mounted files, so mount a named volume for data, or copy large files into the image");
      }
    }
    ServiceSpec labelled =
        writable.isEmpty()
            ? spec
            : spec.withLabel(ComposeProject.COPIES_LABEL, String.join("\n", writable));
    return Objects.requireNonNullElse(
        at.build(() ->
            labelled.withTask(
                spec.task().withContainer(container.withMounts(mounts).withConfigs(references)))),
        spec);
  }

  /**
   * Checks whether another mount or file of the container hides a file of the mount at the target.
   */
  private static boolean isCovered(String path, String target, ContainerSpec container) {
    return container.payloads().stream().anyMatch(other -> other.file().name().equals(path))
        || container.mounts().stream()
            .map(other -> other.target().replaceFirst("/*$", "/"))
            .anyMatch(
                other -> other.length() > target.length() + 1 && (path + "/").startsWith(other));
  }

  private void collect(
      Files reader, Path source, String target, int depth, Map<String, Path> files) {
    if (++visited > 2 * MAX_FILES || depth == 0) {
      throw tooLarge();
    }
    if (java.nio.file.Files.isDirectory(reader.confined(source))) {
      try (Stream<Path> children = java.nio.file.Files.list(source)) {
        children
            .filter(child -> !child.endsWith(".git"))
            .forEach(child ->
                collect(reader, child, target + "/" + child.getFileName(), depth - 1, files));
      } catch (IOException | UncheckedIOException unreadable) {
        throw new IllegalArgumentException("cannot be read", unreadable);
      }
    } else if (java.nio.file.Files.isRegularFile(source)) {
      files.put(target, source);
    }
  }

  private ConfigReference reference(ReadContext reading, String target, Path file) {
    ConfigSpec config = configs.computeIfAbsent(file, _ -> read(reading, file));
    int mode = java.nio.file.Files.isExecutable(file) ? 0555 : 0444;
    return new ConfigReference(
        config.name(), new FileTarget(target, "0", "0", mode), ChangePolicy.RESTART);
  }

  private ConfigSpec read(ReadContext reading, Path file) {
    byte[] content = reading.files().bytes(file);
    bytes += content.length;
    if (configs.size() >= MAX_FILES || content.length > MAX_FILE_BYTES || bytes > MAX_BYTES) {
      throw tooLarge();
    }
    String stack = reading.options().stackName();
    boolean empty = content.length == 0;
    Payload data = empty ? EMPTY : new Payload(content);
    return new ConfigSpec(
        ComposeProject.copyName(stack, data, empty),
        Map.of(Stack.NAMESPACE_LABEL, stack),
        data,
        empty);
  }

  private static IllegalArgumentException tooLarge() {
    return new IllegalArgumentException(
        "exceeds the limit for the mounted files of a stack, which is "
            + MAX_FILES
            + " files of up to 1 MB each, and 4 MiB in all");
  }
}
