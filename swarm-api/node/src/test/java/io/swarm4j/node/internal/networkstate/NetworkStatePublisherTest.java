package io.swarm4j.node.internal.networkstate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.Placement.Platform;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.ScopePolicy;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.Task;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.network.internal.dns.Discovery;
import io.swarm4j.network.internal.endpoint.EndpointTable;
import io.swarm4j.network.internal.endpoint.ServiceFrontend;
import io.swarm4j.node.internal.pki.CertificateAuthority;
import io.swarm4j.node.internal.pki.NodeTls;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromManager;
import io.swarm4j.security.NodeIdentity;
import io.swarm4j.security.internal.NodeCredentials;
import io.swarm4j.security.internal.Trust;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Encoded;
import io.swarm4j.store.internal.FollowedState;
import io.swarm4j.store.internal.ScopePolicies;
import io.swarm4j.time.Loop;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests which part of the state a worker's data plane receives, from the manager's store to the
 * worker's copy.
 */
class NetworkStatePublisherTest extends PublishedStore {
  private final Node here = node("w1", "10.0.0.1");
  private final Node there = node("w2", "10.0.0.2");
  private final Network ingress = network("ingress");
  private final Network front = network("front");
  private final Network back = network("back");
  private final Worker session = new Worker(here);
  private final FollowedState worker = session.state;
  private final List<FromManager> said = session.heard;

  @BeforeEach
  void begin() {
    write(tx -> List.of(here, there, ingress, front, back).forEach(tx::put));
    session.connect();
  }

  private List<String> known() {
    return worker.view().services().stream().map(Service::name).toList();
  }

  /** Creates the service {@code web} in a new scope, with one task on the scope's only network. */
  private Task tenant(String scope, String network, boolean named, Node node) {
    Network own = network(network);
    ServiceSpec spec = ServiceSpec.of("web", "web");
    List<NetworkAttachmentSpec> wishes = List.of(NetworkAttachmentSpec.of(network));
    Service web =
        Service.create(
            ids.service(), named ? spec.withTask(spec.task().withNetworks(wishes)) : spec);
    write(tx -> {
      tx.put(new Scope(ids.scope(), Meta.NEW, scope, ScopeQuota.NONE, 1, null));
      tx.in(scope).put(own);
      tx.in(scope).put(web);
    });
    return task(web, node, own);
  }

  private List<String> scopesOfTasks() {
    return worker.view().tasks().stream().map(Task::scope).toList();
  }

  @Test
  void aWorkerKnowsTheScopesOfItsOwnTasksAndWithARouterAll() {
    Task own = tenant("acme", "front", true, here);
    tenant("globex", "front", true, there);
    tenant("initech", NetworkLookup.DEFAULT_OF_SCOPE, false, here);
    assertThat(scopesOfTasks()).containsExactlyInAnyOrder("acme", "initech");
    assertThat(NetworkLookup.find(worker.view().in("acme"), "front").id())
        .isEqualTo(own.attachments().get(0).network());

    ServiceSpec spec =
        ServiceSpec.of("router", "router").withLabels(Map.of(NetworkLookup.ROUTER_LABEL, "true"));
    Service router = Service.create(ids.service(), spec);
    write(tx -> tx.put(router));
    task(router, there, ingress);
    assertThat(NetworkLookup.isRouter(worker.view().serviceNamed("router"))).isTrue();
    assertThat(scopesOfTasks()).containsExactlyInAnyOrder("acme", "initech", "");

    Task routing = task(router, here, ingress);
    tenant("hooli", "front", true, there);
    assertThat(scopesOfTasks()).contains("globex", "hooli");
    end(routing);
    assertThat(scopesOfTasks()).containsExactlyInAnyOrder("acme", "initech", "");
  }

  @Test
  void aWorkerLearnsOfANetworkThatOverlapsItsHost() {
    write(tx -> tx.put(back.withPools(List.of(IpPool.of("10.0.7.0/24")), 4097)));
    assertThat(worker.view().network(back.id())).isNull();

    List<Subnet> routes = List.of(Subnet.parse("10.0.0.0/16"));
    write(tx -> tx.put(here.withDescription(here.description().withHostSubnets(routes))));

    assertThat(worker.view().network(back.id())).isNotNull();
    assertThat(worker.view().network(front.id())).isNull();
  }

