package io.swarm4j.examples.soak;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * A measurement of the resources that this JVM and its swarm use.
 *
 * @param heap the bytes of heap in use after garbage collection
 * @param descriptors the number of open files and sockets, or 0 if the operating system does not
 *     report it
 * @param disk the bytes in the swarm's data directory
 * @param groups the number of thread groups
 */
record Footprint(long heap, int threads, long descriptors, long disk, int groups) {
  private static final int COLLECTIONS = 3;
  private static final long MEGABYTE = 1 << 20;

  /**
   * The growth of each resource that is tolerated before a leak is reported. Some growth is normal
   * in a new swarm. It retains up to 64 MB of recent changes for watchers, and its log grows until
   * the next snapshot. Each node also keeps a thread group for each task that it can run at once.
   */
  private static final Footprint TOLERANCE =
      new Footprint(80 * MEGABYTE, 12, 24, 48 * MEGABYTE, 200);

  static Footprint of(Path directory) {
    for (int i = 0; i < COLLECTIONS; i++) {
      System.gc();
    }
    return new Footprint(
        ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed(),
        ManagementFactory.getThreadMXBean().getThreadCount(),
        ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
            ? system.getOpenFileDescriptorCount()
            : 0,
        size(directory),
        countThreadGroups());
  }

  Footprint withGroups(int count) {
    return new Footprint(heap, threads, descriptors, disk, count);
  }

  private static int countThreadGroups() {
    ThreadGroup root = Thread.currentThread().getThreadGroup();
    while (root.getParent() != null) {
      root = root.getParent();
    }
    return root.activeGroupCount();
  }

  private static long size(Path directory) {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(Files::isRegularFile).mapToLong(Footprint::sizeOfFile).sum();
    } catch (UncheckedIOException | IOException changing) {
      return size(directory); // A file was deleted during the scan, so retry.
    }
  }

  private static long sizeOfFile(Path file) {
    try {
      return Files.size(file);
    } catch (NoSuchFileException gone) {
      return 0;
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /**
   * Returns the names of the resources that have grown by more than their tolerance since {@code
   * before}.
   */
  List<String> grownSince(Footprint before) {
    List<String> grown = new ArrayList<>();
    if (heap > before.heap + TOLERANCE.heap) {
      grown.add("heap");
    }
    if (threads > before.threads + TOLERANCE.threads) {
      grown.add("threads");
    }
    if (descriptors > before.descriptors + TOLERANCE.descriptors) {
      grown.add("descriptors");
    }
    if (disk > before.disk + TOLERANCE.disk) {
      grown.add("disk");
    }
    if (groups > before.groups + TOLERANCE.groups) {
      grown.add("thread groups");
    }
    return grown;
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "heap %.1f MB, %d threads in %d groups, %d descriptors, disk %.1f MB",
        (double) heap / MEGABYTE,
        threads,
        groups,
        descriptors,
        (double) disk / MEGABYTE);
  }
}
