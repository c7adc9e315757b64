package io.swarm4j.raft.internal.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotFailuresTest {
  private final List<Throwable> reported = new ArrayList<>();
  private final SnapshotFailures failures = new SnapshotFailures(reported::add);

  @Test
  void thirdFailureOfTheDiskSinceTheLastInstallationIsReported(@TempDir Path directory) {
    Throwable failure = new IOException(catchThrowable(() -> Files.createFile(directory)));

    failures.failed(failure);
    failures.installed();
    failures.failed(failure);
    failures.failed(failure);
    assertThat(reported).isEmpty();

    failures.failed(failure);
    assertThat(reported).containsExactly(failure);
  }

  @Test
  void errorsOfTheProtocolAreNotBlamedOnTheDisk() {
    for (int i = 0; i < 10; i++) {
      failures.failed(new IOException("Snapshot request already failed at chunk index 1"));
    }

    assertThat(reported).isEmpty();
  }
}
