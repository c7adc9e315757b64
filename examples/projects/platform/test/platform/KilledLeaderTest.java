package platform;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills the leader's process, including its tasks, at each step of a release under load. By default
 * the test covers the first four steps once. With {@code -Dplatform.rounds=10} it covers all steps
 * ten times, including the moments just after a deployment and an abort.
 */
class KilledLeaderTest {
  private static final int ROUNDS = Integer.getInteger("platform.rounds", 0);
  private static final String SHOP = "/acme/shop";

  /** The step of a release at which the test kills the leader. */
  private enum Step {
    MIGRATION_RUNS,
    CANARY_STARTS,
    PROMOTION_AWAITED,
    TASKS_ARE_REPLACED,
    JUST_DEPLOYED,
    JUST_ABORTED
  }

  @TempDir Path directory;
  private Members members;
  private int version = 1;
  private String stable = "shop:1";
  private JsonNode bill;

  /**
   * The lower bound for the number of connections on the bill, summed over all steps so far. The
   * upper bound is {@code most}.
   */
  private long least;

  private long most;

  @Test
  void releaseAndBillSurviveTheLeader() throws Exception {
    try (Members started = new Members(directory)) {
      members = started;
      members.awaitAll();
      for (String tenant : List.of("/acme", "/other")) {
        assertThat(members.call("PUT", tenant).status()).isEqualTo(200);
      }
      launch("/other/shop", 0);
      launch(SHOP, 1);

      for (int i = 0; i < (ROUNDS == 0 ? 4 : ROUNDS * Step.values().length); i++) {
        Step step = Step.values()[i % Step.values().length];
        // On an overloaded machine a release can lose a node and be aborted before it reaches the
        // step, so retry.
        for (int attempt = 1; !release(step); attempt++) {
          assertThat(attempt).as("releases that ended before " + step).isLessThan(3);
        }
      }

      assertThat(stable).as("the release in force").isNotEqualTo("shop:1");
      members.await("sleep", () -> status("/other/shop"), it -> it.get("running").isEmpty());
      members.await(
          "wake", () -> members.visit("shop.other.localhost"), it -> it.endsWith("shop:0\n"));
      members.await(
          "a refusal", () -> members.visit("no.acme.localhost"), it -> it.contains(" 404 "));
    }
  }

  private void launch(String app, int first) throws InterruptedException {
    assertThat(deploy(app, first).status()).isEqualTo(200);
    members.await("the first release", () -> status(app), KilledLeaderTest::isWhole);
  }

  /**
   * Deploys a new version, kills the leader at the given step, and checks the release and the bill
   * afterwards. Returns false if the release ended before it reached the step.
   */
  private boolean release(Step step) throws Exception {
    String image = "shop:" + ++version;
    Load load = new Load(members, "shop.acme.localhost");
    boolean reached;
    try (load) {
      members.await("load", load.answered::get, count -> count >= 20);
      reached = advanceTo(step);
      if (reached) {
        long sampled = load.answered.get();
        awaitBill(least + sampled);
        int leader = members.leader();
        if (step == Step.JUST_DEPLOYED) {
          assertThat(deploy(SHOP, version).status()).isEqualTo(200);
        } else if (step == Step.JUST_ABORTED) {
          members.call("POST", SHOP + "/abort");
        }
        members.kill(leader);
        // Connections since the last usage sample may be lost with the leader. The release stays at
        // its step until another process becomes the leader.
        least -= load.begun.get() - sampled;
        members.await("a new leader", () -> status(SHOP), it -> it.has("stage"));
        members.start(leader);
      }
      Files.deleteIfExists(gate("migrate"));
      Files.deleteIfExists(gate("serve"));
      String before = stable;
      stable = finish(step).get("image").asText();
      assertThat(stable).isIn(step == Step.JUST_ABORTED ? List.of(before) : List.of(before, image));
      assertThat(load.versions).isSubsetOf(before, image);
      members.awaitAll();
    }

    // Repeat the deployment, as a client does that has not received a response.
    assertThat(deploy(SHOP, version).status()).isEqualTo(200);
    least += load.answered.get();
    most += load.begun.get();
    assertThat(awaitBill(least)).as("connections on the bill").isLessThanOrEqualTo(most);
    assertThat(status(SHOP).get("image").asText()).isEqualTo(stable);
    boolean mayBeSkipped = !stable.equals(image) && (step == Step.JUST_DEPLOYED || !reached);
    assertThat(tasks("migrate")).as("migrations").isBetween(mayBeSkipped ? 0 : 1, 1);
    System.out.printf(
        "%s: %s is in force; %d of %d visits were answered; %d to %d connections are due: %s%n",
        step, stable, load.answered.get(), load.begun.get(), least, most, bill);
    return reached;
  }

