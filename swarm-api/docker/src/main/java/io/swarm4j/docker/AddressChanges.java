package io.swarm4j.docker;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Tells from the kernel's tables whether the addresses of this host may have changed, which is much
 * cheaper than the process that lists them. Blocks; not thread-safe.
 */
final class AddressChanges {
  /** The tables lack the scope and the interface of an IPv4 address. */
  static final int MAX_SKIPPED = 30;

  /** The table of a router is not worth reading. */
  private static final int MAX_BYTES = 64 << 10;

  private final Path tables;
  private @Nullable String known;
  private int skipped;

  /** Reads the files in {@code tables}, which is {@code /proc/net}. */
  AddressChanges(Path tables) {
    this.tables = tables;
  }

  /** Runs {@code list}, unless the tables are as they were when it last succeeded. */
  void ifChanged(Runnable list) {
    String present = read();
    if (present == null || !present.equals(known) || ++skipped > MAX_SKIPPED) {
      list.run();
      known = present;
      skipped = 0;
    }
  }

  private @Nullable String read() {
    Path ipv6 = tables.resolve("if_inet6");
    try (InputStream ipv4 = Files.newInputStream(tables.resolve("fib_trie"))) {
      byte[] table = ipv4.readNBytes(MAX_BYTES);
      if (table.length == MAX_BYTES) {
        return null;
      }
      return new String(table, ISO_8859_1)
          + (Files.exists(ipv6) ? Files.readString(ipv6, ISO_8859_1) : "");
    } catch (IOException unreadable) {
      return null;
    }
  }
}
