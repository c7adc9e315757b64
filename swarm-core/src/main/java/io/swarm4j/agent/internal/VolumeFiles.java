package io.swarm4j.agent.internal;

import io.swarm4j.agent.internal.FileRequest.Result;
import io.swarm4j.agent.internal.FileRequest.Target;
import io.swarm4j.agent.internal.VolumeStorage.Layout;
import io.swarm4j.agent.internal.VolumeStorage.Name;
import io.swarm4j.agent.internal.VolumeStorage.User;
import io.swarm4j.archive.internal.Archive;
import io.swarm4j.archive.internal.ConfinedEntries;
import io.swarm4j.archive.internal.ContentDigest;
import io.swarm4j.archive.internal.TarEntry;
import io.swarm4j.archive.internal.TarReader;
import io.swarm4j.archive.internal.TarWriter;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.time.Chance;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Carries out one request for the files of a volume, in the same way on every storage. The methods
 * block.
 *
 * <p>A volume is deleted only if it has the label of the request's transfer, if it has the digest
 * of a copy that a move has left, or if the user has asked to overwrite it.
 */
record VolumeFiles(VolumeStorage storage, Name volume) {
  /** Begins the comment of an archive's root folder. A line with the path of each part follows. */
  private static final String PARTS = "swarm4j parts";

  private static final int FILE_BLOCK = 4096;

  /**
   * Chooses the storage that has the volume or its staging volume, or else the one that suits it.
   */
  static VolumeFiles of(List<VolumeStorage> storages, FileRequest.OfVolume request)
      throws IOException {
    FileRequest.Place place = request.place();
    for (VolumeStorage storage : storages) {
      VolumeFiles files = new VolumeFiles(storage, place.volume());
      if (files.describe().isPresent()
          || (request instanceof FileRequest.Change change
              && files.staging(change.target()).describe().isPresent())) {
        return files;
      }
    }
    return storages.stream()
        .filter(storage -> place.kind().isEmpty() || place.kind().equals(storage.kind()))
        .findFirst()
        .map(storage -> new VolumeFiles(storage, place.volume()))
        .orElseThrow(() ->
            new IOException("the node has no runtime for volumes of the kind " + place.kind()));
  }

  /**
   * Runs a request.
   *
   * @param tasks the ids of the tasks that the agent knows, and therefore stops for a move
   */
  Result run(FileRequest.OfVolume request, Set<String> tasks, InputStream in, OutputStream out)
      throws IOException {
    return switch (request) {
      case FileRequest.Export _ -> read(User::writes, out);
      case FileRequest.Send _ -> read(_ -> true, out);
      case FileRequest.Inspect _ -> {
        requireNoUser(user -> !tasks.contains(user.task()));
        yield new Result("", storage.kind(), owned(layout()));
      }
      case FileRequest.Clear(Target target) -> {
        requireReplaceable(target);
        delete();
        yield Result.NONE;
      }
      case FileRequest.Receive(Target target, Layout layout) ->
          Result.of(create(target, layout, new TarReader(in)));
      case FileRequest.Stage(Target target, Map<String, String> labels) ->
          stage(target, labels, in);
      case FileRequest.Install(Target target, String digest) -> install(target, digest);
      case FileRequest.Discard(Target target, boolean staged) -> {
        for (VolumeFiles files :
            staged ? List.of(staging(target), ballast(target)) : List.of(this)) {
          if (files.isOf(target)) {
            files.delete();
          }
        }
        yield Result.NONE;
      }
    };
  }

  private Result read(Predicate<User> obstructs, OutputStream out) throws IOException {
    List<String> parts = layout().parts();
    requireNoUser(obstructs);
    ContentDigest digest = new ContentDigest();
    TarWriter tar = new TarWriter(out);
    digest
        .watch(storage.read(volume))
        .forEach((entry, content) -> tar.add(withParts(entry, parts), content));
    requireNoUser(obstructs);
    tar.finish();
    return Result.of(digest);
  }

  /** Names the parts in a comment, which other programs ignore, so that a restore creates them. */
  private static TarEntry withParts(TarEntry entry, List<String> parts) {
    if (parts.isEmpty() || !entry.path().isEmpty()) {
      return entry;
    }
    Map<String, String> extras = new TreeMap<>(entry.extras());
    extras.put("comment", TarEntry.raw(PARTS + "\n" + String.join("\n", parts)));
    return entry.withExtras(extras);
  }

  private static Stream<String> partsOf(@Nullable TarEntry first) {
    String comment = first == null ? "" : first.extras().getOrDefault("comment", "");
    return comment.startsWith(PARTS) ? TarEntry.text(comment).lines().skip(1) : Stream.empty();
  }

  private Result stage(Target target, Map<String, String> labels, InputStream in)
      throws IOException {
    requireReplaceable(target);
    Layout former = describe().orElse(new Layout(labels, List.of(), ""));
    TarReader tar = new TarReader(in);
    if (tar.first() == null) {
      throw new IOException("the archive has no entries; to empty a volume, delete it");
    }
    List<String> parts =
        Stream.concat(former.parts().stream(), partsOf(tar.first())).distinct().sorted().toList();
    AtomicLong size = new AtomicLong();
    Archive counted =
        sink ->
            ConfinedEntries.of(tar)
                .forEach((entry, content) -> {
                  size.addAndGet(sizeOnDisk(entry));
                  sink.add(entry, content);
                });
    ContentDigest digest =
        staging(target).create(target, new Layout(former.labels(), parts, ""), counted);
    requireRoom(target, size.get());
    return Result.of(digest);
  }

  private static long sizeOnDisk(TarEntry entry) {
    return Math.ceilDiv(entry.size(), FILE_BLOCK) * FILE_BLOCK;
  }

