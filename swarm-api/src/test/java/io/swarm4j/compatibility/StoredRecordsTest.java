package io.swarm4j.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.StoredRecord;
import java.io.IOException;
import java.io.InputStream;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks the swarm's own records against the bytes in {@code stored-records.txt}. */
class StoredRecordsTest {

  @Test
  void eachOwnerWritesThePinnedBytes() throws Exception {
    assertThat(SampleRecords.write().stream().map(StoredRecordsTest::line))
        .containsExactlyInAnyOrderElementsOf(pinnedLines());
  }

  private static String line(StoredRecord record) {
    StringBuilder value = new StringBuilder();
    for (byte each : record.value().bytes()) {
      value.append(
          each >= ' ' && each <= '~' && each != '%'
              ? String.valueOf((char) each)
              : "%" + HexFormat.of().toHexDigits(each));
    }
    return record.kind() + " \"" + record.scope() + "\" " + record.name() + " \"" + value + "\"";
  }

  private static List<String> pinnedLines() throws IOException {
    try (InputStream file = StoredRecordsTest.class.getResourceAsStream("stored-records.txt")) {
      return new String(file.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> !line.isEmpty() && !line.startsWith("#"))
          .toList();
    }
  }
}
