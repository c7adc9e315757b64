package io.swarm4j.compose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.swarm4j.internal.runtime.BuildOrder;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.EngineOptions;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.ServiceSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks how the keys for a container engine, and builds, are read with Compose's meaning. */
class EngineKeysTest {
  @TempDir Path folder;

  private final ComposeOptions.Builder options =
      ComposeOptions.builder("shop")
          .meaning(ComposeOptions.Meaning.COMPOSE)
          .environment(Map.of("SET", "a$b"));

  private Path write(String name, String text) throws IOException {
    Files.createDirectories(folder.resolve(name).getParent());
    return Files.writeString(folder.resolve(name), text);
  }

  private Stack read(String text) throws IOException {
    return ComposeFile.read(write("compose.yml", text), options.build());
  }

  private Stack web(String keys) throws IOException {
    return read("services: {web: {image: app, " + keys + "}}");
  }

  private static ContainerSpec container(Stack stack) {
    return stack.services().getFirst().task().container();
  }

  @Test
  void settingsOfTheEngineAreFieldsOfTheSpec() throws IOException {
    Stack stack =
        web(
            "ipc: host, cpu_shares: 512, mem_reservation: 1k, entrypoint: [], platform: linux/arm64, security_opt: [no-new-privileges], post_start: [{command: 'touch /a', environment: [SET]}]");

    assertThat(container(stack).engine())
        .isEqualTo(
            EngineOptions.NONE
                .withIpc("host")
                .withCpuShares(512)
                .withMemoryReservation(1024)
                .withClearsEntrypoint(true)
                .withPostStart(
                    List.of(
                        new EngineOptions.Hook(
                            List.of("touch", "/a"), null, null, Map.of("SET", "a$b")))));
    assertThat(container(stack).platform()).isEqualTo("linux/arm64");
    assertThat(container(stack).privileges().securityOptions())
        .containsExactly("no-new-privileges=true");
    assertThat(stack.warnings()).isEmpty();
  }

  @Test
  void keysThatAreEmptyOrFalseChangeNothing() throws IOException {
    assertThat(web("shm_size: '${UNSET:-}', platform: '', security_opt: [], ipc: ~").services())
        .isEqualTo(web("").services());
  }

  @Test
  void aLimitMayBeRepeatedInAnotherNotation() throws IOException {
    assertThat(
            web("mem_limit: 1g, cpus: 0.5, deploy: {resources: {limits: {memory: 1024M, cpus: '0.50'}}}")
                .warnings())
        .isEmpty();
  }

  @Test
  void aLimitOfZeroContradictsNoOtherLimit() throws IOException {
    assertThat(web("mem_limit: 0, deploy: {resources: {limits: {memory: 6m}}}").warnings())
        .isEmpty();
  }

  @Test
  void aTmpfsKeepsASizeOrModeOfZero() throws IOException {
    assertThat(container(web("tmpfs: '/t:size=0,mode=000'")).mounts().getFirst().options())
        .containsExactly("size=0", "mode=000");
  }

  @Test
  void volumesFromIncludesWhatTheOtherServiceGetsFromAThird() throws IOException {
    Stack stack =
        read(
            """
            services:
              app: {image: a, volumes_from: ['middle:ro']}
              middle: {image: a, volumes_from: [store], volumes: ['/near:/b', /c]}
              store: {image: a, volumes: ['/far:/a', '/far:/b', '/far:/c']}
            """);

    assertThat(container(stack).mounts())
        .extracting(mount -> mount.source() + ":" + mount.target() + ":" + mount.readOnly())
        .containsExactly("/far:/a:true", "/near:/b:true");
  }

  @Test
  void stacksWithDifferentBuildsAreNotEqual() throws IOException {
    assertThat(web("build: a")).isEqualTo(web("build: a")).isNotEqualTo(web("build: b"));
  }

