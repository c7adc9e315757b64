package shop;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Component;

/**
 * Plays the role of a database that all members of the cluster share. The ledger is a file that
 * rejects a write whose fencing token is lower than the highest token seen so far. This keeps out a
 * member that has lost its lease.
 */
@Component
class Ledger {
  private final Path entries;
  private final Path rejected;
  private final Path highestToken;

  Ledger(@Value("${shop.ledger}") Path directory) throws IOException {
    entries = Files.createDirectories(directory).resolve("ledger.txt");
    rejected = directory.resolve("rejected.txt");
    highestToken = directory.resolve("ledger.token");
  }

  /**
   * Appends an entry to the ledger. The token check and the write happen under one file lock, as
   * they would in one database transaction.
   *
   * @throws IllegalStateException if a higher token has already been used
   */
  synchronized void book(long token, String entry) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(highestToken.toFile(), "rw");
        FileLock lock = file.getChannel().lock()) {
      long highest = file.length() == 0 ? 0 : file.readLong();
      if (token < highest) {
        Files.writeString(rejected, token + " " + entry + "\n", CREATE, APPEND);
        throw new IllegalStateException("token " + token + " is older than " + highest);
      }
      file.seek(0);
      file.writeLong(token);
      Files.writeString(entries, token + " " + entry + "\n", CREATE, APPEND);
    }
  }
}