  @Test
  void aWorkerKnowsPublishedServicesAndThoseOnTheNetworksOfItsTasks() {
    Service shop = service("shop", front, 8080);
    Service stock = service("stock", back, 0);
    task(shop, there, front);
    task(stock, there, back);
    assertThat(known()).containsExactly("shop");
    assertThat(worker.view().tasks()).hasSize(1);

    Task caller = task(service("caller", back, 0), here, back);
    assertThat(known()).containsExactlyInAnyOrder("shop", "stock", "caller");
    assertThat(worker.view().tasks()).hasSize(3);
    assertThat(worker.view().networkNamed("back")).isNotNull();

    end(caller);
    assertThat(known()).containsExactly("shop");
    assertThat(worker.view().networkNamed("back")).isNull();
  }

  @Test
  void workerStateYieldsTheSameEndpointsAndOmitsUnrelatedData() {
    Service shop = service("shop", front, 8080);
    Task first = task(shop, there, front);
    task(shop, here, front);
    assertThat(frontends(worker.view())).isEqualTo(frontends(store.view())).hasSize(1);
    end(first);
    assertThat(frontends(worker.view())).isEqualTo(frontends(store.view()));

    String received =
        StreamSupport.stream(worker.view().objects().spliterator(), false)
            .map(object -> new String(Encoded.of(StoreObject.class, object).bytes(), ISO_8859_1))
            .collect(Collectors.joining());
    assertThat(received)
        .contains("source-hash")
        .doesNotContain("PASSWORD", "somebody", "shop/shop");
    int before = said.size();
    write(tx -> tx.put(tx.node(there.id()).withSpec(there.spec().withLabels(Map.of("a", "b")))));
    assertThat(said).as("what is of no importance is not told").hasSize(before);
  }

  @Test
  void aWorkerFindsTheHostNamesOfTasksElsewhere() {
    Service plain = service("queue", back, 0);
    ContainerSpec named =
        plain
            .spec()
            .task()
            .container()
            .withHostname("{{.Service.Labels.owner}}-{{.Node.Hostname}}-{{.Node.Platform.OS}}");
    ServiceSpec spec = plain.spec().withTask(plain.spec().task().withContainer(named));
    Service queue = Service.create(ids.service(), spec.withName("named"));
    write(tx -> tx.put(queue));
    NodeDescription machine = there.description().withPlatform(new Platform("linux", "amd64"));
    write(tx -> tx.put(tx.node(there.id()).withDescription(machine)));
    Task far = task(queue, there, back);
    task(plain, here, back);

    assertThat(
            new Discovery(worker::view)
                .resolve("somebody-" + there.hostname() + "-linux", List.of(back.id())))
        .containsExactly(far.attachments().get(0).address());
  }

  private static List<ServiceFrontend> frontends(View view) {
    return EndpointTable.of(view).frontends();
  }

  @Test
  void userSpaceWorkerReceivesTheStateOnlyOnceItHasARelay() {
    write(tx ->
        tx.put(
            tx.cluster()
                .withSpec(
                    ClusterSpec.DEFAULT.withAddressPools(List.of(Subnet.parse("127.64.0.0/17"))))));
    said.clear();
    session.connect();
    service("shop", front, 8080);
    assertThat(said).isEmpty();

    NodeDescription reached =
        here.description().withRelay(new NodeDescription.Relay("10.0.0.1:2379", "one"));
    write(tx -> tx.put(tx.node(here.id()).withDescription(reached)));

    assertThat(known()).containsExactly("shop");
  }

  @Test
  void reconnectResendsTheStateAndNotifiesWatchersOfTheGap() {
    service("shop", front, 8080);
    List<Long> lost = new ArrayList<>();
    worker.feed().watch(worker.view().revision(), change -> true, Runnable::run, onlyLost(lost));

    session.connect();

    assertThat(lost).hasSize(1);
    assertThat(known()).containsExactly("shop");
  }

  @Test
  void aWorkerKeepsOnlyItsRecentChanges() throws Exception {
    long first = worker.view().revision();
    for (int i = 0; i < 5000; i++) {
      worker.change(first + i, List.of(there), List.of());
    }
    List<Long> lost = new ArrayList<>();
    worker.feed().follow(first, Runnable::run, onlyLost(lost)).close();
    assertThat(lost).containsExactly(first);
  }

  private static ChangeFeed.Listener onlyLost(List<Long> lost) {
    return new ChangeFeed.Listener() {
      @Override
      public void changed(Commit commit, List<Change> changes) {
        throw new AssertionError(commit);
      }

      @Override
      public void lost(long revision) {
        lost.add(revision);
      }
    };
  }

