package io.swarm4j.store.internal.file;

import io.swarm4j.store.internal.CorruptDataException;
import io.swarm4j.store.internal.NewerDataException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * The 32-byte header of every segment and snapshot file. It holds the file type, the format
 * version, a checksum, an index and a term. All format versions use this layout.
 *
 * @param index the index of a segment's first record, or of the last record that a snapshot covers
 * @param term the term of a snapshot, or 0 for a segment
 */
record FileHeader(Kind kind, long index, long term) {
  static final int BYTES = 32;

  private static final int MAGIC_BYTES = 8;
  private static final int VERSION_AT = 8;
  private static final int CHECKSUM_AT = 12;
  private static final int INDEX_AT = 16;
  private static final int TERM_AT = 24;
  private static final int VERSION = 1;

  /** The file types, each identified by its magic bytes. */
  enum Kind {
    SEGMENT("SW4J-LOG", "a segment of a Swarm4J log"),
    SNAPSHOT("SW4J-SNP", "a Swarm4J snapshot");

    @SuppressWarnings("ImmutableEnumChecker") // The array is never changed.
    private final byte[] magic;

    private final String text;

    Kind(String magic, String text) {
      this.magic = magic.getBytes(StandardCharsets.US_ASCII);
      this.text = text;
    }
  }

  ByteBuffer toBytes() {
    ByteBuffer bytes = ByteBuffer.allocate(BYTES);
    bytes.put(kind.magic).putInt(VERSION).putInt(0).putLong(index).putLong(term);
    return bytes.putInt(CHECKSUM_AT, checksum(bytes)).flip();
  }

  /**
   * Parses the header at the start of a file.
   *
   * @throws DamageException if the header is damaged, or does not match the file's type or name
   * @throws CorruptDataException if the file was written in a newer format version
   */
  static FileHeader read(Kind kind, String file, ByteBuffer bytes, long nameIndex) {
    if (bytes.limit() < BYTES) {
      throw new DamageException(file, bytes.limit(), "the file ends within its header");
    }
    byte[] magic = new byte[MAGIC_BYTES];
    bytes.get(0, magic);
    if (!Arrays.equals(magic, kind.magic)) {
      throw new DamageException(
          file, 0, "this is not " + kind.text + ", or its first bytes are damaged");
    }
    if (bytes.getInt(CHECKSUM_AT) != checksum(bytes)) {
      throw new DamageException(file, 0, "the header does not match its checksum");
    }
    int version = bytes.getInt(VERSION_AT);
    if (version != VERSION) {
      throw NewerDataException.format(file, version, VERSION);
    }
    FileHeader header = new FileHeader(kind, bytes.getLong(INDEX_AT), bytes.getLong(TERM_AT));
    if (header.index != nameIndex) {
      throw new DamageException(
          file,
          INDEX_AT,
          "the header has index "
              + header.index
              + ", which does not match the file name; the file was renamed");
    }
    return header;
  }

  private static int checksum(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.array(), bytes.arrayOffset(), CHECKSUM_AT);
    crc.update(bytes.array(), bytes.arrayOffset() + INDEX_AT, BYTES - INDEX_AT);
    return (int) crc.getValue();
  }
}