  @Test
  void aBuildIsMergedWithItsOverrideAndResolvedAgainstItsOwnFile() throws IOException {
    write(
        "part/compose.yml",
        "services: {db: {image: db, build: {args: [SET, UNSET], additional_contexts: {docs: ../docs, base: 'service:app'}}}}");
    Stack stack =
        ComposeFile.read(
            List.of(
                write("compose.yml", "include: [part/compose.yml]\nservices: {app: {build: app}}"),
                write("more.yml", "services: {app: {build: {target: dev}}}")),
            options.build());

    Project.Build db = stack.project().images().get("shop_db").build();
    assertThat(db.context()).isEqualTo(folder.resolve("part").toString());
    assertThat(db.args()).containsOnly(entry("SET", "a$b"));
    assertThat(db.additionalContexts())
        .containsOnly(
            entry("docs", folder.resolve("docs").toString()), entry("base", "service:shop_app"));
    Project.Image app = stack.project().images().get("shop_app");
    assertThat(app.build().context()).isEqualTo(folder.resolve("app").toString());
    assertThat(app.build().target()).isEqualTo("dev");
    assertThat(BuildOrder.of(stack))
        .extracting(ServiceSpec::name)
        .containsExactly("shop_app", "shop_db");
  }

  @Test
  void theDefaultNameOfABuiltImageIsNeverPulled() throws IOException {
    Stack stack = read("services: {web: {build: ., pull_policy: always}}");

    assertThat(stack.project().images().get("shop_web").mayPull()).isFalse();
    assertThat(container(stack).pull()).isFalse();
  }

  @Test
  void aBuildNamesItsSecretsWithoutTheirContent() throws IOException {
    Stack stack =
        read(
            """
            services: {app: {build: {secrets: [token, {source: named, target: npm}, unset, unknown]}}}
            secrets: {token: {environment: SET}, named: {environment: SET, name: n}, unset: {environment: UNSET}}
            """);

    assertThat(stack.project().images().get("shop_app").build().secrets())
        .containsOnly(entry("token", "shop_token"), entry("npm", "n"));
    assertThat(stack.warnings())
        .hasSize(2)
        .allMatch(warning -> warning.toString().contains("has no content"));
  }

  @Test
  void onlyRelativeSourcesAreCreated() throws IOException {
    write(
        "part/compose.yml",
        "services: {db: {image: db, volumes: ['./rows:/rows', '/mnt/other:/other']}}");
    Stack stack =
        read(
            """
            include: [part/compose.yml]
            services:
              web:
                image: app
                volumes:
                  - ./short:/a
                  - /mnt/disk:/b
                  - {type: bind, source: long, target: /c}
                  - {type: bind, source: ./kept, target: /d, bind: {create_host_path: false}}
            """);

    assertThat(stack.project().folders().stream().map(Path::of))
        .containsExactlyInAnyOrder(
            folder.resolve("short"), folder.resolve("long"), folder.resolve("part/rows"));
  }

