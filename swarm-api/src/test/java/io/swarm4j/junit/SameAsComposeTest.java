package io.swarm4j.junit;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.swarm4j.Swarm;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.compose.Stack;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.Surroundings;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts one project with Docker Compose and with Swarm4J on the same engine, and compares the
 * containers. All settings that the engine reports are compared, except for those that the manual
 * lists as different.
 */
@Tag("integration")
@Tag("engines")
class SameAsComposeTest {
  @RegisterExtension static final TestEngine ENGINE = new TestEngine();

  private static final Path PROJECT = TestEngine.file("same");
  private static final Path MANUAL = Path.of("../docs");
  private static final String OUTER = "same-outer";
  private static final List<String> NAMES =
      List.of(
          "db",
          "store",
          "linked",
          "primary",
          "same-database",
          "limited",
          "same-limited-1",
          "pair",
          "same-pair-2",
          "web.client",
          "absent");

  private static Observation ofCompose;
  private static Observation ofSwarm;

  /**
   * What the containers of one run look like.
   *
   * @param order the roles of the containers in the order of their starts
   * @param settings the engine's settings, by role and path
   * @param inside what each container sees of itself, by role and name
   * @param names the roles to which the client resolves each name
   */
  private record Observation(
      List<String> order,
      Map<String, String> settings,
      Map<String, String> inside,
      Map<String, List<String>> names) {}

  @BeforeAll
  @Timeout(600)
  static void startWithBoth(@TempDir Path configuration) throws IOException {
    Surroundings.require(isOnPath("docker-compose"), "docker-compose");
    docker("tag", ENGINE.image(), "localhost/same-base");
    docker("network", "create", OUTER);
    docker("volume", "create", OUTER);
    String architecture = docker("version", "-f", "{{.Server.Arch}}");
    try {
      ofCompose = withCompose(configuration, architecture);
      ofSwarm = withSwarm(architecture);
    } finally {
      docker("network", "rm", OUTER);
      docker("volume", "rm", OUTER);
    }
  }

  static boolean isOnPath(String program) {
    return Pattern.compile(File.pathSeparator)
        .splitAsStream(System.getenv("PATH"))
        .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
  }

  private static String docker(String... words) {
    return ENGINE.host().docker(words);
  }

  private static Observation withCompose(Path configuration, String architecture)
      throws IOException {
    List<String> compose =
        List.of(
            "env",
            "DOCKER_HOST=" + ENGINE.host().uri(),
            "DOCKER_CONFIG=" + configuration,
            "ARCH=" + architecture,
            "docker-compose",
            "--profile=client",
            "--file=" + PROJECT.resolve("compose.yml"));
    try {
      DockerHosts.run(Stream.concat(compose.stream(), Stream.of("up", "--detach")).toList());
      return observe();
    } finally {
      DockerHosts.run(
          Stream.concat(compose.stream(), Stream.of("down", "--volumes", "--rmi=local")).toList());
    }
  }

  private static Observation withSwarm(String architecture) throws IOException {
    ComposeOptions options =
        ComposeOptions.builder("same")
            .containers(true)
            .strict(true)
            .profiles(List.of("client"))
            .environment(Map.of("ARCH", architecture))
            .build();
    Stack stack = ComposeFile.read(PROJECT.resolve("compose.yml"), options);
    try (Swarm swarm = Swarm.builder().workers(1).containers(stack).start()) {
      assertThat(swarm.stacks().deploy(stack).warnings()).isEmpty();
      swarm.stacks().awaitConverged("same", Duration.ofMinutes(4));
      return observe();
    }
  }

  private static List<JsonNode> inspect(Stream<String> ids) throws IOException {
    String json = docker(Stream.concat(Stream.of("inspect"), ids).toArray(String[]::new));
    return elements(new ObjectMapper().readTree(json)).toList();
  }

  private static Stream<JsonNode> elements(JsonNode array) {
    return StreamSupport.stream(array.spliterator(), false);
  }

  private static Observation observe() throws IOException {
    List<JsonNode> containers =
        new ArrayList<>(inspect(docker("ps", "-aq", "--filter=label=role").lines()));
    containers.sort(Comparator.comparing(each -> Instant.parse(text(each, "/State/StartedAt"))));
    Observation seen =
        new Observation(new ArrayList<>(), new TreeMap<>(), new TreeMap<>(), new TreeMap<>());
    Map<String, String> roleByAddress = new HashMap<>();
    String script = Files.readString(PROJECT.resolve("inside.sh"));
    String client = "";
    for (JsonNode container : containers) {
      String role = text(container, "/Config/Labels/role");
      String id = text(container, "/Id");
      seen.order().add(role);
      flatten(role + " Config", container.path("Config"), seen.settings());
      flatten(role + " HostConfig", container.path("HostConfig"), seen.settings());
      if (container.at("/State/Running").asBoolean()) {
        for (String line : docker("exec", id, "sh", "-c", script).lines().toList()) {
          String[] parts = line.split("=", 2);
          seen.inside().put(role + " " + parts[0], parts[1].strip());
        }
        String addresses = docker("exec", id, "ip", "-o", "-4", "address");
        Pattern.compile("inet ([0-9.]+)")
            .matcher(addresses)
            .results()
            .forEach(address -> roleByAddress.putIfAbsent(address.group(1), role));
      }
      client = role.equals("client") ? id : client;
    }
    resolve(client)
        .forEach((name, found) ->
            seen.names().put(name, found.stream().map(roleByAddress::get).toList()));
    return seen;
  }

