package io.swarm4j.programs.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.agent.TaskContext;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Mount;
import io.swarm4j.model.PayloadReference;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.os.internal.Folders;
import io.swarm4j.os.internal.LocalFiles;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the files of each slot of a Compose project from one task to the next. A slot is a replica
 * position such as {@code web.2}, and its set of files is called a disk.
 *
 * <p>Docker Compose restarts the same container, whereas a swarm starts a new task, possibly on
 * another node. The files therefore belong to the slot, and all nodes of this JVM share them. As in
 * Compose, a restart keeps all files, a change of the service's configuration keeps only the
 * anonymous volumes, and a service that is removed and created again starts empty.
 *
 * <p>Only one task uses a disk at a time. A task can start while its predecessor still runs, either
 * because that task's node is cut off or during a start-first update. If the two would write to the
 * same data, the predecessor is killed first. Waiting instead would keep the service down for as
 * long as the node is cut off. If they share no data, the successor gets a new disk and both run.
 *
 * <p>The folder of a slot has a file {@code current} with the service's id, a digest of its
 * configuration and the name of the current disk. Named volumes are kept elsewhere, and this class
 * never deletes one. This class is thread-safe, and its methods block.
 */
final class SlotDisks {
  private static final Logger LOG = LoggerFactory.getLogger(SlotDisks.class);
  private static final long PREDECESSOR_SECONDS = 30;

  private final Path folder;

  /**
   * The disks that running tasks are using, oldest first. A disk holds the writable files and
   * anonymous volumes of one task. Guarded by {@code this}.
   */
  private final List<Disk> used = new ArrayList<>();

  SlotDisks(Path folder) {
    this.folder = folder;
  }

  /**
   * The writable files and anonymous volumes that one task uses exclusively until it calls {@link
   * #release}.
   */
  final class Disk {
    private final TaskContext user;
    private final Path place;
    private final Runnable kill;
    private final CountDownLatch released = new CountDownLatch(1);
    private List<Path> dataFolders = List.of();

    private Disk(TaskContext user, Path place, Runnable kill) {
      this.user = user;
      this.place = place;
      this.kill = kill;
    }

    /**
     * Returns the folder for the task's own files, which corresponds to the writable layer of a
     * container.
     */
    Path files() {
      return place.resolve("files");
    }

    /** Returns the anonymous volume for a path in the container. */
    Path volume(String target) {
      return place.resolve("volumes").resolve(folderName(target));
    }

    /**
     * Records the folders in which the task's program, such as a database server, keeps its data.
     * Logs a warning if another task keeps its data in one of these folders.
     *
     * <p>Two tasks share a folder only if the compose file mounts it in both. That is not an error,
     * because Docker Compose allows it.
     */
    void serves(List<Path> folders) {
      synchronized (SlotDisks.this) {
        for (Disk other : used) {
          if (!Collections.disjoint(other.dataFolders, folders)) {
            LOG.warn(
                "{} and {} mount the same data folder, which can corrupt it; give each its own volume",
                other.user.name(),
                user.name());
          }
        }
        dataFolders = folders;
      }
    }

    /**
     * Deletes the task's writable files and anonymous volumes. The task's processes must have
     * ended.
     */
    void erase() throws IOException {
      LocalFiles.deleteTree(place);
    }

    /**
     * Ends the task's exclusive use of its writable files and anonymous volumes, so that a
     * replacement task can use them. This method is idempotent.
     */
    void release() {
      synchronized (SlotDisks.this) {
        used.remove(this);
      }
      released.countDown();
    }
  }

  /**
   * Returns the disk for a task that is about to start. A disk is the folder with the task's
   * writable files. In a Compose project, the task normally takes over the disk of the task that it
   * replaces.
   *
   * @param own the task's own folder, in which the disk is created if no later task will reuse it
   * @param hasDataFolder whether the task's program declares a data folder
   * @param kill kills the task, even if its process has not started yet
   */
  Disk claim(TaskContext task, Path own, boolean hasDataFolder, Runnable kill) throws IOException {
    if (!ComposeProject.includes(task.service()) || task.service().mode().isJob()) {
      return new Disk(task, own.resolve("disk"), kill);
    }
    Path slot = folder.resolve(folderName(slotName(task)));
    while (true) {
      Disk rival;
      synchronized (this) {
        List<Disk> running = used.stream().filter(disk -> disk.place.startsWith(slot)).toList();
        rival =
            running.stream()
                .filter(disk -> hasDataFolder || sharesVolume(disk.user, task))
                .findFirst()
                .orElse(null);
        if (running.stream().anyMatch(disk -> isNewer(disk.user, task))) {
          if (rival != null) {
            throw ProgramTask.failure("a newer task of " + task.name() + " is using its data");
          }
          return new Disk(task, own.resolve("disk"), kill);
        } else if (rival == null) {
          Disk disk = new Disk(task, open(slot, task, running), kill);
          used.add(disk);
          return disk;
        }
      }
      evict(rival);
    }
  }

