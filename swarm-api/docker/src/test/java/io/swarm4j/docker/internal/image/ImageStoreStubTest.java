package io.swarm4j.docker.internal.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.TaskFailure;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.docker.PullPolicy;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineDescription;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.DockerHosts.Host;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the fake engine of the image tests, and the search for the images' disk, on a real one.
 */
@Tag("integration")
@Timeout(300)
@Tag("tools")
class ImageStoreStubTest {
  private static final String APP = "127.0.0.1:5000/app";

  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.own(1);

  @TempDir Path dir;
  private Host host;
  private Process registry;

  /** The id of each image by its tag in the registry, and of the image "d", which is in a file. */
  private final Map<String, String> ids = new LinkedHashMap<>();

  /** The commands with which an operator changes the images of an engine. */
  private record Operator(Consumer<String> pull, Runnable load, BiConsumer<String, String> tag) {}

  @BeforeEach
  void startRegistry() throws Exception {
    host = HOSTS.host(0);
    DockerHosts.install("docker-registry");
    Path config = dir.resolve("config.yml");
    Files.writeString(
        config,
        """
        version: 0.1
        storage: {filesystem: {rootdirectory: %s}}
        http: {addr: "127.0.0.1:5000"}
        """
            .formatted(dir.resolve("registry")));
    registry =
        new ProcessBuilder(
                "nsenter", "--net=" + host.network(), "docker-registry", "serve", config.toString())
            .redirectErrorStream(true)
            .redirectOutput(dir.resolve("registry.log").toFile())
            .start();
    host.shell("until curl -s -o /dev/null http://127.0.0.1:5000/v2/; do sleep 0.1; done");
  }

  @AfterEach
  void stopRegistry() throws InterruptedException {
    registry.destroy();
    registry.waitFor();
  }

  @Test
  void theFakeEngineShowsTheSameNamesStampsAndEventsAsARealOne() throws Exception {
    Path archive = dir.resolve("d.tar");
    for (String tag : List.of("a", "b", "c", "d")) {
      Files.writeString(dir.resolve("file"), tag);
      host.shell("tar -C " + dir + " -cf " + dir + "/layer.tar file");
      ids.put(tag, host.docker("import", dir + "/layer.tar", APP + ":" + tag));
      if (tag.equals("d")) {
        host.docker("save", "-o", archive.toString(), APP + ":d");
      } else {
        host.docker("push", APP + ":" + tag);
      }
      host.docker("rmi", APP + ":" + tag);
    }
    List<String> real =
        trace(
            EngineAddress.of(host.uri()),
            new Operator(
                name -> host.docker("pull", name),
                () -> host.docker("load", "-i", archive.toString()),
                (name, id) -> host.docker("tag", id, name)));

    try (ImageStoreStub stub = new ImageStoreStub()) {
      for (String tag : List.of("a", "b", "c")) {
        stub.registry.put(APP + ":" + tag, ids.get(tag));
        stub.registry.put(APP + "@" + ids.get(tag), ids.get(tag));
      }
      List<String> fake =
          trace(
              stub.address(),
              new Operator(stub::pull, () -> stub.load(APP + ":d", ids.get("d")), stub::tag));

      assertThat(fake).containsExactlyElementsOf(real);
    }
  }

  /** Runs a script, and describes what the node sees of the engine after each of its steps. */
  private List<String> trace(EngineAddress address, Operator operator) {
    try (EngineConnection engine = EngineConnection.open(address, Duration.ofSeconds(60))) {
      ImageStore store = new ImageStore(engine);
      Path record = dir.resolve("record-" + address.uri().getScheme());
      ImageNode node = new ImageNode(engine, record, PullPolicy.ALWAYS, () -> 0, id -> {});
      List<String> trace = new ArrayList<>();
      List<Runnable> script =
          List.of(
              () -> node.run(null, APP + ":a", null),
              () -> node.run(null, APP + ":a", null),
              () -> node.run(null, APP + "@" + ids.get("b"), null),
              () -> node.run(null, APP + ":b", null),
              () -> node.run(null, APP + ":c", null),
              () -> node.run(null, APP + ":unknown", null),
              () -> operator.pull().accept(APP + ":c"),
              operator.load(),
              operator.load(),
              () -> operator.tag().accept(APP + ":d", ids.get("d")),
              () -> operator.tag().accept(APP + ":a", ids.get("d")),
              () -> node.run(null, APP + ":a", null),
              () ->
                  node.collect(
                      new PulledImages.Report(Set.of(), Set.copyOf(node.pulled.uses()), Set.of()),
                      Instant.now()));
      for (Runnable step : script) {
        Instant begun = Instant.now();
        try {
          step.run();
        } catch (TaskFailure failed) {
          trace.add("the pull fails");
        }
        trace.add(describe(store, node, begun));
      }
      assertThat(store.find(ids.get("b"))).as("the node's own pull").isEmpty();
      assertThat(store.find(ids.get("c"))).as("pulled again by the operator").isPresent();
      return trace;
    }
  }

  private String describe(ImageStore store, ImageNode node, Instant since) {
    StringBuilder text = new StringBuilder();
    for (String id : ids.values()) {
      store
          .find(id)
          .map(ImageStore.Image::of)
          .ifPresent(image ->
              text.append(id)
                  .append(new TreeSet<>(image.names()))
                  .append(image.lastNamed().isAfter(since) ? " stamped" : "")
                  .append(node.pulled.isRemovable(id) ? " removable; " : "; "));
    }
    store.events(Instant.now()).stream()
        .filter(event -> event.at().isAfter(since) && event.action().matches("pull|load|tag"))
        .forEach(event -> text.append(List.of(event.action(), event.id(), event.name())));
    String result = text.toString();
    for (Map.Entry<String, String> image : ids.entrySet()) {
      result = result.replace(image.getValue(), "<" + image.getKey() + ">");
    }
    return result;
  }

  @Test
  void theMeasuredFoldersHoldTheImagesAndTheirContentIsDescribed() {
    String id = host.docker("inspect", "-f", "{{.Id}}", "swarm4j/base");
    try (EngineConnection engine =
        EngineConnection.open(EngineAddress.of(host.uri()), Duration.ofSeconds(60))) {
      EngineDescription description = new EngineDescription(engine);

      assertThat(description.imageFolders())
          .anyMatch(folder -> Files.exists(folder.resolve("blobs/" + id.replace(':', '/'))));
      assertThat(new ImageDisk(engine, description).describe(image -> false))
          .containsPattern("is \\d+% full with .* in the operator's images \\(\\d+\\)");
    }
  }
}
