package io.swarm4j.docker.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.docker.internal.container.ContainerLabels;
import io.swarm4j.os.internal.MarkedProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ForgottenContainersTest {
  private static final String TASK = "czpqm6vdlhpv5231ixz7dur6w";
  private static final String TOKEN = "SWARM_FENCING_TOKEN=7";

  @TempDir Path root;

  private Path describe(String id, String name, String owner, String variable) throws IOException {
    return Files.writeString(
        Files.createDirectories(root.resolve("containers").resolve(id)).resolve("config.v2.json"),
        """
        {"ID": "%s", "Name": "%s", "Config": {"Env": ["A=b", "%s"], "Labels": {"%s": "%s", "%s": "%s"}}}
        """
            .formatted(
                id, name, variable, ContainerLabels.OWNER, owner, ContainerLabels.TASK, TASK));
  }

  private List<MarkedProcesses> found() {
    return ForgottenContainers.fencedTasksIn(
        root, labels -> "h1".equals(labels.get(ContainerLabels.OWNER)));
  }

  @Test
  void onlyTheFencedTasksOfThisNodeAreFoundByTheirFolders() throws IOException {
    describe("writer", "/db.1." + TASK, "h1", TOKEN);
    describe("unfenced", "/web.1." + TASK, "h1", "B=" + TOKEN);
    describe("foreign", "/db.1." + TASK, "h2", TOKEN);
    describe("copy", "/clone", "h1", TOKEN);
    Files.writeString(describe("damaged", "/db.1." + TASK, "h1", TOKEN), "{");
    Files.delete(describe("empty", "/db.1." + TASK, "h1", TOKEN));

    assertThat(found()).extracting(MarkedProcesses::mark).containsExactly("writer");
  }

  @Test
  void anEngineWithAnotherLayoutHasNone() {
    assertThat(found()).isEmpty();
  }
}