  private static Map<String, List<String>> resolve(String container) {
    String program =
        """
        import socket, sys
        for name in sys.argv[1:]:
            try:
                print(name, *socket.gethostbyname_ex(name)[2])
            except OSError:
                print(name)
        """;
    Stream<String> command = Stream.of("exec", container, "python3", "-c", program);
    return docker(Stream.concat(command, NAMES.stream()).toArray(String[]::new))
        .lines()
        .map(line -> List.of(line.split(" ", -1)))
        .collect(Collectors.toMap(words -> words.get(0), words -> words.subList(1, words.size())));
  }

  private static String text(JsonNode node, String pointer) {
    return node.at(pointer).asText();
  }

  /** Adds the values that differ from the engine's zero values. Lists that are sets are sorted. */
  private static void flatten(String path, JsonNode node, Map<String, String> values) {
    if (node.isObject()) {
      node.properties()
          .forEach(each -> flatten(path + "." + each.getKey(), each.getValue(), values));
      return;
    }
    String text = node.toString();
    if (node.isArray() && !path.matches(".*\\.(Cmd|Entrypoint)")) {
      text = elements(node).map(JsonNode::toString).sorted().toList().toString();
    }
    if (!text.matches("null|false|0|\"\"|\\[]")) {
      // The engine accepts a capability with or without its prefix.
      values.put(path, text.replace("\"CAP_", "\"").replaceAll("\\p{XDigit}{64}", "ID"));
    }
  }

  /** Returns the settings that the manual does not list as different. */
  private static Map<String, String> withoutDocumented(Map<String, String> settings)
      throws IOException {
    List<String> documented = keysOfTable("containers-in-tests.md", "## Differences from Compose");
    Map<String, String> rest = new TreeMap<>(settings);
    rest.keySet()
        .removeIf(path ->
            documented.stream()
                .anyMatch(key -> path.matches("\\w+ \\w+\\." + Pattern.quote(key) + "(\\..*)?")));
    return rest;
  }

  /** Returns the code words in the first column of the tables under a heading of the manual. */
  private static List<String> keysOfTable(String page, String heading) throws IOException {
    List<String> keys =
        Files.readAllLines(MANUAL.resolve(page)).stream()
            .dropWhile(line -> !line.equals(heading))
            .skip(1)
            .takeWhile(line -> !line.startsWith("#"))
            .filter(line -> line.startsWith("| `"))
            .flatMap(line ->
                Pattern.compile("`([\\w.-]+)[`:]").matcher(line.split("\\|", -1)[1]).results())
            .map(key -> key.group(1))
            .toList();
    assertThat(keys).as("the table under %s", heading).isNotEmpty();
    return keys;
  }

  @Test
  void theContainersStartInTheSameOrder() {
    assertThat(ofSwarm.order())
        .isEqualTo(ofCompose.order())
        .containsExactly("seed", "db", "limited", "sidecar", "pair", "pair", "client");
  }

  @Test
  void theContainersHaveTheSameSettingsExceptForThoseInTheManual() throws IOException {
    assertThat(withoutDocumented(ofSwarm.settings()))
        .containsEntry("sidecar HostConfig.CpuQuota", "25000")
        .containsExactlyInAnyOrderEntriesOf(withoutDocumented(ofCompose.settings()));
    for (String explicit : List.of("Type", "Config.max-size")) {
      String path = "limited HostConfig.LogConfig." + explicit;
      assertThat(ofSwarm.settings().get(path))
          .isNotNull()
          .isEqualTo(ofCompose.settings().get(path));
    }
  }

  @Test
  void theContainersSeeTheSameFilesNetworksAndPrivileges() {
    assertThat(ofSwarm.inside())
        .containsEntry("db files", "7 /part first seeded second")
        .containsEntry("db fixed-mac", "02:42:ac:11:00:77")
        .containsExactlyInAnyOrderEntriesOf(ofCompose.inside());
  }

  @Test
  void theSameNamesLeadToTheSameContainers() {
    assertThat(ofSwarm.names())
        .containsEntry("pair", List.of("pair", "pair"))
        .containsExactlyInAnyOrderEntriesOf(ofCompose.names());
  }

  @Test
  void theProjectUsesEveryKeyThatTheManualLists() throws IOException {
    String project = Files.readString(PROJECT.resolve("compose.yml"));
    List<String> keys =
        new ArrayList<>(keysOfTable("containers-in-tests.md", "## What the file means"));
    for (String heading :
        List.of("## Files for Docker Compose", "### Top level", "### Service", "### `deploy`")) {
      keys.addAll(keysOfTable("compose.md", heading));
    }

    assertThat(keys)
        .filteredOn(key -> !key.startsWith("x-")) // Compose ignores extensions.
        .filteredOn(key -> !Pattern.compile("\\b" + key + "[:}]").matcher(project).find())
        .as("the keys that are missing from the project")
        .isEmpty();
  }
}