  private NodeTls.Source newKey() {
    CertificateAuthority authority = CertificateAuthority.create(time);
    KeyPair pair = CertificateAuthority.newKey();
    NodeIdentity identity = new NodeIdentity(here.id(), NodeRole.WORKER, ids.cluster());
    NodeCredentials credentials =
        new NodeCredentials(
            pair.getPrivate(),
            authority.issue(CertificateAuthority.request(pair), identity, Duration.ofDays(1)),
            new Trust(List.of(authority.root())));
    return () -> credentials;
  }

  /** Simulates one run of the node's process, which is killed after a while. */
  private FollowedState run(Path file, NodeTls.Source key, FollowedState state) {
    try (Loop process = time.newLoop("process")) {
      new SavedNetworkState(file, key, state, process, () -> true).start();
      time.advance(SavedNetworkState.TIMEOUT.plus(SavedNetworkState.PERIOD));
    }
    return state;
  }

  @Test
  void restartedNodeUsesItsSavedStateUntilAManagerAnswers(@TempDir Path folder) throws Exception {
    Path file = folder.resolve("state");
    NodeTls.Source key = newKey();
    task(service("shop", front, 8080), here, front);
    run(file, key, worker);

    run(file, key, new FollowedState());
    FollowedState third = run(file, key, new FollowedState());
    assertThat(third.view().objects()).containsExactlyElementsOf(worker.view().objects());

    service("stock", front, 0);
    try (AutoCloseable following = third.follow(store, Runnable::run)) {
      assertThat(following).isNotNull();
      assertThat(third.view().services()).hasSize(2);
    }
  }

  @Test
  void savedStateIsEncryptedAndIgnoredIfDamagedOrTheKeyDiffers(@TempDir Path folder)
      throws Exception {
    Path file = folder.resolve("state");
    NodeTls.Source key = newKey();
    task(service("shop", front, 8080), here, front);
    run(file, key, worker);

    assertThat(Files.readString(file, StandardCharsets.ISO_8859_1)).doesNotContain("shop");
    assertThat(run(file, newKey(), new FollowedState()).view().revision()).isZero();
    Files.write(file, new byte[3]);
    assertThat(run(file, key, new FollowedState()).view().revision()).isZero();
  }

  @Test
  void aWorkerThatBecomesAManagerFollowsItsOwnStateUntilThatEnds() throws Exception {
    service("shop", front, 8080);
    try (AutoCloseable following = worker.follow(store, Runnable::run)) {
      Service stock = service("stock", back, 0);
      assertThat(following).isNotNull();
      assertThat(worker.view().service(stock.id()).spec().task().container().image())
          .isEqualTo("shop/stock");
      assertThat(worker.view().revision()).isEqualTo(store.view().revision());
    }
    session.connect();
    assertThat(known()).containsExactly("shop");
  }

  @Test
  void demotedManagerUsesTheStateThatItsNewSessionAlreadyDelivered() throws Exception {
    AutoCloseable following = worker.follow(store, outOfTheGroup -> {});
    service("shop", front, 8080);
    session.connect();
    following.close();
    assertThat(known()).isEmpty();

    session.receiver.takeOver();

    assertThat(known()).containsExactly("shop");
  }

  @Test
  void aWorkerLearnsThePrefixesThatThePoliciesAllow() {
    Scope acme =
        new Scope(
            new ScopeId(1, 1),
            Meta.NEW,
            "acme",
            ScopeQuota.NONE,
            0,
            null,
            List.of(),
            null,
            13,
            false);
    service("shop", front, 8080);
    write(tx ->
        tx.put(
            acme.withPolicy(
                ScopePolicy.NONE.withImages("nginx").withAllowedPrefixes("10.1.0.0/16"))));
    write(tx ->
        tx.put(
            tx.cluster()
                .withSpec(
                    tx.cluster()
                        .spec()
                        .withScopePolicy(ScopePolicy.NONE.withAllowedPrefixes("10.2.0.0/16")))));

    assertThat(ScopePolicies.allowedPrefixes(worker.view(), "acme"))
        .map(Subnet::toString)
        .containsExactly("10.1.0.0/16", "10.2.0.0/16");
    assertThat(worker.view().scopeNamed("acme").policy().images()).isEmpty();

    write(tx -> tx.put(tx.scopeNamed("acme").withPolicy(ScopePolicy.NONE)));
    assertThat(ScopePolicies.allowedPrefixes(worker.view(), "acme"))
        .map(Subnet::toString)
        .containsExactly("10.2.0.0/16");
  }
}
