package io.swarm4j.store.internal.file;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Writes and reads snapshot files. */
final class Snapshots {

  private Snapshots() {}

  /**
   * Writes a snapshot and verifies it by reading it back. When this method returns, the snapshot
   * exists durably under its final name.
   */
  static void write(Disk disk, long index, long term, SnapshotWriter writer) throws IOException {
    String name = FileNames.snapshot(index);
    String unfinished = name + FileNames.UNFINISHED;
    try (Disk.DiskFile file = disk.create(unfinished)) {
      file.write(new FileHeader(FileHeader.Kind.SNAPSHOT, index, term).toBytes(), 0);
      SnapshotOutput out = new SnapshotOutput(file);
      writer.write(out);
      out.finish();
      file.force(true);
    }
    read(disk, unfinished, index, (_, _, state) -> state.drain());
    disk.rename(unfinished, name);
    disk.sync();
  }

  /**
   * Verifies the checksums of a whole snapshot.
   *
   * @throws DamageException if any part of the snapshot is damaged
   */
  static void verify(Disk disk, long index) throws IOException {
    read(disk, FileNames.snapshot(index), index, (_, _, state) -> state.drain());
  }

  /**
   * Passes a snapshot to {@code replay}, and returns the snapshot's term.
   *
   * @throws DamageException if any part of the snapshot is damaged, possibly after earlier parts
   *     were delivered
   */
  static long replay(Disk disk, long index, Replay replay) throws IOException {
    return read(
        disk,
        FileNames.snapshot(index),
        index,
        (at, term, state) -> {
          replay.snapshot(at, term, state);
          state.drain();
        });
  }

  private static long read(Disk disk, String name, long index, Reader reader) throws IOException {
    String path = disk.describe(name);
    try (Disk.DiskFile file = disk.open(name)) {
      ByteBuffer bytes = ByteBuffer.allocate(FileHeader.BYTES);
      file.read(bytes, 0);
      FileHeader header = FileHeader.read(FileHeader.Kind.SNAPSHOT, path, bytes.flip(), index);
      reader.read(index, header.term(), new SnapshotInput(path, file));
      return header.term();
    }
  }

  /** A callback that consumes the body of a snapshot. */
  private interface Reader {
    void read(long index, long term, SnapshotInput state) throws IOException;
  }
}
