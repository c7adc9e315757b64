package io.swarm4j.store.internal.file;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The file operations that the log needs within one directory. Files are identified by name. Tests
 * implement this interface to simulate a disk.
 *
 * <p>Changes to the directory are durable only after {@link #sync}, and file contents only after
 * {@link DiskFile#force}.
 */
interface Disk {

  /** Locks the directory for exclusive use until the returned handle is closed. */
  Closeable lock() throws IOException;

  /**
   * Converts the files of earlier versions to the current layout. The caller must hold the
   * directory lock.
   */
  default void migrate() throws IOException {}

  /** Returns the names of all files, sorted. */
  List<String> list() throws IOException;

  /** Creates an empty file, replacing any existing file with that name. */
  DiskFile create(String name) throws IOException;

  /** Opens an existing file. */
  DiskFile open(String name) throws IOException;

  /** Renames a file atomically, replacing any existing file with the new name. */
  void rename(String from, String to) throws IOException;

  /** Deletes a file if it exists. */
  void delete(String name) throws IOException;

  /** Makes the preceding file creations, renames and deletions durable. */
  void sync() throws IOException;

  /** Returns the path of a file for use in messages. */
  String describe(String name);

  /** An open file. */
  interface DiskFile extends Closeable {

    long size() throws IOException;

    /** Reads from the given position until the buffer is full or the end of the file is reached. */
    void read(ByteBuffer into, long position) throws IOException;

    /** Writes all remaining bytes of the buffer at the given position. */
    void write(ByteBuffer from, long position) throws IOException;

    void truncate(long size) throws IOException;

    /**
     * Makes the written data durable. If {@code metadata} is true, all file metadata is synced too.
     * Otherwise only the metadata needed to read the data is synced.
     */
    void force(boolean metadata) throws IOException;

    @Override
    void close() throws IOException;
  }
}
