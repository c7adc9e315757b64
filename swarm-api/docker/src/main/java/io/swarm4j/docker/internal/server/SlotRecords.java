package io.swarm4j.docker.internal.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Task;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.os.internal.FileErrors;
import io.swarm4j.os.internal.SafeFile;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Remembers what must outlast the containers of a swarm with {@code docker()}, for each slot of a
 * service with Compose's meaning.
 *
 * <p>All nodes of the swarm share one instance, and synchronize on it. With a data directory, each
 * change is on the disk before {@link #change} returns. The file has one line for each entry.
 */
public final class SlotRecords {

  private static final String FILE = "slots.txt";
  private static final String HEADER = "swarm4j slots 1";
  private static final int COLUMNS = 5;

  enum Kind {
    /** An anonymous volume of version 0.12.0 that has no alias yet. The key is its path. */
    VOLUME,
    /** A volume that version 0.12.0 has created for a start-first update. It is not used. */
    SPARE,
    /** The id of the image of the slot's last container. The key is the id of its task. */
    IMAGE
  }

  record Entry(ServiceId service, String slot, Kind kind, String key, String value) {

    static Entry of(Task task, Kind kind, String key, String value) {
      return new Entry(task.serviceId(), task.slot().toString(), kind, key, value);
    }

    boolean isOfSlot(Task task, Kind wanted) {
      return kind == wanted
          && service.equals(task.serviceId())
          && slot.equals(task.slot().toString());
    }
  }

  private final @Nullable Path file;
  private final Set<String> transientVolumes = ConcurrentHashMap.newKeySet();
  private volatile @Nullable List<Entry> entries;
  private volatile boolean ending;

  public SlotRecords(@Nullable Path dataDirectory) {
    this.file = dataDirectory == null ? null : dataDirectory.resolve(FILE);
  }

  /**
   * Returns the entries. The first call reads the file.
   *
   * @throws UnavailableException if the file cannot be read
   */
  List<Entry> entries() {
    List<Entry> known = entries;
    return known != null ? known : read();
  }

  private synchronized List<Entry> read() {
    if (entries == null) {
      entries = file == null || Files.notExists(file) ? List.of() : read(file);
    }
    return entries;
  }

  private static List<Entry> read(Path file) {
    try {
      List<String> lines = Files.readAllLines(file);
      if (lines.isEmpty() || !lines.getFirst().equals(HEADER)) {
        throw new IOException("its first line is not '" + HEADER + "'");
      }
      return lines.stream().skip(1).map(SlotRecords::parse).toList();
    } catch (IOException | IllegalArgumentException | InvalidSpecException unreadable) {
      throw new UnavailableException(
          "the record of unnamed volumes "
              + file
              + " cannot be read ("
              + FileErrors.reason(unreadable, file)
              + "); restore it from a backup, or delete it to keep only the volumes whose containers"
              + " still exist",
          unreadable);
    }
  }

  private static Entry parse(String line) {
    String[] words = line.split(" ", -1);
    if (words.length != COLUMNS) {
      throw new IllegalArgumentException("a line does not have " + COLUMNS + " columns");
    }
    return new Entry(
        ServiceId.parse(words[0]),
        words[1],
        Kind.valueOf(words[2]),
        URLDecoder.decode(words[3], UTF_8),
        words[4]);
  }

  /** Changes a copy of the entries, and stores the result. A failure leaves them unchanged. */
  synchronized void change(Consumer<List<Entry>> edit) {
    List<Entry> changed = new ArrayList<>(entries());
    edit.accept(changed);
    if (changed.equals(entries())) {
      return;
    }
    if (file != null) {
      StringBuilder text = new StringBuilder(HEADER).append('\n');
      for (Entry each : changed) {
        String key = URLEncoder.encode(each.key(), UTF_8);
        text.append(
                String.join(
                    " ",
                    each.service().toString(),
                    each.slot(),
                    each.kind().name(),
                    key,
                    each.value()))
            .append('\n');
      }
      try {
        SafeFile.write(file, text.toString().getBytes(UTF_8));
      } catch (IOException failure) {
        throw new UnavailableException(
            "the record of unnamed volumes "
                + file
                + " cannot be written: "
                + FileErrors.reason(failure, file),
            failure);
      }
    }
    entries = List.copyOf(changed);
  }

  /**
   * Records that the swarm is closing. Without a data directory, nothing can return to its slots.
   */
  public void end() {
    ending = true;
  }

  boolean isDiscarded() {
    return ending && file == null;
  }

  /** Returns the kept volumes of a swarm without a data directory, as a set that nodes add to. */
  Set<String> transientVolumes() {
    return transientVolumes;
  }
}
