package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.agent.ExecSpec;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.Runtime;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.Affinity;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.Fault;
import io.swarm4j.model.GenericResource;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.HealthCheckBuilder;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.Mount;
import io.swarm4j.model.MountBuilder;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.Payload;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Privileges;
import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.Resources;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.sim.SimulatedRuntime;
import io.swarm4j.time.VirtualTime;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class RestrictedTest {
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final ServiceSpec WEB = ServiceSpec.of("web", "nginx");
  private static final ServiceSpec BINDS =
      container(c -> c.withMounts(List.of(Mount.bind("/srv", "/srv"))));
  private static final ComposeOptions SHOP = ComposeOptions.of("shop");

  private Swarm root;

  /**
   * Starts a swarm and returns one of its scopes. The node simulates a container engine, and the
   * swarm has one Java image.
   */
  private Swarm scope(Admission... links) {
    VirtualTime time = new VirtualTime(1);
    Swarm.Builder builder =
        Swarm.builder()
            .time(time)
            .network(false)
            .runtime((node, _, loop) -> pulling(SimulatedRuntime.instant(loop, time.newChance())));
    List.of(links).forEach(builder::admission);
    root = builder.start();
    return root.scopes().create("acme", ScopeQuota.NONE);
  }

  private static Runtime pulling(Runtime runtime) {
    NodeDescription.Images images = new NodeDescription.Images(List.of("billing"), true);
    return (Runtime)
        Proxy.newProxyInstance(
            Runtime.class.getClassLoader(),
            new Class<?>[] {Runtime.class},
            (proxy, method, arguments) ->
                method.getName().equals("describe")
                    ? runtime.describe().withImages(images)
                    : method.invoke(runtime, arguments));
  }

  @AfterEach
  void stop() {
    if (root != null) {
      root.close();
    }
  }

  private static ServiceSpec container(UnaryOperator<ContainerSpec> change) {
    return WEB.withTask(WEB.task().withContainer(change.apply(WEB.task().container())));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          volumes: ['/:/host']                                   | mounts[0].type
          volumes: ['/var/run/docker.sock:/var/run/docker.sock'] | mounts[0].type
          volumes: ['device:/data']                              | mounts[0].driverOptions
          volumes: ['plugin:/data']                              | mounts[0].driver
          volumes: ['placed:/data']                              | mounts[0].source
          networks: [host]                                       | networks[0].network
          networks: [bridge]                                     | networks[0].network
          cap_add: [SYS_ADMIN]                                   | capabilitiesAdd[0]
          sysctls: {net.ipv4.ip_forward: 1}                      | container.sysctls
          ulimits: {nproc: 65535}                                | ulimits[0]
          ulimits: {nofile: -1}                                  | ulimits[0]
          oom_score_adj: -500                                    | oomScoreAdj
          logging: {driver: syslog}                              | task.logDriver
          logging: {driver: json-file}                           | task.logDriver
          logging: {options: {max-size: 200m, max-file: "3"}}    | task.logDriver
          logging: {options: {max-size: 1m, tag: x}}             | task.logDriver
          logging: {driver: syslog, options: {max-size: 1m}}     | task.logDriver
          dns: [127.0.0.1]                                       | dns.nameservers[0]
          stop_grace_period: 1000h                               | stopGracePeriod
          hostname: '{{.Node.Hostname}}'                         | container.hostname
          environment: {A: '{{with .Node}}{{.ID}}{{end}}'}       | container.env
          labels: {io.swarm4j.guest: x}                          | container.labels
          healthcheck: {test: [CMD, a], interval: 1ms}           | health.interval
          ports: ['80:80']                                       | ports[0].published
          ports: ['2377:80']                                     | ports[0].published
          ports: [{target: 80, published: 8080, mode: host}]     | ports[0].publishMode
          deploy: {labels: {io.swarm4j.guest: x}}                | ServiceSpec.labels
          deploy: {labels: {swarm4j.lb.drain: 100h}}             | ServiceSpec.labels
          deploy: {labels: {swarm4j.placement.priority: 10}}     | placement.priority
          deploy: {placement: {constraints: [node.role==manager]}}  | constraints[0]
          deploy: {placement: {constraints: [node.role!=worker]}}   | constraints[0]
          deploy: {placement: {constraints: [node.labels.swarm4j.pool==a]}} | constraints[0]
          deploy: {resources: {limits: {pids: 1000000}}}         | pidsLimit
          """)
  void aStackIsRefusedWithThePlaceOfWhatItMustNotAskFor(String keys, String path) {
    Swarm acme = scope(Admission.restricted());
    String text =
        """
        services: {web: {image: nginx, %s}}
        networks: {host: {external: true}, bridge: {external: true}}
        volumes:
          device: {driver_opts: {type: none, o: bind, device: /etc}}
          plugin: {driver: nfs}
          placed: {name: 'a-{{.Node.Hostname}}'}
        """
            .replace("%s", keys);

    assertThatThrownBy(() -> acme.stacks().deployText(text, SHOP))
        .isInstanceOfSatisfying(
            InvalidSpecException.class,
            refused ->
                assertThat(refused.faults())
                    .extracting(Fault::path)
                    .allMatch(at -> at.endsWith(path)))
        .hasMessageContaining("restricted profile");
    assertThat(acme.services().list()).isEmpty();
    assertThat(acme.networks().list()).isEmpty();
  }

  private static ServiceSpec with(Privileges privileges) {
    return container(c -> c.withPrivileges(privileges));
  }

  private static ServiceSpec with(ResourceRequirements resources) {
    return WEB.withTask(WEB.task().withResources(resources));
  }

  private static Stream<Arguments> specs() {
    List<String> none = List.of();
    Resources gpu = new Resources(0, 0, List.of(new GenericResource.Discrete("gpu", 1)));
    Mount tmpfs = MountBuilder.builder().type(Mount.MountType.TMPFS).target("/t").build();
    HealthCheck callback =
        HealthCheckBuilder.builder().probe(new HealthCheck.Probe.Callback("x")).build();
    PortSpec bound = new PortSpec("", null, 80, 8080, null, List.of("127.0.0.1"));
    return Stream.of(
        Arguments.of(with(new Privileges(true, none, none, none)), "privileged"),
        Arguments.of(with(new Privileges(false, none, none, List.of("/dev/kvm"))), "devices[0]"),
        Arguments.of(
            with(new Privileges(false, none, none, none, List.of("seccomp=unconfined"))),
            "securityOptions[0]"),
        Arguments.of(with(new ResourceRequirements(null, gpu, 0)), "reservations.generic[0]"),
        Arguments.of(
            with(new ResourceRequirements(Resources.of(1, 1 << 30), null, 0).withSwap(-1L, null)),
            "swapBytes"),
        Arguments.of(
            container(c -> c.withMounts(List.of(tmpfs.withOptions(List.of("dev"))))), "options[0]"),
        Arguments.of(WEB.withHealthCheck(callback), "health.probe.name"),
        Arguments.of(WEB.withEndpoint(EndpointSpec.publish(bound)), "bind[0]"),
        Arguments.of(WEB.withWish("node.hostname==m1"), "wishes[0]"),
        Arguments.of(WEB.withAffinity(Affinity.parse(Affinity.Kind.APART, "db")), "affinities[0]"));
  }

  @ParameterizedTest
  @MethodSource("specs")
  void theDefaultScopeIsRestrictedTooUntilAFieldIsOpened(ServiceSpec spec, String path) {
    scope(Admission.restricted());

    assertThatThrownBy(() -> root.services().create(spec)).hasMessageContaining(path + ": '");
    root.close();
    scope(Admission.restricted().allowing("ServiceSpec.task", "ServiceSpec.endpoint.ports.bind"));
    assertThat(root.services().create(spec).name()).isEqualTo("web");
  }

  @Test
  void networksPayloadsRunsAndCommandsAreRestricted() {
    Swarm acme = scope(Admission.restricted());
    NetworkSpec net = NetworkSpec.overlay("net");
    acme.services().create(WEB);
    assertThat(acme.services().await("web", LONG).isConverged()).isTrue();
    acme.services()
        .create(
            WEB.withName("job")
                .withMode(new ServiceMode.ReplicatedJob(1, 1))
                .withJob(JobPolicy.builder().onRequest(true).parameters(Map.of("A", "")).build()));
    Payload ofNode = Payload.of("{{.Node.ID}}");
    ExecSpec top = ExecSpec.of("ps", "axe").withProcesses(true);
    ExecStreams streams =
        new ExecStreams(
            InputStream.nullInputStream(),
            OutputStream.nullOutputStream(),
            OutputStream.nullOutputStream());

    Stream.<Runnable>of(
            () -> root.networks().create(net.withDriver("macvlan")),
            () -> root.networks().create(net.withOptions(Map.of("parent", "eth0"))),
            () ->
                root.networks()
                    .create(net.withPools(List.of(NetworkSpec.IpPool.of("10.9.0.0/24")))),
            () -> acme.secrets().create(new SecretSpec("s", Map.of(), ofNode, true)),
            () -> acme.configs().create(new ConfigSpec("c", Map.of(), ofNode, true)),
            () -> acme.jobs().run("job", Map.of("A", "{{.Node.ID}}")),
            () -> acme.tasks().exec("web.1", top, streams))
        .forEach(each -> assertThatThrownBy(each::run).hasMessageContaining("restricted profile"));
    assertThat(acme.jobs().run("job", Map.of("A", "1")).iteration()).isEqualTo(1);
  }

  @Test
  void anOrdinaryStackRunsWithLimitsAndIsUnchangedTheSecondTime() {
    Swarm acme = scope(Admission.restricted());
    String text =
        """
        services:
          web:
            image: nginx
            ports: ['8080:80', '81']
            environment: {SLOT: '{{.Task.Slot}}'}
            configs: [site]
            depends_on: [db]
            deploy:
              replicas: 2
              labels: {swarm4j.lb.algorithm: source-hash, swarm4j.placement.near: shop_db}
              update_config: {order: start-first, failure_action: rollback}
              restart_policy: {condition: on-failure, delay: 1s}
          db:
            image: postgres
            volumes: ['data:/data', {type: tmpfs, target: /tmp}]
            ulimits: {nofile: 4096}
            deploy:
              resources: {limits: {cpus: 2}, reservations: {memory: 1g}}
        volumes: {data: {}}
        configs: {site: {content: hello}}
        """;

    acme.stacks().deployText(text, SHOP);

    assertThat(acme.stacks().await("shop", LONG).isConverged()).isTrue();
    TaskSpec web = acme.services().get("shop_web").spec().task();
    assertThat(web.resources())
        .isEqualTo(new ResourceRequirements(Resources.of(0.5, 512 << 20), null, 1024));
    assertThat(acme.services().get("shop_db").spec().task().resources().limits())
        .isEqualTo(Resources.of(2, 1 << 30));
    assertThat(acme.stacks().deployText(text, SHOP).updated()).isEmpty();
  }

  @Test
  void aScopeReadsNoFileThatItsStackNames(@TempDir Path folder) throws IOException {
    Swarm acme = scope();
    Files.writeString(folder.resolve("passwords"), "A=1");
    Path file =
        Files.writeString(
            folder.resolve("a.yml"), "services: {web: {image: a, env_file: passwords}}");

    assertThatThrownBy(() -> acme.stacks().deploy("shop", file))
        .hasMessageContaining("without access to files");
    assertThat(root.stacks().deploy("shop", file).created()).contains("service shop_web");
  }

  @Test
  void profileRefusesRuntimesThatItCannotIsolateUnlessAnyRuntimeIsAllowed() {
    Swarm acme = scope(Admission.restricted());

    assertThatThrownBy(() -> acme.services().create(WEB.withImage("billing")))
        .hasMessageContaining("cannot isolate");
    try (Swarm inJvm = Swarm.builder().network(false).admission(Admission.restricted()).start()) {
      assertThatThrownBy(() -> inJvm.services().create(WEB)).hasMessageContaining("cannot isolate");
    }
    root.close();
    assertThat(
            scope(Admission.restricted().onAnyRuntime())
                .services()
                .create(WEB.withImage("billing")))
        .isNotNull();
  }

  @Test
  void theDefaultScopeCanBeLeftOutAndLimitsAndPortsChosen() {
    Swarm acme =
        scope(
            Admission.restricted()
                .exceptDefaultScope()
                .withLimits(Resources.of(0, 64 << 20), 10)
                .withPorts(9000, 9099));

    assertThat(root.services().create(BINDS).spec()).isEqualTo(BINDS);
    assertThatThrownBy(() -> acme.services().create(BINDS.withPort(8080, 80)))
        .hasMessageContainingAll("2 errors", "mounts[0].type", "from 9000 to 9099");
    assertThat(acme.services().create(WEB.withPort(9000, 80)).spec().task().resources())
        .isEqualTo(new ResourceRequirements(Resources.of(0, 64 << 20), null, 10));
    assertThatThrownBy(() -> Admission.restricted().allowing("task.logdriver"))
        .hasMessageContainingAll("task.logdriver", "ServiceSpec.task.logDriver");
  }

  @Test
  void laterHookCannotAddASettingThatTheProfileRefuses() {
    Swarm acme =
        scope(
            Admission.restricted(),
            request -> request.change(ServiceSpec.class, spec -> spec.withPriority(5)));

    assertThatThrownBy(() -> acme.services().create(WEB)).hasMessageContaining("no priority");
  }

  @Test
  void preexistingServiceMayShrinkOrConformButNotGrowRunOrRollBack() {
    AtomicBoolean enforced = new AtomicBoolean();
    Swarm acme =
        scope(request -> {
          if (enforced.get()) {
            Admission.restricted().review(request);
          }
        });
    acme.services().create(BINDS.withReplicas(2));
    acme.services()
        .create(
            BINDS
                .withName("job")
                .withMode(new ServiceMode.ReplicatedJob(1, 1))
                .withJob(JobPolicy.builder().onRequest(true).build()));
    enforced.set(true);

    assertThat(acme.services().scale("web", 1).spec()).isEqualTo(BINDS);
    Stream.<Runnable>of(
            () -> acme.services().scale("web", 2),
            () -> acme.services().apply(BINDS.withImage("other")),
            () -> acme.jobs().run("job", Map.of()),
            () -> acme.services().rollback(acme.services().apply(WEB).name()),
            () -> acme.services().rollbackTo("web", 1))
        .forEach(each -> assertThatThrownBy(each::run).hasMessageContaining("mounts[0].type"));
    assertThat(acme.services().get("web").spec().task().container().mounts()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cap_drop: [ALL], cap_add: [NET_BIND_SERVICE]",
        "logging: {options: {max-size: 10m}}",
        "logging: {driver: json-file, options: {max-size: 100m, max-file: '3'}}"
      })
  void harmlessSettingsOfCommonStackFilesAreAllowed(String keys) {
    Swarm acme = scope(Admission.restricted());

    acme.stacks().deployText("services: {web: {image: nginx, " + keys + "}}", SHOP);

    assertThat(acme.services().list()).hasSize(1);
  }
}
