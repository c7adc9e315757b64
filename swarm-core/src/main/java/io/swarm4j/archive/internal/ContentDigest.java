package io.swarm4j.archive.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/**
 * Summarizes the names, link targets and contents in an archive, to detect a faulty or changed
 * copy.
 *
 * <p>The digest is a sum, so it depends neither on the order of the entries nor on which name of a
 * hard link comes first. It ignores owners, modes and times, which not every node can set. This
 * class is not thread-safe.
 */
public final class ContentDigest {
  private final byte[] buffer = new byte[64 * 1024];
  private final MessageDigest hash;
  private BigInteger files = BigInteger.ZERO;
  private BigInteger folders = BigInteger.ZERO;

  public ContentDigest() {
    try {
      hash = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException required) {
      throw new IllegalStateException(required);
    }
  }

  /** Reads a whole archive, and returns its digest. */
  public static ContentDigest of(Archive archive) throws IOException {
    ContentDigest digest = new ContentDigest();
    digest.watch(archive).forEach((_, _) -> {});
    return digest;
  }

  /** Returns the same archive, whose entries are added to this digest as they pass. */
  public Archive watch(Archive archive) {
    return sink ->
        archive.forEach((entry, content) -> {
          CRC32C checksum = new CRC32C();
          InputStream checked = new CheckedInputStream(content, checksum);
          sink.add(entry, checked);
          while (checked.read(buffer) >= 0) {
            // The sink may have left bytes unread.
          }
          add(entry, checksum.getValue());
        });
  }

  private void add(TarEntry entry, long checksum) {
    if (entry.kind() == TarEntry.Kind.FOLDER) {
      folders = folders.add(hash("/" + entry.path()));
      return;
    }
    files = files.add(hash("/" + entry.path()));
    if (entry.kind() != TarEntry.Kind.HARD_LINK) {
      // Java cannot create a link with a redundant slash.
      String link = entry.link().isEmpty() ? "" : entry.link().replaceAll("/+(?=/)|(?<=.)/$", "");
      files = files.add(hash(entry.kind() + " " + entry.size() + " " + checksum + " " + link));
    }
  }

  private BigInteger hash(String raw) {
    return new BigInteger(1, hash.digest(raw.getBytes(ISO_8859_1)), 0, 16);
  }

  /** Compares everything but the folders, which an archive need not list. */
  public boolean hasFilesOf(ContentDigest other) {
    return files.equals(other.files);
  }

  /** Returns the digest of all entries. Its form is stored, and must not change. */
  @Override
  public String toString() {
    return files.add(folders).toString(16);
  }
}
