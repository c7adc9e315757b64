package io.swarm4j.raft.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.os.internal.SafeFile;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.CorruptDataException;
import io.swarm4j.store.internal.NewerDataException;
import io.swarm4j.store.internal.seal.Seal;
import io.swarm4j.store.internal.seal.SealedState;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.util.MD5FileUtil;

/** Reads and writes files that contain an {@linkplain SealedState encrypted state}. */
final class SnapshotFile {
  private final SealedState format;

  SnapshotFile(Seal seal) {
    this.format = new SealedState(seal);
  }

  /** Writes a state to a file, syncs the file, and returns its MD5 digest. */
  MD5Hash write(Path file, View state) throws IOException {
    MessageDigest digest = MD5FileUtil.newMD5();
    try (FileOutputStream disk = new FileOutputStream(file.toFile())) {
      format.write(state, new DigestOutputStream(disk, digest));
      disk.getFD().sync();
    }
    return MD5Hash.newInstance(digest.digest());
  }

  /**
   * Stores a snapshot's digest beside it, and syncs the folder. Ratis's writer can leave an empty
   * file.
   */
  static void writeDigest(Path snapshot, MD5Hash digest) throws IOException {
    String name = FileTrees.name(snapshot);
    SafeFile.write(
        snapshot.resolveSibling(name + LogFiles.CHECKSUM),
        (digest + " *" + name + "\n").getBytes(UTF_8));
  }

  /**
   * Writes a state to a file, and checks that the file returns the same bytes. Deletes the file
   * after a failure. The check does not decode the state, because a second copy might not fit in
   * the heap.
   */
  void writeAndReadBack(Path file, View state) throws IOException {
    try {
      if (!write(file, state).equals(MD5FileUtil.computeMd5ForFile(file.toFile()))) {
        throw new IOException("the disk has returned other bytes than were written");
      }
    } catch (IOException failed) {
      if (Files.isRegularFile(file)) {
        Files.delete(file);
      }
      throw failed;
    }
  }

  /**
   * Reads a state from a file.
   *
   * @throws CorruptDataException if the file is truncated or damaged; the message gives the file
   *     and the position
   */
  View read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return format.read(in);
    } catch (NewerDataException newer) {
      throw newer.in(file);
    } catch (CorruptDataException damage) {
      throw new CorruptDataException(
          "snapshot "
              + file
              + " cannot be read: "
              + damage.getMessage()
              + ". "
              + DamageErrors.REMEDY,
          damage);
    }
  }
}