  /**
   * Advances a release to the given step, and returns false if the release ends first. {@code
   * JUST_DEPLOYED} and {@code JUST_ABORTED} last only a moment, so for these steps the method stops
   * just before the request.
   */
  private boolean advanceTo(Step step) throws Exception {
    if (step == Step.JUST_DEPLOYED) {
      return true;
    } else if (step == Step.MIGRATION_RUNS) {
      Files.createFile(gate("migrate"));
    } else if (step == Step.CANARY_STARTS) {
      Files.createFile(gate("serve"));
    }
    assertThat(deploy(SHOP, version).status()).isEqualTo(200);
    Callable<Boolean> ready = () -> stage().equals("READY");
    return switch (step) {
      case MIGRATION_RUNS -> reaches(() -> tasks("migrate") > 0);
      case CANARY_STARTS -> reaches(() -> tasks("serve") > 0);
      case TASKS_ARE_REPLACED -> reaches(ready) && promoteUntilATaskWaits();
      default -> reaches(ready);
    };
  }

  private boolean promoteUntilATaskWaits() throws Exception {
    Files.createFile(gate("serve"));
    int canaries = tasks("serve");
    members.call("POST", SHOP + "/promote");
    return reaches(() -> stage().equals("ROLLING") && tasks("serve") > canaries);
  }

  private boolean reaches(Callable<Boolean> step) throws Exception {
    members.await("the step", () -> step.call() || stage().equals("DONE"), done -> done);
    return !stage().equals("DONE");
  }

  /**
   * Waits until the release has ended and returns the app's status. Promotes the release if it is
   * waiting for promotion.
   */
  private JsonNode finish(Step step) throws InterruptedException {
    return members.await(
        "the end of the release after " + step,
        () -> {
          if (stage().equals("READY")) {
            members.call("POST", SHOP + "/promote");
          }
          return status(SHOP);
        },
        KilledLeaderTest::isWhole);
  }

  private static boolean isWhole(JsonNode status) {
    JsonNode image = status.get("image");
    return status.get("stage").asText().equals("DONE")
        && status.get("running").toString().equals("[" + image + "," + image + "," + image + "]");
  }

  /**
   * Waits until the bill shows at least this many connections, and returns the number that it
   * shows. Also asserts that no total on the bill decreases in the meantime.
   */
  private long awaitBill(long connections) throws InterruptedException {
    members.await(
        connections + " connections on the bill",
        () -> {
          JsonNode next = members.call("GET", "/acme").json().get("used");
          if (bill != null) {
            for (String sum : List.of("connections", "cpuMillis", "gibSeconds")) {
              assertThat(next.get(sum).asDouble())
                  .as(sum)
                  .isGreaterThanOrEqualTo(bill.get(sum).asDouble());
            }
            assertThat(until(next)).isAfterOrEqualTo(until(bill));
          }
          return bill = next;
        },
        it -> it.get("connections").asLong() >= connections);
    return bill.get("connections").asLong();
  }

  private static Instant until(JsonNode bill) {
    return Instant.parse(bill.get("until").asText());
  }

  private Members.Answer deploy(String app, int number) throws InterruptedException {
    String release = "{\"image\":\"shop:" + number + "\",\"replicas\":3}";
    return members.call("PUT", app, release, "release-" + number);
  }

  private JsonNode status(String app) throws InterruptedException {
    return members.call("GET", app).json();
  }

  private String stage() throws InterruptedException {
    return status(SHOP).get("stage").asText();
  }

  private Path gate(String kind) {
    return directory.resolve(kind + "-" + version + ".closed");
  }

  /**
   * Returns how many tasks of the newest release have started the given phase, "migrate" or
   * "serve".
   */
  private int tasks(String kind) throws IOException {
    Path file = directory.resolve(kind + "-" + version);
    return Files.exists(file) ? Files.readAllLines(file).size() : 0;
  }
}
