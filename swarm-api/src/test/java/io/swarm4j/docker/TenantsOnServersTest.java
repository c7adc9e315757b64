package io.swarm4j.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Admission;
import io.swarm4j.Swarm;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.engine.Caller;
import io.swarm4j.engine.ClientCertificates;
import io.swarm4j.engine.EngineApi;
import io.swarm4j.engine.NodeSeat;
import io.swarm4j.model.Attachment;
import io.swarm4j.model.Ip;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ScopeRole;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.store.internal.queue.RequestTable;
import io.swarm4j.testing.DockerCli;
import io.swarm4j.testing.DockerCli.Said;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.DockerHosts.Host;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests two tenants and a shared router on one manager and two workers, with the kernel data plane.
 */
@Tag("integration")
@Timeout(400)
class TenantsOnServersTest {
  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.own(3);

  private static final Duration LONG = Duration.ofSeconds(120);
  private static final String BASE = "swarm4j/base";

  /**
   * The stack of each tenant. A task appends its owner to the page in its volume, so a volume that
   * was shared by mistake would show two owners.
   */
  private static final String STACK =
      """
      x-server: &server
        image: swarm4j/base
        command: [sh, -c, "cat /run/secrets/owner >> /data/index.html; exec busybox httpd -f -p 80 -h /data"]
        secrets: [owner]
        stop_grace_period: 100ms
      services:
        web:
          <<: *server
          ports: ["80"]
          volumes: ["data:/data"]
          deploy: {mode: global}
        db:
          <<: *server
          volumes: ["rows:/data"]
      networks:
        default: {ipam: {config: [{subnet: 10.5.0.0/24}]}}
      secrets: {owner: {external: true}}
      volumes: {data: {}, rows: {}}
      """;

  @TempDir Path folder;

  private Swarm swarm;
  private EngineApi api;

  /** A scope, with a docker CLI that is authenticated as its tenant. */
  private record Tenant(String name, Swarm scope, DockerCli cli) {
    Said docker(String input, String command, String... more) {
      Stream<String> words = Stream.of(("--tlsverify " + command).split(" "));
      return cli.runWithInput(input, Stream.concat(words, Stream.of(more)).toArray(String[]::new));
    }

    /** Runs a shell command in a task through the tenant's {@code docker exec}. */
    String in(Task task, String line) {
      String container = scope.view().nameOf(task) + "." + task.id();
      return docker("", "exec " + container + " sh -c", line).ok();
    }
  }

  private SwarmNode server(int host) {
    return SwarmNode.builder(folder.resolve("node" + host))
        .hostname("node" + host)
        .listen("127.0.0.1:0")
        .admission(Admission.restricted().exceptDefaultScope())
        .runtime(HostRuntimes.on(HOSTS.host(host)))
        .start();
  }

  private Tenant signUp(String name) throws IOException {
    Swarm scope = swarm.scopes().create(name, ScopeQuota.NONE.with(ScopeQuota.Resource.TASKS, 5));
    Path files = Files.createDirectory(folder.resolve(name));
    ClientCertificates.of(swarm)
        .issue(new Caller("ann", name, ScopeRole.ADMINISTER), Duration.ofDays(1))
        .writeTo(files);
    Tenant tenant =
        new Tenant(
            name, scope, new DockerCli(DockerCli.installed().get(0), api.hosts().get(0), files));
    tenant.docker(name, "secret create owner -").ok();
    tenant.docker(STACK, "stack deploy --resolve-image never -c - shop").ok();
    return tenant;
  }

  private static List<Task> running(Swarm scope, String service, int count) {
    assertThat(scope.await(view -> running(scope, service).size() == count, LONG))
        .as(() -> scope.services().tasks(service).toString())
        .isTrue();
    return running(scope, service);
  }

  private static List<Task> running(Swarm scope, String service) {
    return scope.services().tasks(service).stream()
        .filter(task -> task.state() == TaskState.RUNNING)
        .toList();
  }

  private Host host(Task task) {
    return HOSTS.host(Integer.parseInt(swarm.view().node(task.nodeId()).hostname().substring(4)));
  }

  private static String serving(String page) {
    return "mkdir /www; printf " + page + " > /www/index.html; exec busybox httpd -f -p 80 -h /www";
  }

  /**
   * Returns a shell command that prints the page of each target, retrying until the target
   * responds.
   */
  private static String pages(Stream<?> targets) {
    return "for at in "
        + words(targets)
        + "; do for i in $(seq 60); do curl -fs -m 2 http://$at/ && break; sleep 0.5; done; echo; done";
  }

  /** Returns a shell command that tries all targets in parallel, and prints those that respond. */
  private static String reached(Stream<?> targets) {
    return "for at in "
        + words(targets)
        + "; do curl -s -m 2 http://$at/ > /dev/null && echo $at & done; wait";
  }

