package io.swarm4j.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.swarm4j.agent.internal.DataUse;
import io.swarm4j.agent.internal.VolumeNeeds;
import io.swarm4j.agent.internal.VolumeReport;
import io.swarm4j.model.StoreObject;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.store.internal.LostRevisions;
import io.swarm4j.store.internal.history.Chunk;
import io.swarm4j.store.internal.queue.QueuedRequest;
import io.swarm4j.volume.internal.LastSlots;
import io.swarm4j.volume.internal.ServerClaims;
import io.swarm4j.volume.internal.VolumeProbes;
import io.swarm4j.volume.internal.VolumeTransfer;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares all stored and transmitted types with {@code stored-types.txt}. Each release has its own
 * copy of that file, which never changes.
 */
class StoredTypesTest {
  private static final String TODAY = "stored-types.txt";

  /**
   * The components that were added since the latest release without a feature level, each with the
   * reason why a node of that release does no harm by ignoring it.
   */
  private static final Map<String, String> IGNORABLE =
      Map.of(
          "CopyFacts.found",
          "An older leader chooses between copies by its own rules.",
          "CopyFacts.left",
          "Only a move sets it, which needs level 13.",
          "CopyFacts.mustBeNew",
          "An older node uses a volume that it has, as it did before.",
          "LostRevisions.unreported",
          "An older leader gives no permits, so no server waits for a node.",
          "LostRevisions.suspended",
          "Only a restore sets it, which begins with one manager of this version.",
          "LostRevisions.trusted",
          "It is only listed for the operator.",
          "ToManager.Heartbeat.unreportedWriters",
          "An older leader gives no permits, and an older node reports no server.",
          "ToManager.TaskReport.data",
          "An older leader gives no permits, so the node does not wait for one.",
          "VolumeNeeds.permit",
          "An older node reports no server, and needs no permit.",
          "VolumeNeeds.Need.cache",
          "An older node also requires the caches of a task that requires another volume.");

  private final Schema code = SchemaReader.read(roots());

  /**
   * Returns the top-level types that are encoded. Those of the node protocol are taken from its
   * method descriptors.
   */
  private static Map<String, Class<?>> roots() {
    Map<String, Class<?>> roots = new TreeMap<>();
    roots.put("history.chunk", Chunk.class);
    roots.put("log", LogEntry.class);
    roots.put("record.last-slots", LastSlots.Stops.class);
    roots.put("record.lost-revisions", LostRevisions.class);
    roots.put("record.queued-request", QueuedRequest.class);
    roots.put("record.volume-probe", VolumeProbes.Question.class);
    roots.put("record.volume-transfer", VolumeTransfer.class);
    roots.put("record.server-claim", ServerClaims.Claim.class);
    roots.put("volume.data-use", DataUse.class);
    roots.put("volume.needs", VolumeNeeds.class);
    roots.put("volume.report", VolumeReport.class);
    roots.put("snapshot", StoreObject.class);
    try {
      roots.put("history", Class.forName("io.swarm4j.store.internal.history.Steps"));
      for (Field method :
          Class.forName("io.swarm4j.node.internal.rpc.NodeProtocol").getDeclaredFields()) {
        if (method.getType() == MethodDescriptor.class) {
          Type[] messages = ((ParameterizedType) method.getGenericType()).getActualTypeArguments();
          roots.put("node." + method.getName() + ".request", (Class<?>) messages[0]);
          roots.put("node." + method.getName() + ".response", (Class<?>) messages[1]);
        }
      }
    } catch (ClassNotFoundException moved) {
      throw new AssertionError("say here where it is now", moved);
    }
    return roots;
  }

  @ParameterizedTest
  @MethodSource("io.swarm4j.compatibility.Released#all")
  void thisVersionReadsEachReleaseAndThePreviousReleaseReadsThisVersion(Released release)
      throws IOException {
    Schema before = Schema.parse(release.text("stored-types.txt"));
    // An earlier release never reads what this version adds, so its additions need no level.
    int level = release.equals(Released.LATEST) ? release.featureLevel() : 0;
    assertThat(SchemaChanges.breaks(before, level, code))
        .as("what version %s and this one cannot read of each other", release.version())
        .isEmpty();
  }

  @Test
  void recordedSchemaMatchesTheStoredTypesInTheCode() throws IOException {
    Schema today = written(TODAY);
    if (today.toText().equals(code.toText())) {
      return;
    }
    assertThat(SchemaChanges.breaks(today, Released.LATEST.featureLevel(), code))
        .as("what earlier builds and this one cannot read of each other")
        .isEmpty();
    Path derived = Path.of(System.getProperty("swarm4j.build.directory"), TODAY);
    Files.writeString(derived, code.toText());
    fail(
        "Stored or sent types have changed, in a way that old and new versions can both read. Write"
            + " that down, and commit it with the change:%ncp %s %s",
        derived, Path.of("src/test/resources/io/swarm4j/compatibility", TODAY).toAbsolutePath());
  }

  @Test
  void newComponentHasAFeatureLevelOrMayBeIgnoredByOlderNodes() throws IOException {
    Schema released = Schema.parse(Released.LATEST.text(TODAY));
    List<String> unmarked = new ArrayList<>();
    for (Map.Entry<String, Schema.Shape> type : code.types().entrySet()) {
      Schema.Shape before = released.types().get(type.getKey());
      List<Schema.Part> parts = type.getValue().parts();
      if (before != null && before.kind() == Schema.Kind.RECORD) {
        for (Schema.Part added : parts.subList(before.parts().size(), parts.size())) {
          if (added.since() <= Released.LATEST.featureLevel()) {
            unmarked.add(type.getKey() + "." + added.name());
          }
        }
      }
    }

    assertThat(unmarked)
        .as("mark these components @SinceLevel, or say in IGNORABLE why older nodes may skip them")
        .containsExactlyInAnyOrderElementsOf(IGNORABLE.keySet());
  }

  private static Schema written(String name) throws IOException {
    try (InputStream file = StoredTypesTest.class.getResourceAsStream(name)) {
      assertThat(file).as(name).isNotNull();
      return Schema.parse(new String(file.readAllBytes(), StandardCharsets.UTF_8));
    }
  }
}
