package io.swarm4j.raft.internal.ratis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.os.internal.SafeFile;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;

/**
 * Stores a member's term and vote in the file and format of Ratis, in place of Ratis's own writer.
 * That writer renames its temporary file even after a failed write, which destroys the earlier
 * vote. It also leaves the directory unsynced, and reports a failure only to the calling peer.
 */
public final class VoteFile implements RaftStorageMetadataFile {
  public static final String NAME = "raft-meta";

  private final Path file;
  private final Consumer<IOException> onFailure;
  private volatile RaftStorageMetadata stored;

  private VoteFile(Path file, RaftStorageMetadata stored, Consumer<IOException> onFailure) {
    this.file = file;
    this.stored = stored;
    this.onFailure = onFailure;
  }

  /** Replaces the writer of a storage that Ratis has opened, but has not used yet. */
  @SuppressWarnings("unchecked") // Ratis reads the reference only through the interface.
  public static void install(RaftStorage storage, Consumer<IOException> onFailure)
      throws IOException {
    Path file = storage.getStorageDir().getCurrentDir().toPath().resolve(NAME);
    VoteFile own = new VoteFile(file, storage.getMetadataFile().getMetadata(), onFailure);
    RatisInternals ratis = RatisInternals.resolve();
    try {
      ((AtomicReference<Object>) ratis.metaFileReference.get(ratis.metaFile.get(storage))).set(own);
      if (storage.getMetadataFile() != own) {
        throw new IllegalStateException("the writer of " + NAME + " cannot be replaced");
      }
    } catch (IllegalAccessException | RuntimeException changed) {
      throw RatisInternals.unsupported(changed);
    }
  }

  @Override
  public RaftStorageMetadata getMetadata() {
    return stored;
  }

  @Override
  public void persist(RaftStorageMetadata next) throws IOException {
    try {
      synchronized (this) {
        if (!next.equals(stored)) {
          write(file, next.getTerm(), next.getVotedFor().toString());
          stored = next;
        }
      }
    } catch (IOException failed) {
      onFailure.accept(failed);
      throw failed;
    }
  }

  /** Replaces the file durably. The vote is an empty string if the member has not voted. */
  public static void write(Path file, long term, String vote) throws IOException {
    SafeFile.write(file, ("term=" + term + "\nvotedFor=" + vote + "\n").getBytes(UTF_8));
  }

  /** Returns the stored term, or -1 if the file is incomplete. */
  public static long readTerm(Path file) throws IOException {
    String text = new String(Files.readAllBytes(file), UTF_8);
    Properties stored = new Properties();
    try {
      stored.load(new StringReader(text));
    } catch (IllegalArgumentException malformed) {
      return -1;
    }
    String term = stored.getProperty("term", "");
    return text.endsWith("\n") && term.matches("\\d{1,18}") && stored.containsKey("votedFor")
        ? Long.parseLong(term)
        : -1;
  }
}