  private static String words(Stream<?> targets) {
    return targets.map(Object::toString).collect(Collectors.joining(" "));
  }

  private static Stream<Ip> addresses(List<Attachment> attachments) {
    return attachments.stream().map(Attachment::address);
  }

  private static Stream<String> publishedPort(Tenant tenant) {
    int port = tenant.scope().services().get("shop_web").endpoint().ports().get(0).published();
    return HOSTS.all().stream().map(host -> host.address() + ":" + port);
  }

  @Test
  void twoTenantsDeployTheSameStackAndEachReachesOnlyItsOwn() throws IOException {
    try (SwarmNode manager = server(0);
        SwarmNode one = server(1);
        SwarmNode two = server(2)) {
      manager.init();
      one.join(manager.joinToken(NodeRole.WORKER), manager.address());
      two.join(manager.joinToken(NodeRole.WORKER), manager.address());
      swarm = manager.swarm();
      InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
      try (EngineApi started = EngineApi.of(NodeSeat.of(manager)).tls(anyPort).start()) {
        api = started;
        Task router = startRouter();
        Tenant acme = signUp("acme");
        Tenant globex = signUp("globex");
        List<String> ofNodes = listenOnNodes();
        for (Tenant tenant : List.of(acme, globex)) {
          running(tenant.scope(), "shop_web", 3);
          running(tenant.scope(), "shop_db", 1);
        }

        reachesItsOwn(acme, globex);
        reachesItsOwn(globex, acme);
        theRouterReachesBoth(router);
        reachesNoOthers(acme, globex, router, ofNodes);
        reachesNoOthers(globex, acme, router, ofNodes);
        aServiceWithoutANetworkIsApartToo(acme, globex, router);

        worksOffItsQueue(acme.scope());

        Said refused = globex.docker("", "service scale -d shop_db=4");
        assertThat(refused.exit()).isNotZero();
        assertThat(refused.err())
            .contains("at most 5 tasks", "it has 4 tasks", "the request adds 3 tasks");
        assertThat(running(swarm, "edge_router")).containsExactly(router);
        for (SwarmNode node : List.of(manager, one, two)) {
          assertThat(node.local().doctor().check())
              .allSatisfy(diagnosis -> assertThat(diagnosis.differences()).isEmpty());
        }
      }
    }
    for (Host host : HOSTS.all()) {
      assertThat(host.shell("nft list tables")).doesNotContain("swarm4j");
    }
  }

  /** Starts the router on a worker, which has to learn about the scopes from its manager. */
  private Task startRouter() {
    swarm
        .stacks()
        .deployText(
            """
            services:
              router:
                image: swarm4j/base
                command: [busybox, httpd, -f, -p, "80"]
                stop_grace_period: 100ms
                deploy:
                  labels: {swarm4j.scopes.router: "true"}
                  placement: {constraints: [node.hostname == node1]}
            """,
            ComposeOptions.of("edge"));
    return running(swarm, "edge_router", 1).get(0);
  }

  /**
   * Starts one server in the host network and one on the default bridge of two hosts, and returns
   * their addresses.
   */
  private List<String> listenOnNodes() {
    List<String> targets = new ArrayList<>();
    String where = "{{.NetworkSettings.IPAddress}} {{.NetworkSettings.Gateway}}";
    for (Host host : HOSTS.all().subList(0, 2)) {
      host.docker("run", "-d", "--network", "host", BASE, "sh", "-c", serving("node"));
      String plain = host.docker("run", "-d", BASE, "sh", "-c", serving("node"));
      targets.add(host.address());
      targets.addAll(List.of(host.docker("inspect", "-f", where, plain).split(" ")));
    }
    assertThat(HOSTS.host(0).shell(pages(targets.stream())).lines())
        .as("the host reaches them")
        .hasSameSizeAs(targets)
        .containsOnly("node");
    return targets;
  }

  private void reachesItsOwn(Tenant tenant, Tenant other) {
    List<Task> web = running(tenant.scope(), "shop_web");
    Task db = running(tenant.scope(), "shop_db").get(0);
    Stream<Ip> tasks = web.stream().map(task -> task.attachments().get(0).address());
    String line = pages(Stream.concat(Stream.of("web", "db", "shop_web.shop_default"), tasks));
    assertThat(tenant.in(db, line).lines()).hasSize(6).containsOnly(tenant.name());

    assertThat(DockerHosts.run(List.of("sh", "-c", pages(publishedPort(tenant)))).lines())
        .as("its published port, from outside")
        .hasSize(3)
        .containsOnly(tenant.name());
    assertThat(
            other
                .in(running(other.scope(), "shop_web").get(0), pages(publishedPort(tenant)))
                .lines())
        .as("and from another scope, as from anywhere")
        .hasSize(3)
        .containsOnly(tenant.name());
  }

