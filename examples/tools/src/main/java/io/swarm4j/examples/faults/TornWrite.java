package io.swarm4j.examples.faults;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.SizeInBytes;

/** Appends a random part of a new entry to a stopped member's log, as a power failure would. */
final class TornWrite {
  private static final int SECTOR = 512;
  private static final int HEADER_BYTES = 8;

  private TornWrite() {}

  /**
   * Tears the log in a data directory, and returns false if the log has no open segment with
   * entries.
   */
  static boolean appendTo(Path directory, Random random) throws IOException {
    Path file;
    try (Stream<Path> files = Files.walk(directory.resolve("raft"))) {
      file =
          files.filter(each -> each.toString().contains("log_inprogress")).findAny().orElse(null);
    }
    if (file == null || Files.size(file) == 0) {
      return false;
    }
    List<LogEntryProto> entries = new ArrayList<>();
    LogSegment.readSegmentFile(
        file.toFile(),
        LogSegmentPath.matchLogSegment(file).getStartEnd(),
        SizeInBytes.valueOf("8MB"),
        CorruptionPolicy.WARN_AND_RETURN,
        null,
        entries::add);
    if (entries.isEmpty()) {
      return false;
    }
    long start = HEADER_BYTES;
    for (LogEntryProto entry : entries) {
      start += frame(entry).length;
    }
    byte[] frame = frame(successor(entries.get(entries.size() - 1), random));
    int lost = random.nextInt(frame.length - Integer.BYTES);
    for (int from = 0, to; from < frame.length; from = to) {
      to = (int) Math.min(frame.length, from + SECTOR - (start + from) % SECTOR);
      if (random.nextBoolean() || (from <= lost && lost < to)) {
        Arrays.fill(frame, from, to, (byte) 0);
      }
    }
    try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
      out.seek(start);
      out.write(frame);
    }
    return true;
  }

  private static LogEntryProto successor(LogEntryProto last, Random random) {
    byte[] data = new byte[4_000 + random.nextInt(16_000)];
    random.nextBytes(data);
    return LogEntryProto.newBuilder()
        .setTerm(last.getTerm())
        .setIndex(last.getIndex() + 1)
        .setStateMachineLogEntry(
            StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(data)))
        .build();
  }

  /** Returns an entry with its length and checksum, as Ratis stores it. */
  private static byte[] frame(LogEntryProto entry) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    entry.writeDelimitedTo(bytes);
    CRC32C checksum = new CRC32C();
    checksum.update(bytes.toByteArray());
    new DataOutputStream(bytes).writeInt((int) checksum.getValue());
    return bytes.toByteArray();
  }
}
