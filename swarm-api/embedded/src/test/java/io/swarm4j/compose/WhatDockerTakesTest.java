package io.swarm4j.compose;

import static io.swarm4j.compose.Yml.container;
import static io.swarm4j.compose.Yml.read;
import static io.swarm4j.compose.Yml.refusals;
import static io.swarm4j.compose.Yml.warnings;
import static io.swarm4j.compose.Yml.web;
import static io.swarm4j.compose.Yml.webFaults;
import static io.swarm4j.compose.Yml.webWarnings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.swarm4j.model.Dependency;
import io.swarm4j.model.Dependency.DependencyCondition;
import io.swarm4j.model.EndpointSpec.EndpointMode;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Mount.MountType;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.PortSpec.Protocol;
import io.swarm4j.model.PortSpec.PublishMode;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UpdatePolicy.FailureAction;
import io.swarm4j.model.internal.Disclosure;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that stack files that the docker CLI deploys are accepted, with a warning for each setting
 * that is dropped.
 */
class WhatDockerTakesTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "always | ANY | 0 | the value is read as {condition: any}",
        "unless-stopped | ANY | 0 | the value is read as {condition: any}",
        "on-failure | ON_FAILURE | 0 | the value is read as {condition: on-failure}",
        "on-failure:7 | ON_FAILURE | 7 | the value is read as {condition: on-failure, max_attempts: 7}",
        "On-Failure:2 | ON_FAILURE | 2 | the value is read as {condition: on-failure, max_attempts: 2}",
        "no | | 0 | tasks are restarted unless restart_policy has {condition: none}",
        "sometimes | | 0 | 'sometimes' is not known and has no effect"
      })
  void restartIsReadAsTheDockerCliReadsIt(
      String word, RestartCondition condition, int attempts, String remark) {
    String keys = "restart: " + word;
    RestartPolicy policy = web(keys).task().restart();

    assertThat(policy)
        .isEqualTo(
            condition == null
                ? null
                : RestartPolicy.builder().condition(condition).maxAttempts(attempts).build());
    assertThat(webWarnings(keys))
        .containsExactly(
            "c.yml:1:37: services.web.restart: restart is not used in swarm mode: use"
                + " deploy.restart_policy; "
                + remark);
    assertThat(webFaults(keys))
        .containsExactly(
            "c.yml:1:28: services.web.restart: restart is not used in swarm mode: use"
                + " deploy.restart_policy");
  }

  @Test
  void thePolicyOfDeployCountsBesideRestart() {
    String keys = "restart: always, deploy: {restart_policy: {condition: none}}";

    assertThat(web(keys).task().effectiveRestart().condition()).isEqualTo(RestartCondition.NONE);
    assertThat(webWarnings(keys))
        .singleElement()
        .asString()
        .contains("which is already set and takes precedence");
    assertThat(web("restart: always, deploy: {mode: global-job}").task().restart()).isNull();
    assertThat(web("deploy: {restart_policy: {condition: unless-stopped}}").task().restart())
        .isEqualTo(RestartPolicy.builder().condition(RestartCondition.ANY).build());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "container_name: x",
        "build: .",
        "links: [a]",
        "network_mode: host",
        "isolation: hyperv",
        "security_opt: [a]",
        "shm_size: 1g",
        "pid: host"
      })
  void aKeyWithoutUseIsOneWarningInTheWordsOfItsRefusal(String keys) {
    assertThat(web(keys)).isEqualTo(web(""));
    assertThat(webWarnings(keys))
        .containsExactly(
            webFaults(keys).get(0).replaceFirst("(services.web.[a-z_]+: )", "$1dropped: "));
  }

  @Test
  void buildWithoutAnImageIsRefused() {
    assertThat(refusals("services: {web: {build: .}}"))
        .containsExactly(
            "c.yml:1:12: services.web: 'image' is missing; write a reference such as nginx:1.27, or read the file with ComposeOptions.Meaning.COMPOSE to build the image");
  }

  @Test
  void aMisspeltImageIsNamed() {
    assertThat(refusals("services: {web: {imagee: nginx}}"))
        .containsExactly(
            "c.yml:1:12: services.web: 'image' is missing; write it instead of 'imagee'",
            "c.yml:1:18: services.web.imagee: unknown key; did you mean image?");
  }

  @Test
  void defaultsWrittenByOtherToolsCauseNoWarning() {
    String keys =
        "volumes: [{type: bind, source: /a, target: /b, bind: {create_host_path: false}}]";

    assertThat(webWarnings(keys)).isEmpty();
    assertThat(container(keys).mounts()).containsExactly(Mount.bind("/a", "/b"));
    assertThat(webFaults(keys)).hasSize(1);
    assertThat(web("deploy: ")).isEqualTo(web(""));
  }

  @Test
  void settingsOfExternalObjectsHaveNoEffect() {
    Stack stack =
        read(
            """
            services: {web: {image: i, networks: [n], secrets: [p], configs: [c]}}
            networks: {n: {external: true, driver: overlay}}
            secrets: {p: {external: true, file: none.txt}}
            configs: {c: {external: true, labels: {a: b}}}
            """);

    assertThat(stack.externals())
        .extracting(ExternalReference::name)
        .containsExactly("n", "p", "c");
    assertThat(stack.warnings())
        .extracting(Warning::message)
        .containsExactly(
            "dropped: an external network takes no settings but its name; remove this key",
            "dropped: an external secret takes no settings but its name; remove this key",
            "dropped: an external config takes no settings but its name; remove this key");
    assertThat(
            refusals("{services: {web: {image: i}}, volumes: {v: {external: true, driver: nfs}}}"))
        .hasSize(1);
  }

  @Test
  void undefinedAndCyclicDependenciesAreDroppedWithAWarning() {
    String text =
        """
        services:
          a: {image: i, depends_on: [b, gone]}
          b: {image: i, depends_on: [c, idle]}
          c: {image: i, depends_on: [b, d]}
          d: {image: i}
          e: {image: i, depends_on: [a, e]}
          idle: {image: i, deploy: {replicas: 0}}
        """;

    assertThat(read(text).services())
        .filteredOn(service -> !service.task().dependsOn().isEmpty())
        .extracting(ServiceSpec::name, service -> service.task().dependsOn())
        .containsExactly(
            tuple("s_a", List.of(started("s_b"))),
            tuple("s_b", List.of(started("s_idle"))),
            tuple("s_c", List.of(started("s_d"))),
            tuple("s_e", List.of(started("s_a"))));
    assertThat(warnings(text))
        .containsExactly(
            "c.yml:2:33: services.a.depends_on[1]: dropped: service 'gone' is not defined in this"
                + " file",
            "c.yml:3:17: services.b.depends_on: dropped: services wait for each other: b -> c -> b; remove one of these dependencies",
            "c.yml:3:17: services.b.depends_on: service 'idle' has 0 replicas: other"
                + " services do not wait for it",
            "c.yml:6:33: services.e.depends_on[1]: dropped: a service cannot wait for itself; remove this dependency");
  }

  private static Dependency started(String service) {
    return new Dependency(service, DependencyCondition.STARTED, false);
  }

  @Test
  void pathsOfWindowsAreKept() {
    Stack stack =
        read(
            """
            services:
              web:
                image: i
                volumes:
                  - D:\\logs:C:\\logs:ro
                  - d:/shared:/shared
                  - keep:C:\\keep
                  - k:/kept
                  - {type: npipe, source: \\\\.\\pipe\\engine, target: \\\\.\\pipe\\engine}
            volumes: {keep: , k: }
            """);

    assertThat(stack.services().get(0).task().container().mounts())
        .extracting(Mount::type, Mount::source, Mount::target)
        .containsExactly(
            tuple(MountType.BIND, "D:\\logs", "C:\\logs"),
            tuple(MountType.BIND, "d:/shared", "/shared"),
            tuple(MountType.VOLUME, "s_keep", "C:\\keep"),
            tuple(MountType.VOLUME, "s_k", "/kept"),
            tuple(MountType.NPIPE, "\\\\.\\pipe\\engine", "\\\\.\\pipe\\engine"));
  }

  @Test
  void optionsThatEnginesKnowAreDroppedAndTyposRefused() {
    String tmpfs = "tmpfs: ['/run:noexec,size=1m,uid=5,mode=700']";

    assertThat(container(tmpfs).mounts())
        .extracting(Mount::tmpfsBytes, Mount::tmpfsMode)
        .containsExactly(tuple(1L << 20, 0700));
    assertThat(webWarnings(tmpfs))
        .containsExactly(
            "c.yml:1:36: services.web.tmpfs[0]: dropped: 'noexec,uid=5' is not known as a tmpfs option;"
                + " write size=64m, mode=1777, ro or rw");
    assertThat(webWarnings("volumes: ['/a:/b:nosuid']"))
        .singleElement()
        .asString()
        .contains("nosuid");
    assertThat(refusals("services: {web: {image: i, volumes: ['/a:/b:r0']}}")).hasSize(1);
  }

  @Test
  void onlyTheFileOfATestMayHaveTheMountOptionR() {
    String file = "services: {web: {image: i, volumes: ['/a:/b:r']}}";
    for (ComposeOptions.Builder test :
        List.of(
            ComposeOptions.builder("s").containers(true),
            ComposeOptions.builder("s").environment(Map.of(Disclosure.TEST_LABEL, "")))) {
      Stack stack = ComposeFile.read("c.yml", file, test.build());

      assertThat(stack.services().get(0).task().container().mounts().get(0).readOnly()).isFalse();
      assertThat(stack.warnings())
          .anyMatch(each -> each.toString().contains("the mount is writable"));
      assertThatThrownBy(() -> ComposeFile.read("c.yml", file.replace(":r'", ":r0'"), test.build()))
          .hasMessageContaining("mount option 'r0' is not known");
    }
    assertThat(refusals(file)).singleElement().asString().contains("mount option 'r' is not known");
  }

  @Test
  void theCaseOfWordsDoesNotMatter() {
    ServiceSpec spec =
        web(
            "ports: [{target: 5, published: 6, protocol: Udp, mode: HOST}], stop_signal: sigquit,"
                + " deploy: {endpoint_mode: DnsRR, mode: Replicated}");

    assertThat(spec.endpoint().mode()).isEqualTo(EndpointMode.DNSRR);
    assertThat(spec.endpoint().ports())
        .containsExactly(new PortSpec("", Protocol.UDP, 5, 6, PublishMode.HOST, List.of()));
    assertThat(spec.task().container().stopSignal()).isEqualTo("SIGQUIT");
  }

  @Test
  void aFixedAddressIsDroppedWhereThereAreSeveralTasks() {
    String keys = "networks: {default: {ipv4_address: 10.1.1.1}}, deploy: {replicas: 2}";

    assertThat(web(keys).task().networks())
        .containsExactly(new NetworkAttachmentSpec("s_default", List.of("web"), null));
    assertThat(webWarnings(keys)).singleElement().asString().contains("set deploy.replicas to 1");
  }

  @Test
  void aFailedRollbackPauses() {
    String keys = "deploy: {rollback_config: {failure_action: rollback}}";

    assertThat(web(keys).rollback().failureAction()).isEqualTo(FailureAction.PAUSE);
    assertThat(webWarnings(keys))
        .singleElement()
        .asString()
        .contains("write one of continue, pause");
  }

  @Test
  void preferencesWithoutEffectAreDropped() {
    String keys = "deploy: {placement: {preferences: [{spread: node.hostname}]}}";

    assertThat(web(keys)).isEqualTo(web(""));
    assertThat(webWarnings(keys)).singleElement().asString().contains("spread over nodes anyway");
  }

  @Test
  void duplicateSecretAndConfigEntriesAreDroppedWithAWarning() {
    Stack stack =
        read(
            """
            services: {web: {image: i, secrets: [p, p], configs: [c, {source: c}]}}
            secrets: {p: {external: true}}
            configs: {c: {external: true}}
            """);

    assertThat(stack.services().get(0).task().container().secrets()).hasSize(1);
    assertThat(stack.services().get(0).task().container().configs()).hasSize(1);
    assertThat(stack.warnings())
        .extracting(Warning::toString)
        .containsExactly(
            "c.yml:1:41: services.web.secrets[1]: dropped: the entry duplicates an earlier entry; remove one of them",
            "c.yml:1:58: services.web.configs[1]: dropped: the entry duplicates an earlier entry; remove one of them");
  }

  @Test
  void aVariableMayHaveBlanksInItsName() {
    assertThat(container("environment: ['A B=c', 'D: 1']"))
        .satisfies(spec -> {
          assertThat(spec.env()).containsExactly(Map.entry("A B", "c"));
          assertThat(spec.hiddenEnv()).containsExactly("D: 1");
        });
    assertThat(webWarnings("environment: ['A B=c']"))
        .containsExactly(
            "c.yml:1:42: services.web.environment[0]: 'A B' is used as the name of the variable, including the spaces; write NAME=value");
  }

  @Test
  void theNetworksOfTheNodeNeedADefinition() {
    assertThat(refusals("services: {web: {image: i, networks: [host]}}"))
        .singleElement()
        .asString()
        .endsWith("add 'networks: {host: {external: true}}'");
  }

  @Test
  void oomScoreAdjAndNetworkDriverOptionsReachTheTaskSpec() {
    assertThat(container("oom_score_adj: -500").oomScoreAdj()).isEqualTo(-500);
    assertThat(web("networks: {default: {driver_opts: {mtu: 1400}}}").task().networks())
        .singleElement()
        .extracting(NetworkAttachmentSpec::driverOptions)
        .isEqualTo(Map.of("mtu", "1400"));
    assertThat(refusals("services: {web: {image: i, oom_score_adj: 1001}}"))
        .singleElement()
        .asString()
        .endsWith("'1001' is not a whole number from -1000 to 1000");
  }

  @Test
  void aClosingLineBeginsNothing() {
    String text = "---\nservices: {web: {image: i}}\n---\n# the end\n---\n";

    assertThat(read(text).services()).hasSize(1);
    assertThat(refusals(text + "services: {}\n"))
        .containsExactly(
            "c.yml:5:1: a second document begins here, but a compose file can have only one; remove the document, or move it to another file");
  }

  @Test
  void aValueThatIsEmptyHereStaysSo() {
    Stack stack = read("services: {web: {image: i, environment: [A=, B=]}}", Map.of("A", "outer"));

    assertThat(stack.services().get(0).task().container().env())
        .isEqualTo(Map.of("A", "", "B", ""));
    assertThat(stack.warnings())
        .extracting(Warning::toString)
        .containsExactly(
            "c.yml:1:42: services.web.environment[0]: variable A is empty here, though the"
                + " environment has a value; to use that value, write only the name");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "deploy: {replicas: 3.0} | deploy: {replicas: 3}",
        "ports: ['0:80'] | ports: [80]",
        "ports: ['80/'] | ports: [80]",
        "ports: [':81:80'] | ports: ['81:80']",
        "user: '' | tty: false",
        "dns: [resolver] | tty: false",
        "dns: ['']| tty: false",
        "cap_add: [net_admin] | cap_add: [NET_ADMIN]",
        "healthcheck: {test: [cmd, a], interval: 0s} | healthcheck: {test: [CMD, a]}",
        "volumes: ['/a:/b:RO'] | volumes: ['/a:/b:ro']",
        "volumes: ['/a:/b', '/a:/b'] | volumes: ['/a:/b']",
        "expose: [http] | tty: false",
        "tmpfs: run | tty: false",
        "networks: {default: {ipv4_address: none}} | networks: [default]",
        "deploy: {mode: '', endpoint_mode: '', restart_policy: {condition: ''}}"
            + " | deploy: {restart_policy: {}}",
        "deploy: {resources: {limits: {cpus: 1.}}} | deploy: {resources: {limits: {cpus: 1}}}",
        "deploy: {update_config: {max_failure_ratio: 1e-1}}"
            + " | deploy: {update_config: {max_failure_ratio: 0.1, monitor: 0s}}"
      })
  void spellingsOfTheSameAreTheSame(String keys, String usual) {
    assertThat(web(keys)).isEqualTo(web(usual));
  }
}