  private String inRouter(Task router, String line) {
    return host(router).docker("exec", router.status().container().id(), "sh", "-c", line);
  }

  private void theRouterReachesBoth(Task router) {
    Stream<String> names =
        Stream.of("shop_web.acme.scopes", "shop_db.acme.scopes", "tasks.shop_db.globex.scopes");
    assertThat(inRouter(router, pages(names)).lines()).containsExactly("acme", "acme", "globex");

    Task db = running(swarm.scopes().open("acme"), "shop_db").get(0);
    Attachment onIngress = db.attachments().get(1);
    Attachment ofNode =
        swarm.nodes().get("node0").attachments().stream()
            .filter(own -> own.network().equals(onIngress.network()))
            .findFirst()
            .orElseThrow();
    String call = "curl -fsS -m 30 --interface " + ofNode.address() + " " + onIngress.address();
    assertThat(HOSTS.host(0).shell(call)).as("a program of the manager's host").isEqualTo("acme");
  }

  private void reachesNoOthers(Tenant tenant, Tenant other, Task router, List<String> ofNodes) {
    List<Ip> tasks = new ArrayList<>(addresses(router.attachments()).toList());
    other.scope().view().tasks().forEach(task -> addresses(task.attachments()).forEach(tasks::add));
    List<Object> targets = new ArrayList<>(tasks);
    targets.addAll(ofNodes);
    swarm.view().nodes().forEach(node -> addresses(node.attachments()).forEach(targets::add));
    Task web =
        running(tenant.scope(), "shop_web").stream()
            .filter(task -> host(task).equals(HOSTS.host(0)))
            .findFirst()
            .orElseThrow();
    assertThat(tenant.in(web, reached(targets.stream()))).isEmpty();

    // Also query the engine's DNS server, which knows the containers on the engine's networks.
    String names =
        "for at in "
            + words(tasks.stream())
            + "; do for by in '' 127.0.0.11; do nslookup -timeout=1 $at $by 2>&1 & done; done; wait";
    assertThat(tenant.in(web, names)).contains("NXDOMAIN").doesNotContain("name =");
  }

  private void aServiceWithoutANetworkIsApartToo(Tenant tenant, Tenant other, Task router) {
    String create = "service create -d --no-resolve-image --stop-grace-period 100ms --name alone ";
    tenant.docker("", create + BASE + " sh -c", serving("alone")).ok();
    Task alone = running(tenant.scope(), "alone", 1).get(0);

    assertThat(inRouter(router, pages(Stream.of("alone.acme.scopes")))).isEqualTo("alone");
    assertThat(tenant.in(alone, pages(publishedPort(other).limit(1)))).isEqualTo(other.name());
    assertThat(tenant.docker("", "inspect alone " + alone.id()).ok()).contains("Addresses");
    assertThat(tenant.in(alone, reached(HOSTS.all().stream().map(Host::address)))).isEmpty();
    assertThat(tenant.docker("", "network rm default").err()).contains("in use");
  }

  private void worksOffItsQueue(Swarm tenant) {
    swarm.scopes().update(tenant.scope(), ScopeQuota.NONE.with(ScopeQuota.Resource.TASKS, 6));
    ServiceSpec build =
        ServiceSpec.of("build", BASE)
            .withMode(new ServiceMode.ReplicatedJob(1, 1))
            .withJob(
                JobPolicy.builder()
                    .onRequest(true)
                    .required(Set.of("REF"))
                    .concurrentRuns(2)
                    .keepRuns(20)
                    .build());
    // The parameter has 12 characters only if it has stayed literal.
    List<String> check = List.of("sh", "-c", "test ${#REF} = 12 && test -n \"$SWARM_JOB_KEY\"");
    tenant
        .services()
        .create(
            build.withTask(
                build.task().withContainer(build.task().container().withCommand(check))));

    List<String> ids =
        Stream.generate(() -> tenant.jobs().enqueue("build", Map.of("REF", "{{.Task.ID}}")))
            .limit(20)
            .toList();

    assertThat(tenant.jobs().queues()).allMatch(queue -> queue.running() <= 2);
    assertThat(tenant.await(view -> RequestTable.of(view, tenant.scope()).count() == 0, LONG))
        .as(() -> tenant.jobs().queues().toString())
        .isTrue();
    assertThat(tenant.jobs().runs("build"))
        .allMatch(run -> run.state() == JobRun.State.COMPLETED)
        .map(run -> run.parameters().get("SWARM_JOB_KEY"))
        .containsExactlyInAnyOrderElementsOf(ids);
  }
}
