package io.swarm4j.node.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.TextChecksum;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Describes a backup in plain text, which follows the last encrypted block of the file. A node can
 * therefore compare a new backup with the earlier one, whose key it does not have. A restore
 * ignores the summary, in every version.
 *
 * @param complete whether the backup holds every write that was confirmed before {@code time}
 * @param counts the numbers of the objects, as text
 */
record BackupSummary(String swarm, Instant time, long revision, boolean complete, String counts) {
  private static final String MARK = "\nSwarm4J backup summary\n";
  private static final int MAX_BYTES = 1024;

  static BackupSummary of(View state, Instant time, boolean complete) {
    return new BackupSummary(
        state.cluster().id().toString(),
        time.truncatedTo(ChronoUnit.SECONDS),
        state.revision(),
        complete,
        count(state));
  }

  static String count(View state) {
    long records = 0;
    for (StoreObject object : state.objects()) {
      if (object instanceof StoredRecord record && !record.kind().startsWith("swarm4j.")) {
        records++;
      }
    }
    return String.format(
        Locale.ROOT,
        "%d nodes, %d services, %d tasks, %d secrets, %d configs, %d networks, %d scopes, %d records",
        state.nodes().size(),
        state.services().size(),
        state.taskCount(),
        state.secrets().size(),
        state.configs().size(),
        state.networks().size(),
        state.scopes().size(),
        records);
  }

  /** Returns the summary at the end of a file, or null if the file has no intact summary. */
  static @Nullable BackupSummary read(Path file) throws IOException {
    String tail;
    try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
      byte[] bytes = new byte[(int) Math.min(MAX_BYTES, in.length())];
      in.seek(in.length() - bytes.length);
      in.readFully(bytes);
      tail = new String(bytes, UTF_8);
    }
    int mark = tail.lastIndexOf(MARK);
    if (mark < 0) {
      return null;
    }
    try {
      String[] lines = TextChecksum.verify(tail.substring(mark + MARK.length())).split("\n");
      return lines.length < 5
          ? null
          : new BackupSummary(
              lines[0],
              Instant.parse(lines[1]),
              Long.parseLong(lines[2]),
              lines[3].equals("complete"),
              lines[4]);
    } catch (IOException | DateTimeException | NumberFormatException damaged) {
      return null;
    }
  }

  /** Appends this summary to a backup, and syncs the file. */
  void appendTo(Path file) throws IOException {
    String text =
        String.join(
            "\n",
            swarm,
            time.toString(),
            Long.toString(revision),
            complete ? "complete" : "own log",
            counts,
            "");
    try (FileOutputStream out = new FileOutputStream(file.toFile(), true)) {
      out.write((MARK + TextChecksum.line(text) + text).getBytes(UTF_8));
      out.getFD().sync();
    }
  }

  /** Returns the sentence that says what an incomplete backup lacks. */
  String warning() {
    return "No majority of the managers has confirmed this backup. It holds everything in one"
        + " manager's log, and lacks any write after revision "
        + revision
        + " that only the other managers have stored.";
  }
}
