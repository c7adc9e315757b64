package io.swarm4j.nativeimage;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.swarm4j.testing.TestJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that the artifacts contain GraalVM native-image hints for everything that is looked up at
 * run time.
 */
@Tag("slow")
class NativeImageTest {
  private static final String HINTS = "META-INF/native-image/io.swarm4j/";

  @Test
  @Timeout(180)
  void embeddedSwarmMakesNoReflectiveOrResourceLookupWithoutAHint(@TempDir Path folder)
      throws IOException, InterruptedException {
    Set<String> hints = new HashSet<>();
    for (JsonNode type : hints("swarm-core/reflect-config.json")) {
      String name = " " + type.get("name").asText();
      type.fieldNames().forEachRemaining(hint -> hints.add(hint + name));
    }
    Pattern resources =
        Pattern.compile(
            "resource "
                + hints("swarm-embedded/resource-config.json").findValue("pattern").asText());

    List<String> seen = lookedUp(folder);

    assertThat(seen)
        .contains(
            "allRecordComponents io.swarm4j.model.ServiceSpec",
            "resource META-INF/maven/io.swarm4j/swarm-core/pom.properties")
        .as("a lookup that native-image learns of in " + HINTS)
        .allMatch(lookup -> hints.contains(lookup) || resources.matcher(lookup).matches());
  }

  private static JsonNode hints(String file) throws IOException {
    return new ObjectMapper()
        .readTree(NativeImageTest.class.getClassLoader().getResource(HINTS + file));
  }

  private static List<String> lookedUp(Path folder) throws IOException, InterruptedException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().putValue("Premain-Class", ReflectionRecorder.class.getName());
    Path agent = folder.resolve("agent.jar");
    new JarOutputStream(Files.newOutputStream(agent), manifest).close();
    Path errors = folder.resolve("errors.txt");
    Path output = folder.resolve("output.txt");
    Process program =
        TestJvm.of(EmbeddedProgram.class)
            .options("-Xmx256m", "-javaagent:" + agent)
            .arguments(folder.toString())
            .process()
            .redirectOutput(output.toFile())
            .redirectError(errors.toFile())
            .start();
    assertThat(program.waitFor()).as("exit code; it said %s", errors).isZero();
    return Files.readAllLines(output);
  }
}
