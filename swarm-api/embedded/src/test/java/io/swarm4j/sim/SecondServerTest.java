package io.swarm4j.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.model.UpdateStatus;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that a server never runs twice on its data, and that other sharing needs no label. */
class SecondServerTest extends VolumeFixture {

  @ParameterizedTest
  @CsvSource({"db, 1", "app, 2"})
  void aStartFirstUpdateStopsOnlyAServerFirst(String image, int running) {
    createOn("w1", DB.withImage(image).withUpdate(UpdatePolicy.builder().order(UpdateOrder.START_FIRST).build()));

    user.services().update("db", spec -> spec.withImage(image + ":2"));
    sim.pass(Duration.ofSeconds(4));
    assertThat(cluster.runtime("w1").running()).isEqualTo(running);

    settle();
    assertThat(hosts("db")).containsExactly("w1");
    assertThat(user.services().get("db").updateStatus().state()).isEqualTo(UpdateStatus.State.COMPLETED);
  }

  @Test
  void aWithdrawnServerOnAFolderGetsItsGracePeriod() {
    actAsOperator();
    ConfirmedRows rows = new ConfirmedRows(sim, user);
    createOn("w1", mounting(DB, FOLDER));
    cluster.network().partition(List.of("w1"), List.of("m1"));
    settle();
    user.services().remove("db");
    create(mounting(DB, FOLDER));

    cluster.network().heal();
    settle();

    assertThat(rows.flaws).isEmpty();
    assertThat(hosts("db")).containsExactly("w1");
  }
}
