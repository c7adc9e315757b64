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

/** Stands for a database that all members use: a file that refuses tokens of earlier holders. */
@Component
class Ledger {
  private final Path entries;
  private final Path highestToken;

  Ledger(@Value("${shop.ledger}") Path directory) throws IOException {
    entries = Files.createDirectories(directory).resolve("ledger.txt");
    highestToken = directory.resolve("ledger.token");
  }

  /** Checks the token and writes in one step, as a transaction would. */
  synchronized void book(long token, String entry) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(highestToken.toFile(), "rw");
        FileLock lock = file.getChannel().lock()) {
      long highest = file.length() == 0 ? 0 : file.readLong();
      if (token < highest) {
        throw new IllegalStateException("token " + token + " is older than " + highest);
      }
      file.seek(0);
      file.writeLong(token);
      Files.writeString(entries, token + " " + entry + "\n", CREATE, APPEND);
    }
  }
}
