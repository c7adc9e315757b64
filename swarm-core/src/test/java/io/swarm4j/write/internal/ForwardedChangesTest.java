package io.swarm4j.write.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Meta;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.NodeStatus;
import io.swarm4j.model.Payload;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.Secret;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Volume;
import io.swarm4j.model.VolumeId;
import io.swarm4j.orchestrator.internal.ControlLoop;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Authored;
import io.swarm4j.store.internal.Log;
import io.swarm4j.store.internal.LogEntry;
import io.swarm4j.store.internal.Store;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.testing.HeldLog;
import io.swarm4j.time.Ids;
import io.swarm4j.time.Loop;
import io.swarm4j.time.VirtualTime;
import io.swarm4j.write.internal.LeaderLink.Outcome;
import io.swarm4j.write.internal.LeaderLink.Write;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests what the leader stores for a forwarded write, and which objects it validates again. This
 * leader readmits every object, and does not know the ids of recent requests.
 */
class ForwardedChangesTest {
  private final VirtualTime time = new VirtualTime(1);
  private final Ids ids = new Ids(time.newChance());
  private final Loop loop = time.newLoop("leader");
  private final HeldLog log = new HeldLog(4096);
  private final Store store = new Store(loop, (Log) log);
  private final List<StoreObject> readmitted = new ArrayList<>();
  private final ForwardedWrites forwarded =
      new ForwardedWrites((state, object) -> readmitted.add(object), new AppliedRequestIds());
  private final ControlLoop control =
      new ControlLoop(store, loop, time.newChance(), List.of(forwarded));
  private long requests;

  @BeforeEach
  void setUp() {
    store.open();
    time.settle();
  }

  private <T> T run(Function<Transaction, T> work) {
    CompletableFuture<T> result = control.submit(work).toCompletableFuture();
    time.settle();
    assertThat(result).isCompleted();
    return result.join();
  }

  private <T extends StoreObject> T put(T object) {
    return run(tx -> tx.put(object));
  }

  private void delete(StoreObject object) {
    run(tx -> {
      tx.delete(object.id());
      return true;
    });
  }

  private Write request(Consumer<Transaction> work) {
    StoreTransaction tx = new StoreTransaction(store.view(), time.now(), Integer.MAX_VALUE);
    work.accept(tx);
    return Forwarder.write(store.view(), tx, tx.netChanges(), "operator", ++requests);
  }

  private Write transaction(Consumer<Transaction> work) {
    Write write = request(work);
    return new Write(
        write.base(),
        write.changes(),
        write.expected(),
        write.number(),
        List.of(),
        List.of(),
        List.of(),
        List.of());
  }

  private Outcome receive(Write write) {
    return run(tx -> forwarded.apply(tx, write));
  }

  private static StoredRecord note(String name) {
    return StoredRecord.of("", "note", name, Payload.of("x"));
  }

  private Service service(String name) {
    return Service.create(ids.service(), ServiceSpec.of(name, "nginx"));
  }

  @Test
  void logEntryNamesTheRequestAndItsAuthor() {
    Write write = request(tx -> tx.put(note("a")));

    receive(write);

    LogEntry entry = log.committed().get(log.committed().size() - 1);
    assertThat(entry.requests()).containsExactly(write.number());
    assertThat(entry.authors()).extracting(Authored::actor).containsExactly("operator");
  }

  @Test
  void storedReceiptAnswersARepeatedWriteWithItsFirstRevision() {
    Write write = request(tx -> tx.put(note("a")));
    Outcome first = receive(write);
    delete(note("a"));

    assertThat(receive(write)).isEqualTo(first);
    assertThat(store.view().record(note("a").id())).isNull();
  }

