package io.swarm4j.store.internal.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SwarmException;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.store.internal.StoredHistory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HistoryRoomTest {
  private final Service web = Service.create(new ServiceId(1, 2), ServiceSpec.of("web", "nginx"));
  private final View state =
      new LogEntry(1, 1, Instant.EPOCH, List.of(web), List.of()).appliedTo(View.EMPTY);

  @TempDir private Path directory;

  @Test
  void aStateWhoseHistoryCannotBeWrittenIsWrittenWithoutIt() throws IOException {
    assertThat(StoredHistory.sinceTime(state)).isEqualTo(Instant.EPOCH);

    View written =
        HistoryRoom.write(
            state,
            directory,
            each -> {
              if (StoredHistory.sinceTime(each).equals(Instant.EPOCH)) {
                throw new SwarmException("it is damaged");
              }
              return each;
            });

    assertThat(written.services()).containsExactly(web);
  }

  @Test
  void writeThatAlsoFailsWithoutHistoryThrows() {
    assertThatThrownBy(() ->
            HistoryRoom.write(
                state,
                directory,
                each -> {
                  throw new IOException("the disk is full");
                }))
        .hasMessage("the disk is full");
  }
}
