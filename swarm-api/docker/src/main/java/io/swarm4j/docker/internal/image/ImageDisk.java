package io.swarm4j.docker.internal.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineDescription;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Measures the file system on which a local engine keeps its images, and describes its content. If
 * the images are spread over several file systems, the fullest one counts. The methods block.
 */
public record ImageDisk(EngineConnection engine, EngineDescription description)
    implements ImageCollector.Disk {

  @Override
  public double usedPercent() {
    return fullest().map(ImageDisk::usedPercent).orElse(0.0);
  }

  private Optional<File> fullest() {
    return description.imageFolders().stream()
        .map(Path::toFile)
        .max(Comparator.comparingDouble(ImageDisk::usedPercent));
  }

  /** Returns the usage as {@code df} shows it, which leaves out the blocks reserved for root. */
  private static double usedPercent(File folder) {
    long used = usedBytes(folder);
    return used <= 0 ? 0 : 100.0 * used / (used + folder.getUsableSpace());
  }

  private static long usedBytes(File folder) {
    return folder.getTotalSpace() - folder.getFreeSpace();
  }

  /** {@inheritDoc} The text names no image, because a tenant may get to read it. */
  @Override
  public String describe(Predicate<String> isPulled) {
    File folder = fullest().orElseGet(() -> new File(""));
    String disk =
        String.format(
            Locale.ROOT,
            "the disk of %s is %.0f%% full with %s",
            folder,
            Math.ceil(usedPercent(folder)),
            size(usedBytes(folder)));
    JsonNode usage = usage();
    if (usage.isMissingNode()) {
      return disk + " (see docker system df)";
    }
    boolean hasData = isSameDisk(folder.toPath(), Path.of(description.identity().root()));
    return disk + ": " + content(usage, isPulled, hasData, usedBytes(folder));
  }

  private JsonNode usage() {
    try {
      EngineConnection.Answer answer = engine.get("/system/df", Map.of());
      return answer.status() == 200 ? answer.json() : MissingNode.getInstance();
    } catch (RuntimeException tooSlow) {
      return MissingNode.getInstance();
    }
  }

  /**
   * Lists what occupies a disk, from the engine's response to {@code /system/df}.
   *
   * @param hasData whether the engine's volumes and build cache are on the same disk
   */
  static String content(JsonNode usage, Predicate<String> isPulled, boolean hasData, long used) {
    List<Long> needed = new ArrayList<>();
    List<Long> others = new ArrayList<>();
    for (JsonNode image : usage.path("Images")) {
      long own = image.path("Size").asLong() - Math.max(0, image.path("SharedSize").asLong());
      (isPulled.test(image.path("Id").asText()) ? needed : others).add(Math.max(0, own));
    }
    long shared = Math.max(0, usage.path("LayersSize").asLong() - sum(needed) - sum(others));
    List<Map.Entry<String, Long>> parts = new ArrayList<>();
    parts.add(Map.entry("pulled images that are in use (" + needed.size() + ")", sum(needed)));
    parts.add(Map.entry("the operator's images (" + others.size() + ")", sum(others)));
    parts.add(Map.entry("shared layers", shared));
    parts.add(Map.entry("containers", sum(usage.path("Containers"), "/SizeRw")));
    if (hasData) {
      parts.add(Map.entry("volumes", sum(usage.path("Volumes"), "/UsageData/Size")));
      parts.add(Map.entry("the build cache", sum(usage.path("BuildCache"), "/Size")));
    }
    long known = sum(parts.stream().map(Map.Entry::getValue).toList());
    parts.add(Map.entry("logs and other files", used - known));
    return String.join(
        ", ",
        parts.stream()
            .filter(part -> part.getValue() > 0)
            .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
            .map(part -> size(part.getValue()) + " in " + part.getKey())
            .toList());
  }

  private static long sum(List<Long> sizes) {
    return sizes.stream().mapToLong(Long::longValue).sum();
  }

  private static long sum(JsonNode entries, String field) {
    long sum = 0;
    for (JsonNode entry : entries) {
      sum += Math.max(0, entry.at(field).asLong());
    }
    return sum;
  }

  private static boolean isSameDisk(Path one, Path other) {
    try {
      return Files.getFileStore(one).equals(Files.getFileStore(other));
    } catch (IOException unknown) {
      return true;
    }
  }

  private static String size(long bytes) {
    return bytes < 1e9
        ? String.format(Locale.ROOT, "%.1f MB", bytes / 1e6)
        : String.format(Locale.ROOT, "%.1f GB", bytes / 1e9);
  }
}
