package io.swarm4j.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.Swarm;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.compose.Stack;
import io.swarm4j.docker.AdmissionPolicy;
import io.swarm4j.docker.DockerRuntime;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.Surroundings;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Starts one project with Docker Compose, as the containers of a test and under {@code docker()},
 * and compares the containers, networks and volumes. All settings that the engine reports are
 * compared, except for the listed differences. The table {@code keys.tsv} has the treatment of each
 * key of the Compose specification.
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

  /** The only differences from Compose. The manual has this table, and a test keeps it equal. */
  private static final String DIFFERENCES =
      """
      | field | where | reason |
      | --- | --- | --- |
      | `Labels.com.docker`, `Labels.io.swarm4j` | both | The objects have the labels of a swarm, so `docker compose ps` does not list them. |
      | `Name` | both | A container is named after its task, and a network after the swarm's network. `container_name` is a DNS name. The volumes of a test are temporary, and have its id in their names. |
      | `Hostname` | both | The default is the task's name instead of the container's id, which changes. |
      | `PortBindings`, `ExposedPorts` | both | The JVM publishes the ports, on 127.0.0.1 by default. |
      | `Healthcheck`, `RestartPolicy`, `StopTimeout` | both | The swarm restarts and stops the container, and checks it more often while it starts. |
      | `Binds`, `Mounts`, `Tmpfs`, `VolumesFrom` | both | The same files are mounted through other fields, which lets a missing absolute source be an error under `docker()`. Secrets and configs are copies. |
      | `Links` | both | Links are DNS names. |
      | `LogConfig` | both | Without `logging`, the log is rotated, so that it cannot fill the disk. |
      | `AttachStdout`, `AttachStderr`, `AttachStdin`, `StdinOnce` | both | Nothing attaches to the container. |
      | `IPRange`, `Gateway` | both | Without `ip_range`, a network with fixed addresses gets a range that lacks them, so that no other container takes one. Its gateway is the same, but is then stated. |
      | `Dns` | `docker()` | A container that has only internal networks gets no name server of the host, which engines before 26 would ask. |
      | `Image` | tests | The image is named by its id, because a parallel test can move its tag. |
      | `NetworkMode`, `Domainname`, `MacAddress`, `Dns`, `DnsSearch`, `DnsOptions`, `ExtraHosts`, `Sysctls.net` | tests | A container with a helper shares the network of that helper, which has these settings. |
      """;

  /** The swarms that run the project, with their names in the table of differences. */
  enum Way {
    TESTS("tests"),
    DOCKER("`docker()`");

    private final String inTable;

    Way(String inTable) {
      this.inTable = inTable;
    }
  }

  /** A row of {@code keys.tsv}. */
  private record Keys(String treatment, String section, List<String> names, String example) {}

  private static final Map<Way, Observation> OF_SWARMS = new EnumMap<>(Way.class);
  private static final Map<String, Map<Way, String>> REFUSALS = new HashMap<>();
  private static Observation ofCompose;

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
  static void startInEachWay(@TempDir Path configuration) throws IOException {
    Surroundings.require(isOnPath("docker-compose"), "docker-compose");
    Surroundings.require(isOnPath("docker-buildx"), "docker-buildx");
    installBuildx(configuration);
    docker("tag", ENGINE.image(), "localhost/same-base");
    docker("network", "create", OUTER);
    docker("volume", "create", OUTER);
    String architecture = docker("version", "-f", "{{.Server.Arch}}");
    try {
      ofCompose = withCompose(configuration, architecture);
      for (Way way : Way.values()) {
        OF_SWARMS.put(way, withSwarm(way, architecture));
      }
    } finally {
      docker("network", "rm", OUTER);
      docker("volume", "rm", OUTER);
    }
  }

  /**
   * Lets Compose find buildx. The build of conda-forge reports no version, which Compose requires.
   */
  private static void installBuildx(Path configuration) throws IOException {
    Path plugin =
        Files.createDirectory(configuration.resolve("cli-plugins")).resolve("docker-buildx");
    Files.writeString(
        plugin,
        """
        #!/bin/sh
        [ "$1" = docker-cli-plugin-metadata ] || exec docker-buildx "$@"
        docker-buildx "$@" | sed 's/v0\\.0\\.0[^"]*/v0.17.0/'
        """);
    Files.setPosixFilePermissions(plugin, PosixFilePermissions.fromString("rwx------"));
  }

  static boolean isOnPath(String program) {
    return onPath(program).isPresent();
  }

  private static Optional<Path> onPath(String program) {
    return Pattern.compile(File.pathSeparator)
        .splitAsStream(System.getenv("PATH"))
        .map(folder -> Path.of(folder, program))
        .filter(Files::isExecutable)
        .findFirst();
  }

  private static List<Keys> keys() throws IOException {
    return Files.readAllLines(TestEngine.file("keys.tsv")).stream()
        .filter(line -> !line.startsWith("#"))
        .map(line -> (line + "\t").split("\t", -1))
        .map(row -> new Keys(row[0], row[1], List.of(row[2].split(" ", -1)), row[3]))
        .toList();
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

  private static Observation withSwarm(Way way, String architecture) throws IOException {
    ComposeOptions options =
        ComposeOptions.builder("same")
            .meaning(ComposeOptions.Meaning.COMPOSE)
            .containers(way == Way.TESTS)
            .directory(PROJECT)
            .profiles(List.of("client"))
            .environment(Map.of("ARCH", architecture))
            .build();
    Stack stack = ComposeFile.read(PROJECT.resolve("compose.yml"), options);
    Swarm.Builder builder =
        way == Way.TESTS
            ? Swarm.builder().workers(1).containers(stack)
            : Swarm.builder()
                .runtime(DockerRuntime.factory(docker -> docker.admission(AdmissionPolicy.ALL)));
    try (Swarm swarm = builder.start()) {
      for (Keys row : keys().stream().filter(each -> each.treatment().equals("refused")).toList()) {
        String text = "services: {one: {image: localhost/same-base, " + row.example() + "}}";
        Throwable refusal =
            catchThrowable(() -> swarm.stacks().deploy(ComposeFile.read("one.yml", text, options)));
        REFUSALS
            .computeIfAbsent(row.example(), _ -> new EnumMap<>(Way.class))
            .put(way, String.valueOf(refusal));
      }
      assertThat(swarm.stacks().deploy(stack).warnings())
          .hasSize(3)
          .allMatch(
              warning -> warning.matches(".*\\.(app_protocol|consistency|credential_spec): .*"));
      swarm.stacks().awaitConverged("same", Duration.ofMinutes(4));
      return observe();
    } finally {
      docker("volume", "rm", "-f", "same_data", "same-bound");
      docker("rmi", "-f", "same-inline", "same-web.client");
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
    for (String kind : List.of("network", "volume")) {
      for (String name : docker(kind, "ls", "-q", "--filter=label=role").lines().toList()) {
        ObjectNode object =
            (ObjectNode) new ObjectMapper().readTree(docker(kind, "inspect", name)).get(0);
        object.remove(List.of("Id", "Created", "CreatedAt", "Containers", "Mountpoint", "Status"));
        String prefix = text(object, "/Labels/role") + " " + kind;
        if (object.path("IPAM") instanceof ObjectNode ipam) {
          elements(ipam.remove("Config"))
              .forEach(pool ->
                  flatten(
                      prefix + pool.path("Subnet").asText().replaceAll("\\W", "_"),
                      pool,
                      seen.settings()));
        }
        flatten(prefix, object, seen.settings());
      }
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
      // The engine accepts both notations of a capability and of a security option.
      values.put(
          path,
          text.replace("\"CAP_", "\"")
              .replaceAll("\\p{XDigit}{64}", "ID")
              .replace("no-new-privileges:", "no-new-privileges=")
              .replaceAll("\"(swarm-)?same[-_](back|default|second)[\\w-]*", "$2"));
    }
  }

  /** Returns the settings that are not listed as different. */
  private static Map<String, String> withoutDifferences(Way way, Map<String, String> settings) {
    List<String> different =
        DIFFERENCES
            .lines()
            .map(line -> line.split(" ?\\| ?", -1))
            .filter(row -> row[2].equals("both") || row[2].equals(way.inTable))
            .flatMap(row -> Stream.of(row[1].replace("`", "").split(", ", -1)))
            .toList();
    Map<String, String> rest = new TreeMap<>(settings);
    rest.keySet()
        .removeIf(path ->
            different.stream()
                .anyMatch(key -> path.matches("\\w+ \\w+\\." + Pattern.quote(key) + "(\\..*)?")));
    return rest;
  }

  @ParameterizedTest
  @EnumSource
  void theContainersStartInTheSameOrder(Way way) {
    assertThat(OF_SWARMS.get(way).order())
        .isEqualTo(ofCompose.order())
        .containsExactly("seed", "db", "limited", "sidecar", "pair", "pair", "inline", "client");
  }

  @ParameterizedTest
  @EnumSource
  void theObjectsHaveTheSameSettingsExceptForTheListedDifferences(Way way) {
    Map<String, String> settings = OF_SWARMS.get(way).settings();
    assertThat(withoutDifferences(way, settings))
        .containsEntry("sidecar HostConfig.CpuQuota", "25000")
        .containsKeys(
            "dual network.Options.com.docker.network.driver.mtu", "bound volume.Options.device")
        .containsExactlyInAnyOrderEntriesOf(withoutDifferences(way, ofCompose.settings()));
    for (String explicit :
        List.of(
            "limited HostConfig.LogConfig.Type",
            "limited HostConfig.LogConfig.Config.max-size",
            "db HostConfig.Tmpfs./tmp",
            "dual network192_168_79_0_24.IPRange",
            "dual network192_168_79_0_24.Gateway")) {
      assertThat(settings.get(explicit))
          .as(explicit)
          .isNotNull()
          .isEqualTo(ofCompose.settings().get(explicit));
    }
  }

  @ParameterizedTest
  @EnumSource
  void theContainersSeeTheSameFilesNetworksAndPrivileges(Way way) {
    assertThat(OF_SWARMS.get(way).inside())
        .containsEntry("db files", "7 /part first seeded second")
        .containsEntry("db fixed-mac", "02:42:ac:11:00:77")
        .containsEntry("client second-addresses", "192.168.79.9/24 fd00:79::9/64")
        .containsExactlyInAnyOrderEntriesOf(ofCompose.inside());
  }

  @ParameterizedTest
  @EnumSource
  void theSameNamesLeadToTheSameContainers(Way way) {
    assertThat(OF_SWARMS.get(way).names())
        .containsEntry("pair", List.of("pair", "pair"))
        .containsExactlyInAnyOrderEntriesOf(ofCompose.names());
  }

  @Test
  void eachKeyIsComparedWithComposeOrIsAnErrorThatTheManualLists() throws IOException {
    String project = Files.readString(PROJECT.resolve("compose.yml"));
    String manual = Files.readString(MANUAL.resolve("compose.md"));
    for (Keys row : keys()) {
      for (String key : row.names()) {
        if (row.treatment().equals("refused")) {
          assertThat(REFUSALS.get(row.example()).values())
              .hasSize(2)
              .allSatisfy(error ->
                  assertThat(error)
                      .contains("ComposeException")
                      .containsPattern("[.']" + key + "[:']"));
          assertThat(manual).contains("`" + key + "`");
        } else {
          assertThat(project).containsPattern("\\b" + key + ":");
        }
      }
    }
  }

  @Test
  void theTableHasEveryKeyOfTheSchemaThatComposeContains() throws IOException {
    String program =
        new String(
            Files.readAllBytes(onPath("docker-compose").orElseThrow()),
            StandardCharsets.ISO_8859_1);
    int start = program.lastIndexOf("{\n", program.indexOf("\"$id\": \"compose_spec.json\""));
    JsonNode schema = new ObjectMapper().readTree(program.substring(start));
    Map<String, Set<String>> defined = new HashMap<>();
    collectKeys(schema, schema, "", defined);

    assertThat(
            keys().stream()
                .collect(
                    Collectors.groupingBy(
                        Keys::section,
                        Collectors.flatMapping(row -> row.names().stream(), Collectors.toSet()))))
        .containsKeys("services.*", "services.*.build", "networks.*", "volumes.*")
        .allSatisfy((section, names) ->
            assertThat(names).as(section).isEqualTo(defined.get("." + section)));
  }

  private static void collectKeys(
      JsonNode schema, JsonNode type, String path, Map<String, Set<String>> keys) {
    if (type.has("$ref")) {
      collectKeys(schema, schema.at(type.get("$ref").asText().substring(1)), path, keys);
    }
    Stream.concat(elements(type.path("oneOf")), Stream.ofNullable(type.get("items")))
        .forEach(each -> collectKeys(schema, each, path, keys));
    type.path("patternProperties").forEach(each -> collectKeys(schema, each, path + ".*", keys));
    for (Map.Entry<String, JsonNode> key : type.path("properties").properties()) {
      keys.computeIfAbsent(path, _ -> new HashSet<>()).add(key.getKey());
      collectKeys(schema, key.getValue(), path + "." + key.getKey(), keys);
    }
  }

  @Test
  void theManualHasTheTableOfDifferences() throws IOException {
    assertThat(Files.readString(MANUAL.resolve("compose.md"))).contains(DIFFERENCES);
  }
}