  private static String slotName(TaskContext task) {
    return task.task().scope() + "/" + task.service().name() + "." + task.task().slot();
  }

  /** Returns a unique name that needs no escapes in a shell or a URI. */
  private static String folderName(String text) {
    String readable = text.replaceAll("[^\\w.-]+", "_").replaceFirst("^.*(.{40})$", "$1");
    return readable
        + "-"
        + UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).toString().substring(0, 13);
  }

  private static boolean isNewer(TaskContext one, TaskContext other) {
    return one.task().meta().createdAt().isAfter(other.task().meta().createdAt());
  }

  /**
   * Returns whether the two tasks have the same task spec, and that spec mounts a writable volume.
   * Such tasks must not run at the same time.
   *
   * <p>Returns false if the specs differ. The tasks then overlap because of a start-first update,
   * which explicitly asks for both to run at the same time.
   */
  private static boolean sharesVolume(TaskContext predecessor, TaskContext task) {
    return predecessor.service().task().equals(task.service().task())
        && task.service().task().container().mounts().stream()
            .anyMatch(mount -> mount.type() == Mount.MountType.VOLUME && !mount.readOnly());
  }

  private static void evict(Disk disk) throws IOException {
    LOG.info("task={} is killed, because its successor needs its data", disk.user.name());
    disk.kill.run();
    try {
      if (!disk.released.await(PREDECESSOR_SECONDS, TimeUnit.SECONDS)) {
        throw ProgramTask.failure(
            "the previous task of "
                + disk.user.name()
                + " cannot be killed, and still uses its data");
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for " + disk.user.name());
    }
  }

  /**
   * Returns the folder in which a task keeps its files. Successive tasks of the same replica slot,
   * such as {@code web.2}, normally reuse one folder. Deletes the slot's other folders unless a
   * running task uses them.
   */
  private static Path open(Path slot, TaskContext task, List<Disk> running) throws IOException {
    Path marker = Folders.createPrivate(slot).resolve("current");
    List<String> last = Files.exists(marker) ? Files.readAllLines(marker, UTF_8) : List.of();
    String service = task.task().serviceId().toString();
    String configuration = digest(task.service().task().container());
    boolean kept =
        last.size() == 3
            && last.get(0).equals(service)
            && running.stream().noneMatch(disk -> disk.place.endsWith(last.get(2)));
    String name = kept ? last.get(2) : task.task().id().toString();
    Path place = Folders.below(slot, name);
    if (kept && !last.get(1).equals(configuration)) {
      LocalFiles.deleteTree(place.resolve("files"));
    }
    LocalFiles.replace(
        marker, (service + "\n" + configuration + "\n" + name + "\n").getBytes(UTF_8));
    try (Stream<Path> entries = Files.list(slot)) {
      for (Path other : entries.filter(Files::isDirectory).toList()) {
        if (!other.equals(place) && running.stream().noneMatch(disk -> disk.place.equals(other))) {
          LocalFiles.deleteTree(other);
        }
      }
    }
    return Folders.createPrivate(place);
  }

  /**
   * Returns a digest of the image, command, variables, mounts and file paths of a container spec.
   * The digest is stored on disk, so it uses only values whose text is the same in every version of
   * this library.
   */
  private static String digest(ContainerSpec spec) {
    List<Object> parts =
        List.of(
            spec.image(),
            spec.command(),
            spec.args(),
            new TreeMap<>(spec.env()),
            spec.mounts().stream().map(mount -> mount.source() + ":" + mount.target()).toList(),
            spec.payloads().stream().map(PayloadReference::path).toList());
    return UUID.nameUUIDFromBytes(parts.toString().getBytes(UTF_8)).toString();
  }
}