  @Test
  void receiptOfARequestIsNeitherASecondObjectNorTheSubjectOfARefusal() {
    Consumer<Transaction> receipt = tx -> tx.put(RequestReceipts.of("", -requests - 1));
    Write single = request(receipt.andThen(tx -> tx.put(service("a"))));
    Write pair =
        request(receipt.andThen(tx -> tx.put(service("b"))).andThen(tx -> tx.put(service("c"))));
    put(service("other"));

    assertThat(receive(single).committed()).isNotNull();
    assertThat(receive(pair).refusal().subject()).isEqualTo("service b");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void deletionsAreApplied(boolean ofTransaction) {
    StoredRecord first = put(note("a"));
    StoredRecord second = put(note("b"));
    Consumer<Transaction> work = tx -> List.of(first, second).forEach(each -> tx.delete(each.id()));

    receive(ofTransaction ? transaction(work) : request(work));

    assertThat(store.view().records("note")).isEmpty();
  }

  @Test
  void deletionOfAnObjectThatHasChangedIsRefusedAndNamesThatObject() {
    StoredRecord first = put(note("a"));
    StoredRecord second = put(note("b"));
    Write write = request(tx -> List.of(first, second).forEach(each -> tx.delete(each.id())));
    put(StoredRecord.of("", "note", "b", Payload.of("newer")));

    WriteRefusal refusal = new WriteRefusal("written-object-changed", "record note/b");
    assertThat(receive(write)).isEqualTo(new Outcome(null, store.view().revision(), refusal));
    assertThat(store.view().records("note")).hasSize(2);
  }

  @Test
  void requestMayWriteToAScopeThatItsBaseRevisionCreated() {
    run(tx ->
        tx.put(new Scope(ids.scope(), Meta.NEW, "acme", ScopeQuota.NONE, tx.revision(), null)));

    assertThat(receive(request(tx -> tx.in("acme").put(service("a")))).committed()).isNotNull();
  }

  @ParameterizedTest
  @CsvSource({"0, false", "1, false", "1, true"})
  void recordThatATransactionCreatesAgainHasANewCreationTimeAndNoOwner(int seconds, boolean owns) {
    RecordId owner = put(note("owner")).id();
    RecordId id = put(note("a").withMeta(Meta.NEW.ownedBy(owner))).id();
    time.advance(Duration.ofSeconds(seconds));

    receive(
        transaction(tx -> {
          tx.delete(id);
          tx.put(note("a").withMeta(Meta.NEW.ownedBy(owns ? owner : null)));
        }));

    Meta meta = store.view().record(id).meta();
    assertThat(meta.createdAt()).isEqualTo(time.now());
    assertThat(meta.owner()).isEqualTo(owns ? owner : null);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void recordThatATransactionUpdatesKeepsItsCreationTime(boolean owned) {
    RecordId owner = put(note("owner")).id();
    StoredRecord before = put(note("a").withMeta(Meta.NEW.ownedBy(owned ? owner : null)));
    time.advance(Duration.ofSeconds(1));

    receive(transaction(tx -> tx.put(StoredRecord.of("", "note", "a", Payload.of("newer")))));

    StoredRecord after = store.view().record(before.id());
    assertThat(after.value()).isEqualTo(Payload.of("newer"));
    assertThat(after.meta().createdAt()).isEqualTo(before.meta().createdAt());
  }

  @ParameterizedTest
  @CsvSource({"nothing, ''", "record, StoredRecord", "spec, StoredRecord Service"})
  void transactionIsValidatedAgainOnlyWhereTheStateHasChanged(String changed, String validated) {
    Write write = transaction(tx -> List.of(note("a"), service("a")).forEach(tx::put));
    if (!changed.equals("nothing")) {
      put(changed.equals("record") ? note("other") : service("other"));
    }

    assertThat(receive(write).committed()).isNotNull();
    assertThat(readmitted.stream().map(object -> object.getClass().getSimpleName()))
        .containsExactly(validated.isEmpty() ? new String[0] : validated.split(" "));
  }

  /** Checks whether a change makes the leader refuse a request that cannot be readmitted. */
  private boolean changesASpec(Runnable change) {
    String name = "s" + requests;
    Write write = request(tx -> List.of(service(name), service(name + "b")).forEach(tx::put));
    long base = store.view().revision();
    change.run();
    assertThat(store.view().revision()).isGreaterThan(base);
    return receive(write).committed() == null;
  }

  @Test
  void specAndRoleOfANodeCountAsSpecsButItsStatusDoesNot() {
    NodeStatus ready = new NodeStatus(NodeState.READY, "", "", Instant.EPOCH);
    NodeSpec spec = NodeSpec.of(NodeRole.WORKER);
    Node node =
        put(
            new Node(
                ids.node(), Meta.NEW, spec, NodeDescription.UNKNOWN, ready, spec.role(), null));
    Node down = node.withStatus(new NodeStatus(NodeState.DOWN, "", "", Instant.EPOCH));
    Node drained = down.withSpec(spec.withAvailability(Availability.DRAIN));

    assertThat(changesASpec(() -> put(down))).isFalse();
    assertThat(changesASpec(() -> put(drained))).isTrue();
    assertThat(changesASpec(() -> put(drained.withRole(NodeRole.MANAGER)))).isTrue();
    assertThat(changesASpec(() -> delete(node))).isTrue();
  }

  @Test
  void specAndRemovalOfAServiceCountAsSpecsButItsProgressDoesNot() {
    Service web = put(service("web"));
    Service scaled = web.withNewSpec(web.spec().withReplicas(2), 5, Set.of());

    assertThat(changesASpec(() -> put(web.withRepeated(true)))).isFalse();
    assertThat(changesASpec(() -> put(scaled))).isTrue();
    assertThat(changesASpec(() -> put(scaled.withRemoved(time.now())))).isTrue();
  }

  @Test
  void settingsOfTheClusterCountAsSpecsButItsOtherFieldsDoNot() {
    var cluster = store.view().cluster().withLongerBeatsUntil(time.now());
    var faster = cluster.spec().withHeartbeatPeriod(Duration.ofSeconds(1));

    assertThat(changesASpec(() -> put(cluster))).isFalse();
    assertThat(changesASpec(() -> put(cluster.withSpec(faster)))).isTrue();
  }

  @Test
  void anyChangeOfASecretCountsAsASpecButOnlyTheDeletionOfAVolume() {
    Secret secret = put(new Secret(ids.secret(), Meta.NEW, SecretSpec.of("key", "x"), 1));
    SecretSpec labelled = new SecretSpec("key", Map.of("a", "b"), secret.spec().data(), false);
    var home = ids.node();
    Volume volume =
        new Volume(VolumeId.of("data", home), Meta.NEW, "data", home, "w1", List.of(), false);

    assertThat(changesASpec(() -> put(secret.withSpec(labelled)))).isTrue();
    assertThat(changesASpec(() -> put(volume))).isFalse();
    assertThat(changesASpec(() -> delete(volume))).isTrue();
  }

  /** Managers of different releases compare both values, so neither may change. */
  @Test
  void premiseOfAListHasTheReleasedTextAndVersion() {
    Meta third = new Meta(3, Instant.EPOCH, Instant.EPOCH);
    View state =
        View.of(
            3, List.of(new StoredRecord(new RecordId(6, 5), third, "note", "a", Payload.of(""))));
    Premise.Key key = new Premise.Key(Premise.Type.LIST, "", "note", "");

    assertThat(key).hasToString("LIST//note/");
    assertThat(key.asIn(state).version()).isEqualTo(26);
  }
}