  @Test
  void theDeviceOfABoundVolumeIsResolvedAgainstItsFile() throws IOException {
    write(
        "part/compose.yml",
        "volumes: {data: {driver_opts: {type: none, o: bind, device: ./rows}}}");
    Stack stack =
        read("include: [part/compose.yml]\nservices: {db: {image: db, volumes: ['data:/data']}}");

    assertThat(container(stack).mounts().getFirst().driverOptions())
        .containsEntry("device", folder.resolve("part/rows").toString());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          '80:80'                                         | []
          '0.0.0.0:80:80'                                 | [0.0.0.0]
          '0.0.0.0:80:80', '[::]:80:80'                   | [::]
          '127.0.0.1:80:80', '0.0.0.0:80:80'              | [0.0.0.0]
          {target: 80, published: 80, host_ip: '0.0.0.0'} | [0.0.0.0]
          """)
  void anExplicitWildcardIsKept(String ports, String bind) throws IOException {
    assertThat(web("ports: [" + ports + "]").services().getFirst().endpoint().ports())
        .singleElement()
        .extracting(PortSpec::bind)
        .hasToString(bind);
  }

  @Test
  void onlyAValidTemplateIsExpandedInAVariable() throws IOException {
    assertThat(container(web("environment: {SLOT: '{{.Task.Slot}}', FORMAT: '{{.Names}}'}")).env())
        .containsOnly(entry("SLOT", "{{.Task.Slot}}"), entry("FORMAT", "{{\"{{\"}}.Names}}"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "shm_size: big",
        "security_opt: [seccomp=absent.json]",
        "ipc: 'service:absent'",
        "post_start: [{user: a}]"
      })
  void aMistakeIsAnErrorAtOnceInTheFileOfATest(String key) throws IOException {
    assertThat(web(key).warnings()).isNotEmpty();

    options.containers(true);
    assertThatThrownBy(() -> web(key))
        .isInstanceOf(ComposeException.class)
        .hasMessageContainingAll("compose.yml:1:", "services.web." + key.split(":", 2)[0]);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "volume: ['a:/a']",
        "dns: [name]",
        "networks: {default: {ipv4_address: 10.0.0.2}}",
        "volume_driver: nfs",
        "network_mode: host, networks: [default]",
        "scale: 2, deploy: {replicas: 3}",
        "cpus: 0.5, deploy: {resources: {limits: {cpus: 0.25}}}",
        "mem_limit: 64m, deploy: {resources: {limits: {memory: 32m}}}",
        "depends_on: [web]"
      })
  void whatComposeRefusesIsAnErrorUnlessDroppingIsAskedFor(String key) throws IOException {
    assertThatThrownBy(() -> web(key)).isInstanceOf(ComposeException.class);

    options.strict(false);
    assertThat(web(key).warnings()).singleElement().asString().contains("dropped");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "services: {a: {image: a, profiles: [x]}}",
        "services: {a: {extends: b}, b: {image: b}}",
        "{include: [other.yml], services: {a: {image: a}}}",
        "services: {a: {build: .}}"
      })
  void aStackFileWithAKeyOfComposeNamesThatMeaning(String text) {
    assertThat(Yml.refusals(text))
        .isNotEmpty()
        .allMatch(fault -> fault.contains("Meaning.COMPOSE"));
  }

  @Test
  void aBaseThatEveryServiceExtendsIsCountedOnce() throws IOException {
    StringBuilder base = new StringBuilder("services:\n");
    StringBuilder top = new StringBuilder("services:\n");
    for (int i = 0; i < 1000; i++) {
      base.append("  s" + i + ": {image: web, environment: {A: " + "a".repeat(500) + "}}\n");
      top.append("  s" + i + ": {extends: {file: base.yml, service: s" + i + "}}\n");
    }
    write("base.yml", base.toString());

    assertThat(read(top.toString()).services()).hasSize(1000);
  }

  @Test
  void filesThatWouldFillTheHeapAreRefusedByTheLimit() throws IOException {
    write("table.csv", "x".repeat(1_000_000));
    String web = "services: {web: {image: web}}\n";
    for (String text :
        List.of(
            "services: {web: {image: web, command: [" + "a,".repeat(2_000_000) + "]}}",
            "services: {web: {image: web, command: " + "a ".repeat(2_000_000) + "}}",
            "services: {web: {image: web, tmpfs: '/t:" + "a,".repeat(2_000_000) + "'}}",
            "services:\n"
                + IntStream.range(0, 40_000)
                    .mapToObj(i -> "  s" + i + ": {image: web}\n")
                    .collect(Collectors.joining()),
            web
                + "configs:\n"
                + IntStream.range(0, 400)
                    .mapToObj(i -> "  c" + i + ": {file: table.csv}\n")
                    .collect(Collectors.joining()))) {
      assertThatThrownBy(() -> read(text)).hasMessageContaining("more than 33554432 characters");
    }
  }
}
