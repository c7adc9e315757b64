package io.swarm4j.node;

import static io.swarm4j.Records.Codec.TEXT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.swarm4j.Records;
import io.swarm4j.Swarm;
import io.swarm4j.model.NetworkSpec;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what an embedded swarm still knows after it is reopened from its data directory. */
@Tag("slow")
@Timeout(300)
class ReopenedStateTest {
  @TempDir private Path directory;

  private Swarm open(int managers) {
    return Swarm.builder()
        .managers(managers)
        .dataDirectory(directory)
        .startTimeout(TestNodes.LIMIT)
        .image("idle", task -> task.awaitStop())
        .start();
  }

  @Test
  void labelsThatDifferOnlyInHalfAnEmojiLeaveTheLogReadable() {
    try (Swarm swarm = open(1)) {
      swarm
          .services()
          .create(TestNodes.idle("web", 0).withLabels(Map.of("a\uD83C", "1", "a\uD83D", "2")));
    }
    try (Swarm swarm = open(1)) {
      assertThat(swarm.services().get("web").spec().labels()).isEqualTo(Map.of("a?", "2"));
    }
  }

  @Test
  void requestIdsAndAddressesStayTakenWhenTheNumberOfManagersChanges() {
    List<Object> addresses = new ArrayList<>();
    for (int managers : List.of(1, 3, 1)) {
      try (Swarm swarm = open(managers)) {
        Records<String> visits = swarm.records("visit", TEXT);
        swarm.transact(
            "once",
            tx -> {
              tx.put(visits, "v" + tx.list(visits).size(), "");
              tx.apply(NetworkSpec.overlay("net"));
            });
        assertThat(visits.list()).hasSize(1);

        String name = "web" + addresses.size();
        swarm.services().create(TestNodes.idle(name, 0).withNetwork("net"));
        ThreeMembers.eventually(
            () -> addresses.add(swarm.services().get(name).endpoint().virtualIps().get(0)));
      }
    }
    assertThat(addresses).hasSize(3).doesNotHaveDuplicates();
  }

  /** An interrupt closes any file channel that the interrupted thread uses. */
  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void anInterruptedThreadThatWritesAndClosesLosesNoConfirmedWrite(int managers) {
    try (Swarm swarm = open(managers)) {
      Records<String> notes = swarm.records("note", TEXT);
      Thread.currentThread().interrupt();
      var _ = catchThrowable(() -> notes.put("uncertain", ""));
      assertThat(Thread.interrupted()).isTrue();
      notes.put("confirmed", "kept");
      Thread.currentThread().interrupt();
    } finally {
      Thread.interrupted();
    }
    try (Swarm swarm = open(managers)) {
      assertThat(swarm.records("note", TEXT).get("confirmed")).isEqualTo("kept");
    }
  }
}
