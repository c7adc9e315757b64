package io.swarm4j.compose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.HealthCheck.Probe;
import io.swarm4j.model.Mount;
import io.swarm4j.model.PayloadReference;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskSpec;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SeveralFilesTest {
  private static final String BASE =
      """
      services:
        web:
          image: shop:1
          command: [serve, --slow]
          environment: {MODE: test, LEVEL: low}
          ports: ["8080:80", "53:53/udp"]
          volumes: ["data:/data", "./conf:/conf"]
          secrets: [key]
          cap_add: [NET_ADMIN]
          dns: 192.0.2.1
          healthcheck: {test: [CMD, ask], interval: 5s}
          logging: {driver: syslog, options: {tag: a}}
          deploy: {labels: [team=a, kind=shop], placement: {constraints: [node.role==worker]}}
      volumes: {data: }
      secrets: {key: {external: true}}
      """;
  private static final String OVER =
      """
      services:
        web:
          command: serve
          environment: ["MODE=live", "ZONE=${ZONE}"]
          ports: [{target: 8000, published: "${PORT:-8080}"}, "443:443"]
          volumes: ["/srv:/data:ro"]
          secrets: [{source: key, target: other}]
          cap_add: [SYS_TIME]
          dns: [192.0.2.2]
          healthcheck: {test: ask twice}
          logging: {driver: json-file}
          deploy:
            replicas: 3
            labels: {team: b}
            placement: {constraints: ["node.labels.disk==fast"]}
        more: {image: more}
      """;

  @TempDir private Path folder;

  private Stack read(String... texts) throws IOException {
    List<Path> files = new java.util.ArrayList<>();
    for (String text : texts) {
      files.add(Files.writeString(folder.resolve((char) ('a' + files.size()) + ".yml"), text));
    }
    return ComposeFile.read(
        files, ComposeOptions.builder("s").environment(Map.of("ZONE", "z")).build());
  }

  @Test
  void theSecondFileIsLaidOverTheFirst() throws IOException {
    Stack stack = read(BASE, OVER);
    ServiceSpec web = stack.services().get(0);
    ContainerSpec container = web.task().container();

    assertThat(stack.services()).extracting(ServiceSpec::name).containsExactly("s_web", "s_more");
    assertThat(container.image()).isEqualTo("shop:1");
    assertThat(container.args()).containsExactly("serve");
    assertThat(container.env()).isEqualTo(Map.of("MODE", "live", "LEVEL", "low", "ZONE", "z"));
    assertThat(container.mounts())
        .extracting(Mount::source, Mount::target)
        .containsExactly(tuple("/srv", "/data"), tuple(folder.resolve("conf").toString(), "/conf"));
    assertThat(container.secrets()).extracting(PayloadReference::path).hasSize(1);
    assertThat(container.privileges().capabilitiesAdd()).containsExactly("NET_ADMIN", "SYS_TIME");
    assertThat(container.dns().nameservers()).containsExactly("192.0.2.1", "192.0.2.2");
    assertThat(container.health().probe()).isEqualTo(new Probe.Shell("ask twice"));
    assertThat(container.health().interval()).hasSeconds(5);
    assertThat(web.task().logDriver().name()).isEqualTo("json-file");
    assertThat(web.task().logDriver().options()).isEmpty();
    assertThat(web.endpoint().ports())
        .extracting(PortSpec::published, PortSpec::target)
        .containsExactly(tuple(8080, 8000), tuple(53, 53), tuple(443, 443));
    assertThat(web.mode()).isEqualTo(new ServiceMode.Replicated(3));
    assertThat(web.labels()).containsEntry("team", "b").containsEntry("kind", "shop");
    assertThat(web.task().placement().constraints()).hasSize(2);
  }

  @Test
  void envFileOfALaterFileOverridesAllVariablesOfEarlierFiles() throws IOException {
    Files.writeString(folder.resolve("a.env"), "A=1\nB=1\nC=1\n");
    Files.writeString(folder.resolve("b.env"), "B=3\nC=3\nD=3\n");
    Stack stack =
        read(
            "services: {web: {image: i, env_file: a.env, environment: {B: 2, E: 2}}}",
            "services: {web: {env_file: [b.env], environment: [C=4]}}",
            "services: {web: {environment: {D: 5}}}");

    assertThat(stack.services().get(0).task().container().env())
        .isEqualTo(Map.of("A", "1", "B", "3", "C", "4", "D", "5", "E", "2"));
  }

  @Test
  void overrideAndResetTagsReplaceOrRemoveValuesOfEarlierFiles() throws IOException {
    Files.writeString(folder.resolve("a.env"), "A=1");
    Files.writeString(folder.resolve("b.env"), "B=1");
    String base =
        """
        services:
          web:
            image: i
            ports: ["8080:80", "9090:90"]
            env_file: a.env
            cap_add: [NET_ADMIN]
            dns: [192.0.2.1]
            deploy: {replicas: 3, labels: {team: a}}
        """;
    Stack stack =
        read(
            base,
            """
            services:
              web:
                ports: !override ["8081:80"]
                env_file: !override [b.env]
                cap_add: !reset []
                dns: !reset null
                deploy: !override {labels: {kind: b}}
                tty: !reset true
            """,
            "services: {web: {ports: ['53:53/udp']}}");
    ServiceSpec web = stack.services().get(0);

    assertThat(web.endpoint().ports()).extracting(PortSpec::published).containsExactly(8081, 53);
    assertThat(web.task().container().env()).isEqualTo(Map.of("B", "1"));
    assertThat(web.task().container().privileges().capabilitiesAdd()).isEmpty();
    assertThat(web.task().container().dns()).isNull();
    assertThat(web.mode()).isEqualTo(new ServiceMode.Replicated(1));
    assertThat(web.labels()).containsEntry("kind", "b").doesNotContainKey("team");
    assertThat(web.task().container().tty()).isFalse();
    assertThat(stack.warnings()).isEmpty();
  }

  @Test
  void aFileTakesAwaySingleVariablesHoweverTheFilesBelowWriteThem() throws IOException {
    Files.writeString(folder.resolve("b.env"), "B=1");
    Stack stack =
        read(
            "services: {web: {image: i, environment: [DEBUG=1, KEEP=1]}}",
            "services: {web: {env_file: b.env, environment: {DEBUG: !reset null}}}",
            "services: {web: {environment: {KEEP: !reset null, OWN: 1}}}");

    assertThat(stack.services().get(0).task().container().env())
        .isEqualTo(Map.of("B", "1", "OWN", "1"));
  }

  @Test
  void everyFaultNamesItsFile() {
    assertThatThrownBy(() ->
            read(
                "services: {web: {image: 'a b', user: x}}",
                "services: {web: {tty: maybe}, none: {tty: true}}"))
        .hasMessageMatching(
            "(?s).*/a.yml:1:25: services.web.image: .*/b.yml:1:23: services.web.tty: .*"
                + "/b.yml:1:31: services.none: 'image' is missing.*");
    assertThatThrownBy(() -> read("services: {web: {image: a}}", "- b"))
        .hasMessageContaining("b.yml:1:1: expected a mapping, but found a list");
    assertThatThrownBy(() -> ComposeFile.read(List.of(), ComposeOptions.of("s")))
        .hasMessageContaining("name at least one");
  }

  @Test
  void aFileOverItselfChangesNothing() throws IOException {
    assertThat(read(BASE, BASE, BASE).services()).isEqualTo(read(BASE).services());
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void theEncodingIsTakenFromTheFirstBytes(String encoding) throws IOException {
    for (String mark : List.of("", "\uFEFF")) {
      Path file = folder.resolve("x.yml");
      Files.write(
          file,
          (mark + "services: {web: {image: i, labels: {a: ž}}}")
              .getBytes(Charset.forName(encoding)));

      assertThat(ComposeFile.read(file, ComposeOptions.of("s")).services())
          .singleElement()
          .extracting(service -> service.task().container().labels().get("a"))
          .isEqualTo("ž");
    }
  }

  @Test
  void textInNoKnownEncodingIsRefusedWithLineAndRemedy() throws IOException {
    Path file = folder.resolve("x.yml");
    Files.write(file, new byte[] {'a', ':', ' ', (byte) 0xe9, '\n'});

    assertThatThrownBy(() -> ComposeFile.read(file, ComposeOptions.of("s")))
        .hasMessageContaining("is not UTF-8 text");
    Files.write(file, new byte[] {(byte) 0xff, (byte) 0xfe, 0, (byte) 0xd8});
    assertThatThrownBy(() -> ComposeFile.read(file, ComposeOptions.of("s")))
        .hasMessageContainingAll("line 1", "save the file as UTF-8");
  }

  @Test
  void aListOfNamesAndAMappingAreMergedWithTheSettingsOfTheMapping(@TempDir Path project)
      throws IOException {
    Path base = project.resolve("base.yml");
    Path over = project.resolve("over.yml");
    java.nio.file.Files.writeString(
        base, "services: {app: {image: i, depends_on: [db], networks: [default]}, db: {image: i}}");
    java.nio.file.Files.writeString(
        over,
        """
        services:
          app: {depends_on: {db: {condition: service_healthy}}, networks: {default: {aliases: [www]}}}
        """);

    TaskSpec app =
        ComposeFile.read(List.of(base, over), ComposeOptions.of("s")).services().get(0).task();

    assertThat(app.dependsOn()).singleElement().asString().contains("HEALTHY");
    assertThat(app.networks().get(0).aliases()).contains("www");
  }
}
