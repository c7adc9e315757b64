package io.swarm4j.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.LaggingFollower;
import io.swarm4j.Swarm;
import io.swarm4j.engine.internal.Endpoint;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.FeatureLevel;
import io.swarm4j.model.Meta;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.Volume;
import io.swarm4j.model.VolumeId;
import io.swarm4j.store.internal.Encoded;
import io.swarm4j.store.internal.LostRevisions;
import io.swarm4j.time.RealTime;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;

/**
 * Calls every writing route on a follower whose stale replica suggests that the call has nothing to
 * do. This test fails for a new route until the route has a {@link Row} or is listed in {@code
 * STORE_NOTHING}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LaggingFollowerRoutesTest {
  /** The routes that store nothing, because they act on a single node or on its membership. */
  private static final String STORE_NOTHING =
      """
      POST /auth, POST /build/prune, POST /images/prune, POST /volumes/prune, \
      POST /containers/prune, DELETE /containers/{id}, POST /containers/{id}/attach, \
      POST /containers/{id}/exec, POST /containers/{id}/kill, POST /containers/{id}/resize, \
      POST /containers/{id}/restart, POST /containers/{id}/stop, POST /containers/{id}/wait, \
      POST /exec/{id}/resize, POST /exec/{id}/start, POST /networks/{id}/disconnect, \
      POST /swarm/init, POST /swarm/join, POST /swarm/leave, POST /swarm/unlock, \
      POST /swarm4j/backup, POST /swarm4j/doctor, PUT /containers/{id}/archive\
      """;

  /**
   * The routes that never return without the leader's verdict, which the follower then awaits in
   * its own replica. They would block here, and {@link TransferRoutesTest} has the nodes that they
   * need.
   */
  private static final List<String> AWAIT_THE_LEADER =
      List.of("POST /swarm4j/volumes/{name}/move", "PUT /swarm4j/volumes/{name}/archive");

  /**
   * A test case for one route. The request is sent first to the leader and then to the follower.
   *
   * @param ready runs before each of the two calls, and prepares the leader's state so that the
   *     request changes it
   * @param id the value of the variable in the route's path
   */
  private record Row(
      String route, Runnable ready, String id, Supplier<String> query, String body) {}

  private final List<Row> rows = new ArrayList<>();
  private LaggingFollower managers;
  private Swarm leader;
  private EngineApi ofLeader;
  private EngineApi ofFollower;

  @BeforeAll
  void start() {
    managers = new LaggingFollower(new RealTime());
    leader = managers.leader;
    managers.catchUp();
    ofLeader = serve(leader);
    ofFollower = serve(managers.follower);
    services();
    payloads();
    swarm();
    tenants();
  }

  private static EngineApi serve(Swarm swarm) {
    return EngineApi.of(swarm, "m1")
        .openTcp(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
        .start();
  }

  @AfterAll
  void stop() throws Exception {
    ofFollower.close();
    ofLeader.close();
    managers.close();
  }

  private void row(String route, Runnable ready, String id, String body) {
    rows.add(new Row(route, ready, id, () -> "", body));
  }

  private void update(
      String route, Runnable ready, String id, Supplier<StoreObject> object, String body) {
    rows.add(new Row(route, ready, id, () -> "?version=" + object.get().meta().version(), body));
  }

  private void query(String route, Runnable ready, String query) {
    rows.add(new Row(route, ready, "", () -> "?" + query, ""));
  }

  private void services() {
    ServiceSpec web = ServiceSpec.of("web", "web:1").withReplicas(0);
    Runnable none =
        () -> leader.services().list().forEach(each -> leader.services().remove(each.name()));
    Runnable one = () -> leader.services().apply(web);
    String json = ApiFixture.service("web", 0, "", "");
    row("POST /services/create", none, "", json);
    update("POST /services/{id}/update", one, "web", () -> leader.services().get("web"), json);
    row("DELETE /services/{id}", one, "web", "");
    ServiceSpec held = web.withReplicas(1).withUpdate(UpdatePolicy.DEFAULT.withCanaries(1));
    Runnable hold =
        () -> {
          none.run();
          leader.services().create(held);
          leader.services().apply(held.withImage("web:2"));
        };
    row("POST /swarm4j/services/{name}/promote", hold, "web", "");
    row("POST /swarm4j/services/{name}/abort", hold, "web", "");

    Runnable network = () -> leader.networks().create(NetworkSpec.overlay("net"));
    row("DELETE /networks/{id}", network, "net", "");
    row("POST /networks/prune", network, "", "");
    row(
        "POST /networks/create",
        () ->
            managers.write(tx ->
                Stream.ofNullable(tx.networkNamed("net")).forEach(net -> tx.delete(net.id()))),
        "",
        "{\"Name\":\"net\",\"Driver\":\"overlay\"}");
  }

  private void payloads() {
    String created = "{\"Name\":\"key\",\"Data\":\"aHVzaA==\"}";
    String labelled = "{\"Name\":\"key\",\"Labels\":{\"a\":\"b\"}}";
    Runnable none =
        () ->
            managers.write(tx ->
                Stream.concat(tx.secrets().stream(), tx.configs().stream())
                    .forEach(each -> tx.delete(each.id())));
    Runnable one =
        () -> {
          none.run();
          leader.secrets().create(SecretSpec.of("key", "hush"));
          leader.configs().create(ConfigSpec.of("key", "text"));
        };
    row("POST /secrets/create", none, "", created);
    update("POST /secrets/{id}/update", one, "key", () -> leader.secrets().get("key"), labelled);
    row("DELETE /secrets/{id}", one, "key", "");
    row("POST /configs/create", none, "", created);
    update("POST /configs/{id}/update", one, "key", () -> leader.configs().get("key"), labelled);
    row("DELETE /configs/{id}", one, "key", "");
  }

  private void swarm() {
    update(
        "POST /nodes/{id}/update",
        () -> leader.nodes().availability("w1", Availability.ACTIVE),
        "w1",
        () -> leader.nodes().get("w1"),
        "{\"Role\":\"worker\",\"Availability\":\"pause\"}");
    row("DELETE /nodes/{id}", () -> managers.addNode("w2", NodeRole.WORKER), "w2", "");
    Runnable volume =
        () -> {
          Node home = leader.nodes().get("w1");
          managers.write(tx ->
              tx.put(
                  new Volume(
                      VolumeId.of("data", home.id()),
                      Meta.NEW,
                      "data",
                      home.id(),
                      "w1",
                      List.of(new Volume.Claim("db", new SlotKey.Numbered(1), "data", null, "")),
                      false)));
        };
    row("DELETE /volumes/{id}", volume, "data", "");
    Runnable onlyVolume =
        () -> {
          leader.volumes().list().forEach(each -> leader.volumes().release(each.qualifiedName()));
          volume.run();
        };
    query("POST /swarm4j/volumes/accept", onlyVolume, "volume=data@w1&node=m1");
    query("POST /swarm4j/volumes/release", onlyVolume, "volume=data@w1");
    Payload unconfirmed =
        Encoded.of(
            LostRevisions.class,
            new LostRevisions(List.of(), true, List.of(), List.of(), List.of()));
    Runnable restored =
        () ->
            managers.write(tx -> {
              StoredRecord record =
                  StoredRecord.of(Scope.DEFAULT, "swarm4j.lost-revisions", "all", unconfirmed);
              StoredRecord present = tx.record(record.id());
              tx.put(present == null ? record : record.withMeta(present.meta()));
            });
    query("POST /swarm4j/volumes/restore", restored, "");
    update(
        "POST /swarm/update",
        () ->
            managers.write(
                tx -> tx.put(tx.cluster().withSpec(tx.cluster().spec().withTaskHistoryLimit(3)))),
        "",
        () -> leader.view().cluster(),
        "{\"Name\":\"default\",\"Orchestration\":{\"TaskHistoryRetentionLimit\":7}}");
    row(
        "POST /swarm4j/finish-upgrade",
        () -> managers.write(tx -> tx.put(tx.cluster().withFeatureLevel(FeatureLevel.OLDEST))),
        "",
        "");
  }

  private void tenants() {
    Runnable none =
        () -> {
          leader.scopes().list().forEach(scope -> leader.scopes().remove(scope.name()));
          assertThat(leader.await(view -> view.scopes().isEmpty(), Duration.ofMinutes(1))).isTrue();
        };
    Runnable one =
        () -> {
          none.run();
          leader.scopes().create("acme", ScopeQuota.NONE);
        };
    query("POST /swarm4j/scopes/create", none, "name=acme");
    query("POST /swarm4j/scopes/update", one, "name=acme&quota=tasks%3D1");
    query("POST /swarm4j/scopes/policy", one, "name=acme&set=ports%3D80");
    query("POST /swarm4j/scopes/remove", one, "name=acme");
    String certificate = "scope=acme&name=ann&role=read&days=1";
    query("POST /swarm4j/certificates/issue", one, certificate);
    query(
        "POST /swarm4j/certificates/revoke",
        () ->
            new Requests(ofLeader.hosts().get(0))
                .post("/swarm4j/certificates/issue?" + certificate, ""),
        "scope=acme&name=ann");
  }

  @TestFactory
  Stream<DynamicTest> aConfirmedRequestIsCommittedInItsCallersName() {
    Requests atLeader = new Requests(ofLeader.hosts().get(0));
    Requests atFollower = new Requests(ofFollower.hosts().get(0));
    return rows.stream()
        .map(row ->
            DynamicTest.dynamicTest(
                row.route(),
                () -> {
                  send(row, atLeader, managers::catchUp);
                  send(row, atFollower, () -> {});
                }));
  }

  private void send(Row row, Requests manager, Runnable afterwards) {
    row.ready().run();
    managers.takeAuthors();
    String[] route = row.route().replaceAll("\\{\\w+}", row.id()).split(" ");

    Requests.Answer answer = manager.send(route[0], route[1] + row.query().get(), row.body());

    assertThat(answer.status()).as("%s: %s", row.route(), answer.message()).isBetween(200, 204);
    assertThat(managers.takeAuthors()).as(row.route()).isNotEmpty();
    afterwards.run();
  }

  @Test
  void everyRouteHasARowOrStoresNothing() {
    Set<String> decided = new TreeSet<>(List.of(STORE_NOTHING.split(", ")));
    decided.addAll(AWAIT_THE_LEADER);
    rows.forEach(row -> decided.add(row.route()));

    try (Endpoint routes = new Endpoint(NodeSeat.embedded(leader, "m1"), false, null, false)) {
      assertThat(routes.permissions().keySet())
          .filteredOn(route -> !route.matches("(GET|HEAD) .*"))
          .containsExactlyInAnyOrderElementsOf(decided);
    }
  }
}