  /**
   * Checks that the staged files fit on the disk a second time once the volume is deleted. An
   * engine cannot rename a volume or report its free space, so this writes the difference.
   */
  private void requireRoom(Target target, long needed) throws IOException {
    AtomicLong missing = new AtomicLong(needed);
    try {
      storage
          .read(volume)
          .forEach((entry, _) -> {
            if (missing.addAndGet(-sizeOnDisk(entry)) <= 0) {
              throw new EOFException();
            }
          });
    } catch (IOException _) {
      // Enough has been counted, or the volume is missing or damaged and frees only that much.
    }
    if (missing.get() <= 0) {
      return;
    }
    TarEntry file = TarEntry.of("ballast", TarEntry.Kind.FILE, 0600, Instant.EPOCH);
    VolumeFiles ballast = ballast(target);
    try {
      storage.create(
          ballast.volume,
          labelled(new Layout(Map.of(), List.of(), ""), target),
          sink -> sink.add(file.withSize(missing.get()), new Filler(missing.get())));
    } catch (IOException full) {
      throw new IOException(
          "a restore needs room for the archive's files twice: " + full.getMessage(), full);
    }
    ballast.delete();
  }

  /** A number of bytes that no file system can compress. */
  private static final class Filler extends InputStream {
    private final Chance chance = Chance.seeded(0);
    private long left;

    Filler(long size) {
      left = size;
    }

    @Override
    public int read() {
      return read(new byte[1], 0, 1) < 0 ? -1 : 0;
    }

    @Override
    public int read(byte[] into, int offset, int length) {
      int count = (int) Math.min(length, left);
      left -= count;
      ByteBuffer bytes = ByteBuffer.wrap(into, offset, count);
      while (bytes.remaining() >= Long.BYTES) {
        bytes.putLong(chance.nextLong());
      }
      return count == 0 && length > 0 ? -1 : count;
    }
  }

  private Result install(Target target, String digest) throws IOException {
    VolumeFiles staging = staging(target);
    // The staging volume is deleted last, so it is whole unless an earlier attempt wrote the
    // volume.
    boolean isStaged = staging.isOf(target) && (!isOf(target) || staging.has(digest));
    boolean isInstalled;
    if (isStaged) {
      requireReplaceable(target);
      delete();
      isInstalled =
          create(target, staging.layout(), storage.read(staging.volume)).toString().equals(digest);
    } else {
      isInstalled = isOf(target) && has(digest);
    }
    if (!isInstalled) {
      throw new IOException(
          "the staging volume " + staging.volume.name() + " is gone or has changed");
    }
    staging.delete();
    return Result.NONE;
  }

  /** Creates this volume, and returns the digest of what the storage then has. */
  private ContentDigest create(Target target, Layout layout, Archive files) throws IOException {
    ContentDigest sent = new ContentDigest();
    storage.create(volume, labelled(layout, target), sent.watch(files));
    ContentDigest stored = ContentDigest.of(storage.read(volume));
    if (!stored.hasFilesOf(sent)) {
      throw new IOException(
          "the unpacked files differ from the archive; check the node's disk, and that the archive has no path twice");
    }
    return stored;
  }

  private static Layout labelled(Layout layout, Target target) {
    Map<String, String> labels = new TreeMap<>(layout.labels());
    labels.put(FileRequest.TRANSFER, target.transfer());
    return new Layout(labels, layout.parts(), "");
  }

  private void requireReplaceable(Target target) throws IOException {
    Layout present = describe().orElse(null);
    if (present == null) {
      return;
    } else if (!target.overwrites()
        && !isOf(target)
        && (target.left().isEmpty() || !has(target.left()))) {
      throw new IOException(
          "the node has "
              + (target.left().isEmpty() ? "another volume " : "a changed former copy of ")
              + volume.name()
              + "; delete or accept that copy first, or choose another node");
    }
    owned(present);
    requireNoUser(_ -> true);
  }

  private Layout owned(Layout layout) throws IOException {
    if (!layout.foreign().isEmpty()) {
      throw new IOException(
          "the swarm never moves or overwrites volume " + volume.name() + ": " + layout.foreign());
    }
    return layout;
  }

  private void requireNoUser(Predicate<User> obstructs) throws IOException {
    List<String> names = storage.users(volume).stream().filter(obstructs).map(User::name).toList();
    if (!names.isEmpty()) {
      throw new IOException(
          "volume "
              + volume.name()
              + " is in use by container "
              + String.join(", ", names)
              + "; stop that container first");
    }
  }

  private void delete() throws IOException {
    if (Thread.currentThread().isInterrupted()) {
      throw new InterruptedIOException("the transfer was cancelled");
    }
    storage.delete(volume);
  }

  /** Checks whether this volume is known to have a digest. A part of it may be missing. */
  private boolean has(String digest) {
    try {
      return ContentDigest.of(storage.read(volume)).toString().equals(digest);
    } catch (IOException unreadable) {
      return false;
    }
  }

  private boolean isOf(Target target) throws IOException {
    return describe()
        .filter(layout -> target.transfer().equals(layout.labels().get(FileRequest.TRANSFER)))
        .isPresent();
  }

  private Optional<Layout> describe() throws IOException {
    return storage.describe(volume);
  }

  private Layout layout() throws IOException {
    return describe()
        .orElseThrow(() -> new NotFoundException("volume " + volume.name() + " is missing"));
  }

  private VolumeFiles staging(Target target) {
    return beside(EngineVolumeNames.staged(volume.name(), target.transfer()));
  }

  private VolumeFiles ballast(Target target) {
    return beside(EngineVolumeNames.staged(volume.name() + ".room", target.transfer()));
  }

  private VolumeFiles beside(String name) {
    return new VolumeFiles(storage, new Name(volume.scope(), volume.scopeId(), name));
  }
}
