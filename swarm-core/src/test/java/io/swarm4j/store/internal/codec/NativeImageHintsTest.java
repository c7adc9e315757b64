package io.swarm4j.store.internal.codec;

import static java.util.stream.Collectors.joining;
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
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Checks that the native-image hints list every class that the codec reads by reflection. GraalVM
 * would otherwise drop their metadata.
 */
class NativeImageHintsTest {
  private static final Path HINTS =
      Path.of("src/main/resources/META-INF/native-image/io.swarm4j/swarm-core/reflect-config.json");

  @Test
  void allThatTheCodecReadsByReflectionIsKept() throws IOException, ClassNotFoundException {
    CodecFactory factory = new CodecFactory(new HashMap<>(ScalarCodec.all()));
    for (Class<?> stored :
        Set.of(
            LogEntry.class,
            StoreObject.class,
            Chunk.class,
            LastSlots.Stops.class,
            LostRevisions.class,
            QueuedRequest.class,
            VolumeProbes.Question.class,
            DataUse.class,
            ServerClaims.Claim.class,
            VolumeNeeds.class,
            VolumeReport.class,
            Class.forName("io.swarm4j.store.internal.history.Steps"))) {
      factory.codec(stored, "a test");
    }
    Set<Class<?>> types = new TreeSet<>(Comparator.comparing(Class::getName));
    factory.codecs().keySet().stream()
        .filter(Class.class::isInstance)
        .forEach(type -> addWithPermitted((Class<?>) type, types));
    String hints =
        types.stream()
            .filter(type -> !hint(type).isEmpty())
            .map(type -> "  {\"name\": \"" + type.getName() + "\", " + hint(type) + "}")
            .collect(joining(",\n", "[\n", "\n]\n"));
    if (!Files.exists(HINTS) || !Files.readString(HINTS).equals(hints)) {
      Path derived = Path.of(System.getProperty("swarm4j.build.directory"), "reflect-config.json");
      Files.writeString(derived, hints);
      fail(
          "Stored types have changed, and native-image has to know. Commit this with the change:"
              + "%ncp %s %s",
          derived, HINTS.toAbsolutePath());
    }
  }

  private static void addWithPermitted(Class<?> type, Set<Class<?>> types) {
    if (types.add(type) && type.isSealed() && type.isInterface()) {
      for (Class<?> permitted : type.getPermittedSubclasses()) {
        addWithPermitted(permitted, types);
      }
    }
  }

  private static String hint(Class<?> type) {
    if (type.isRecord()) {
      return "\"allRecordComponents\": true, \"allDeclaredConstructors\": true,"
          + " \"allDeclaredMethods\": true, \"allDeclaredFields\": true";
    }
    if (type.isEnum()) {
      return "\"allPublicFields\": true";
    }
    return type.isSealed() ? "\"allPermittedSubclasses\": true" : "";
  }
}
