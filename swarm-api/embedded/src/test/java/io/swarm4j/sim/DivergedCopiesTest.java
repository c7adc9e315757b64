package io.swarm4j.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.MovePolicy;
import io.swarm4j.model.Node;
import io.swarm4j.model.Notice;
import io.swarm4j.model.ScopePolicy;
import io.swarm4j.model.Volume;
import io.swarm4j.store.View;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a user decides about each of two diverged copies, which are on w1 and w2. */
@Tag("slow")
class DivergedCopiesTest extends VolumeFixture {
  /** Lets the database continue on its former copy on w1, while w2 is late after a restore. */
  private void diverge() {
    createOn("w1", DB);
    View backup = cluster.view();
    cluster.powerOff("w1", false);
    moveTo("w2");
    cluster.powerOff("w2", false);
    restore(backup);
    cluster.powerOn("w1");
    settle();
    cluster.powerOn("w2");
    settle();
    assertThat(hosts("db")).containsExactly("w1");
  }

  private void giveUp(String how, String node) {
    switch (how) {
      case "release" -> acme.volumes().release("data@" + node);
      case "delete" -> acme.volumes().delete("data@" + node);
      default -> {
        cluster.powerOff(node, false);
        settle();
        sim.swarm().nodes().remove(node, true);
      }
    }
    settle();
  }

  private void assertAdvisesOnlyToAccept(String service, String... nodes) {
    assertThat(hosts(service)).isEmpty();
    List<String> reports =
        List.of(
            doctor(),
            acme.services().explain(service).toString(),
            acme.volumes().explain("data@" + nodes[0]).toString());
    assertThat(reports)
        .allSatisfy(text ->
            assertThat(text)
                .contains("has diverged", "swarm4j volume accept --scope acme data@")
                .contains(Stream.of(nodes).map(node -> "on node " + node).toList())
                .doesNotContain("volume rm", "release the", "prefers"));
  }

  static Stream<Arguments> waysToGiveUp() {
    return Stream.of("release", "delete")
        .flatMap(how ->
            Stream.of("w1", "w2")
                .flatMap(node ->
                    Stream.of("accept", "release").map(next -> Arguments.of(how, node, next))));
  }

  @ParameterizedTest
  @MethodSource("waysToGiveUp")
  void aTaskWaitsForADecisionAboutTheOtherCopy(String how, String node, String decision) {
    String other = node.equals("w1") ? "w2" : "w1";
    diverge();
    scale(0);
    scale(1);
    assertAdvisesOnlyToAccept("db", "w1", "w2");

    giveUp(how, node);
    cluster.deposeLeader();
    settle();
    assertAdvisesOnlyToAccept("db", other);

    if (decision.equals("accept")) {
      acme.volumes().accept("data", other);
      settle();
      assertThat(hosts("db")).containsExactly(other);
    } else {
      giveUp("release", other);
      assertThat(hosts("db")).hasSize(1);
    }
    assertThat(doctor()).doesNotContain("diverged");
  }

  @ParameterizedTest
  @ValueSource(strings = {"w1", "w2"})
  void removingTheNodeOfOneCopyDoesNotGiveUpTheOther(String node) {
    sim.swarm()
        .scopes()
        .setPolicy(
            "acme",
            ScopePolicy.NONE
                .withLocalData(MovePolicy.LocalData.REQUIRES)
                .withAwaitsRemovedNodes(false));
    String other = node.equals("w1") ? "w2" : "w1";
    diverge();
    scale(0);

    giveUp("remove the node", node);
    scale(1);

    assertAdvisesOnlyToAccept("db", other);
  }

  @ParameterizedTest
  @ValueSource(strings = {"renamed", "other slot", "reader", "missing disk", "restore"})
  void theOtherCopyOutlastsWhatHappensBeforeTheRelease(String event) {
    diverge();
    scale(0);
    View backup = cluster.view();
    String service = event.equals("renamed") ? "pg" : "db";
    switch (event) {
      case "renamed" -> {
        acme.services().remove("db");
        acme.services().create(DB.withName("pg").withReplicas(0));
      }
      case "other slot" -> {
        set("m1", Node.Availability.PAUSE);
        scale(2);
        assertThat(hosts("db")).containsExactly("w2");
        scale(0);
      }
      case "reader" -> {
        createOn("w2", preferring(READER));
        assertThat(hosts("reader")).containsExactly("w2");
      }
      case "missing disk" -> {
        disk("w2").clear();
        settle();
      }
      default -> restore(backup);
    }

    giveUp("release", "w1");
    copyTo("w2");
    scale(service, 1);

    assertThat(hosts(service)).isEmpty();
    assertThat(doctor()).contains("the copy of volume data on node w2 has diverged");
    acme.volumes().accept("data", "w2");
    settle();
    assertThat(hosts(service)).containsExactly("w2");
  }

  @Test
  void aTaskWhoseHomeIsDownIsNotAdvisedToReleaseEither() {
    diverge();
    cluster.powerOff("w1", false);
    settle();

    assertAdvisesOnlyToAccept("db", "w1", "w2");
  }

  @Test
  void aServiceThatPrefersItsDataGetsANoticeWithBothNodes() {
    diverge();
    acme.services().update("db", VolumeFixture::preferring);
    settle();

    assertNotice(
        Notice.Kind.DATA_LEFT_BEHIND, "db", "on node w1 has diverged from the copy on node w2");
    assertThat(notices(Notice.Kind.DATA_LEFT_BEHIND))
        .allSatisfy(
            notice -> assertThat(notice.remedy()).endsWith("accept --scope acme data@w1 NODE"));
  }

  @Test
  void aCopyThatAUserHasDecidedAgainstCausesNoFurtherWait() {
    diverge();
    acme.volumes().accept("data", "w1");
    scale(0);
    assertThat(doctor()).contains("node w2 holds a copy").doesNotContain("diverged");

    giveUp("release", "w1");
    scale(1);

    assertThat(hosts("db")).hasSize(1);
  }

  @Test
  void acceptingACopyForgetsAnotherThatIsGone() {
    diverge();
    disk("w2").clear();
    settle();

    acme.volumes().accept("data", "w1");

    assertThat(acme.volumes().list()).map(Volume::qualifiedName).containsExactly("data@w1");
  }
}
