package io.swarm4j.write.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.dispatcher.internal.EndpointGate;
import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.internal.admission.Readmission;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Payload;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Quota;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.Secret;
import io.swarm4j.model.SecretReference;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.orchestrator.internal.ServiceWrites;
import io.swarm4j.scheduler.internal.Eligibility;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.MemoryLog;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.time.VirtualTime;
import io.swarm4j.write.internal.LeaderLink.Outcome;
import io.swarm4j.write.internal.LeaderLink.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests how the leader handles forwarded requests that a follower has run against an older state.
 */
class ForwardedWritesTest {
  private final VirtualTime time = new VirtualTime(11);
  private final AppliedRequestIds applied = new AppliedRequestIds();
  private final ForwardedWrites forwarded =
      new ForwardedWrites(
          (newest, made) -> Readmission.holds(newest, made, Eligibility.CONSTRAINTS), applied);
  private final Manager leader =
      new Manager(
          time.newLoop("leader"),
          time.newChance(),
          MemoryLog.single(),
          EndpointGate.OPEN,
          List.of(forwarded));
  private long requests;

  @BeforeEach
  void start() {
    leader.store().onCommit(applied::committed);
    leader.open();
    time.settle();
  }

  private View view() {
    return leader.store().view();
  }

  private void write(Consumer<Transaction> work) {
    leader
        .control()
        .submit(tx -> {
          work.accept(tx);
          return true;
        });
    time.settle();
  }

  private Write requestOn(View base, Consumer<Transaction> work) {
    StoreTransaction tx = new StoreTransaction(base, time.now(), Integer.MAX_VALUE);
    work.accept(tx);
    return Forwarder.write(base, tx, tx.netChanges(), "", ++requests);
  }

  private boolean isCommitted(Write request) {
    var outcome = leader.control().submit(tx -> forwarded.apply(tx, request)).toCompletableFuture();
    time.settle();
    Outcome heard = outcome.join();
    return heard.committed() != null;
  }

  private Consumer<Transaction> create(ServiceSpec spec) {
    Service created = Service.create(leader.control().ids().service(), spec);
    return tx -> tx.put(created);
  }

  private static Consumer<Transaction> change(String name, UnaryOperator<ServiceSpec> change) {
    return tx -> {
      Service present = Objects.requireNonNull(tx.serviceNamed(name));
      ServiceWrites.update(tx, present, change.apply(present.spec()));
    };
  }

  private static Consumer<Transaction> label(String name, int value) {
    return change(name, spec -> spec.withLabels(Map.of("count", Integer.toString(value))));
  }

  private static UnaryOperator<ServiceSpec> publishing(int port) {
    return spec -> spec.withEndpoint(EndpointSpec.publish(PortSpec.ingress(port, 80)));
  }

  private Consumer<Transaction> secret(String name, int version) {
    Secret made =
        new Secret(leader.control().ids().secret(), Meta.NEW, SecretSpec.of(name, "hush"), version);
    return tx -> tx.put(made);
  }

  private static Consumer<Transaction> record(String kind, String name) {
    return tx -> tx.put(StoredRecord.of("", kind, name, Payload.of("1")));
  }

  private Write transactionOn(View base, Consumer<Transaction> work, Premise.Key... reads) {
    Write write = requestOn(base, work);
    List<Premise> premises = Stream.of(reads).map(key -> key.asIn(base)).toList();
    return new Write(
        write.base(),
        write.changes(),
        write.expected(),
        write.number(),
        premises,
        List.of(),
        List.of(),
        List.of());
  }

  @Test
  void independentTransactionsOnTheSameOldStateAreAllCommitted() {
    View base = view();
    List<Write> all = new ArrayList<>();
    for (String name : List.of("a", "b", "c")) {
      Premise.Key own = new Premise.Key(Premise.Type.RECORD, "", "app", name);
      all.add(
          transactionOn(
              base, record("app", name).andThen(create(ServiceSpec.of(name, "idle"))), own));
      all.add(transactionOn(base, record("user", name)));
    }

    assertThat(all).allMatch(this::isCommitted);
    assertThat(view().services()).hasSize(3);
  }

  @Test
  void recordsDoNotMakeOtherRequestsStale() {
    Write request = requestOn(view(), secret("a", 1).andThen(secret("b", 1)));
    write(record("app", "shop"));
    write(tx -> tx.delete(RecordId.of("", "app", "shop")));

    assertThat(isCommitted(request)).isTrue();
  }

  @Test
  void wholeTransactionIsRefusedIfAReadIsStaleOrAWriteIsNotAdmitted() {
    View base = view();
    write(record("app", "shop"));
    write(create(ServiceSpec.of("web", "idle")));
    Consumer<Transaction> note = record("note", "n");

    assertThat(
            List.of(
                transactionOn(base, note, new Premise.Key(Premise.Type.RECORD, "", "app", "shop")),
                transactionOn(base, note, new Premise.Key(Premise.Type.LIST, "", "app", "")),
                transactionOn(base, note, new Premise.Key(Premise.Type.SERVICE, "", "", "web")),
                transactionOn(base, note.andThen(create(ServiceSpec.of("web", "idle"))))))
        .noneMatch(this::isCommitted);
    assertThat(view().records("note")).isEmpty();
  }

  @Test
  void aServiceIsChangedThoughAnotherIsWrittenToWithoutPause() {
    write(create(ServiceSpec.of("busy", "idle")));
    write(create(ServiceSpec.of("mine", "idle")));

    for (int i = 1; i <= 20; i++) {
      View base = view();
      write(label("busy", i));
      assertThat(isCommitted(requestOn(base, label("mine", i)))).as("round %d", i).isTrue();
    }

    assertThat(Objects.requireNonNull(view().serviceNamed("mine")).spec().labels())
        .containsEntry("count", "20");
    assertThat(Objects.requireNonNull(view().serviceNamed("busy")).spec().labels())
        .containsEntry("count", "20");
  }

  @Test
  void aServiceIsNotChangedAloneIfTheRestOfItsStackHasChanged() {
    Map<String, String> ofShop = Map.of(Quota.NAMESPACE, "shop");
    write(create(ServiceSpec.of("web", "idle").withLabels(ofShop)));
    write(create(ServiceSpec.of("db", "idle").withLabels(ofShop)));
    View base = view();
    write(change("db", spec -> spec.withReplicas(0)));

    assertThat(isCommitted(requestOn(base, change("web", spec -> spec.withReplicas(2))))).isFalse();

    base = view();
    write(create(ServiceSpec.of("other", "idle")));
    assertThat(isCommitted(requestOn(base, change("web", spec -> spec.withReplicas(2))))).isTrue();
  }

  @Test
  void aSecretIsNotRotatedPastAServiceThatHasComeToUseIt() {
    write(secret("key", 1));
    View base = view();
    write(create(ServiceSpec.of("web", "idle").withSecret("key")));

    assertThat(isCommitted(requestOn(base, secret("key", 2)))).isFalse();
  }

  @Test
  void aRequestThatArrivesAgainGetsTheSameAnswer() {
    Write first = requestOn(view(), create(ServiceSpec.of("web", "idle")));
    Write second = requestOn(view(), create(ServiceSpec.of("web", "idle")));
    assertThat(isCommitted(first)).isTrue();
    assertThat(isCommitted(second)).isFalse();
    write(tx -> tx.put(Objects.requireNonNull(tx.serviceNamed("web")).withRemoved(tx.now())));

    assertThat(isCommitted(first)).isTrue();
    assertThat(isCommitted(second)).isFalse();
    assertThat(view().serviceNamed("web")).isNull();
  }

  @Test
  void writeBasedOnAStaleViewDoesNotOverwriteANewerChange() {
    write(create(ServiceSpec.of("web", "idle")));
    View base = view();
    write(label("web", 1));

    assertThat(isCommitted(requestOn(base, label("web", 2)))).isFalse();

    assertThat(Objects.requireNonNull(view().serviceNamed("web")).spec().labels())
        .containsEntry("count", "1");
  }

  @Test
  void aNameThatWasTakenMeanwhileIsNotGivenTwice() {
    View base = view();
    write(create(ServiceSpec.of("web", "idle")));
    write(secret("key", 1));

    assertThat(isCommitted(requestOn(base, create(ServiceSpec.of("WEB", "idle"))))).isFalse();
    assertThat(isCommitted(requestOn(base, secret("key", 1)))).isFalse();
    assertThat(isCommitted(requestOn(base, create(ServiceSpec.of("other", "idle"))))).isTrue();
    assertThat(isCommitted(requestOn(base, secret("key2", 1)))).isTrue();
  }

  @Test
  void aPortThatWasTakenMeanwhileIsNotGivenTwice() {
    write(create(ServiceSpec.of("one", "idle")));
    write(create(ServiceSpec.of("two", "idle")));
    View base = view();
    write(change("one", publishing(8080)));

    assertThat(isCommitted(requestOn(base, change("two", publishing(8080))))).isFalse();
    assertThat(isCommitted(requestOn(base, change("two", publishing(8081))))).isTrue();
  }

  @Test
  void writeThatRefersToAConcurrentlyDeletedSecretIsRefused() {
    write(create(ServiceSpec.of("web", "idle")));
    write(secret("key", 1));
    View base = view();
    write(tx -> tx.delete(Objects.requireNonNull(tx.secretNamed("key")).id()));

    Consumer<Transaction> use =
        change(
            "web",
            spec ->
                spec.withTask(
                    spec.task()
                        .withContainer(
                            spec.task()
                                .container()
                                .withSecrets(List.of(SecretReference.of("key"))))));

    assertThat(isCommitted(requestOn(base, use))).isFalse();
  }

  @Test
  void repeatedRequestDoesNotRecreateADeletedObject() {
    View base = view();
    Write request = requestOn(base, secret("key", 1));
    assertThat(isCommitted(request)).isTrue();
    write(tx -> tx.delete(Objects.requireNonNull(tx.secretNamed("key")).id()));

    assertThat(isCommitted(request)).as("the first answer").isTrue();
    Write forgotten =
        new Write(
            request.base(),
            request.changes(),
            request.expected(),
            ++requests,
            null,
            List.of(),
            List.of(),
            List.of());
    assertThat(isCommitted(forgotten)).isFalse();

    assertThat(view().secrets()).isEmpty();
  }

  @Test
  void aRequestThatWroteSeveralObjectsIsNotSplit() {
    write(create(ServiceSpec.of("busy", "idle")));
    write(create(ServiceSpec.of("one", "idle")));
    write(create(ServiceSpec.of("two", "idle")));
    View base = view();
    write(label("busy", 1));

    assertThat(isCommitted(requestOn(base, label("one", 1).andThen(label("two", 1))))).isFalse();
    assertThat(isCommitted(requestOn(view(), label("one", 1).andThen(label("two", 1))))).isTrue();
  }

  private Consumer<Transaction> signUp(String name) {
    ScopeId id = leader.control().ids().scope();
    return tx -> tx.put(new Scope(id, Meta.NEW, name, ScopeQuota.NONE, tx.revision(), null));
  }

  /**
   * Returns a request that writes two objects. The leader does not validate such a request again,
   * but checks that the data it has read is unchanged.
   */
  private Consumer<Transaction> deploy(String scope, ServiceSpec spec) {
    Consumer<Transaction> both = create(spec).andThen(secret(spec.name(), 1));
    return tx -> both.accept(tx.in(scope));
  }

  @Test
  void signUpsAtTheSameTimeConflictOnlyOverAName() {
    View base = view();

    assertThat(isCommitted(requestOn(base, signUp("acme")))).isTrue();
    assertThat(isCommitted(requestOn(base, signUp("globex")))).isTrue();
    assertThat(isCommitted(requestOn(base, signUp("acme")))).isFalse();
  }

  @Test
  void requestsOfTenantsConflictOnlyWithinAScopeOrOverPorts() {
    List.of("a", "b", "c", "d").forEach(name -> write(signUp(name)));
    View base = view();
    ServiceSpec web = ServiceSpec.of("web", "idle");

    assertThat(isCommitted(requestOn(base, deploy("a", web)))).isTrue();
    assertThat(isCommitted(requestOn(base, deploy("b", web)))).isTrue();
    assertThat(isCommitted(requestOn(base, deploy("", web)))).isTrue();
    assertThat(isCommitted(requestOn(base, deploy("a", web)))).isFalse();
    assertThat(isCommitted(requestOn(base, deploy("c", web.withPort(8080, 80))))).isTrue();
    assertThat(isCommitted(requestOn(base, deploy("d", web.withPort(8080, 80))))).isFalse();
    assertThat(view().services()).extracting(Service::scope).containsOnly("", "a", "b", "c");
  }

  @Test
  void aRequestOfARemovedScopeReachesNeitherItNorItsSuccessor() {
    write(signUp("acme"));
    Consumer<Transaction> web = create(ServiceSpec.of("web", "idle"));
    Write late = requestOn(view(), tx -> web.accept(tx.in("acme")));

    write(tx -> tx.put(tx.scopeNamed("acme").withRemoved(tx.now())));
    assertThat(isCommitted(late)).isFalse();
    write(tx -> tx.delete(tx.scopeNamed("acme").id()));
    assertThat(isCommitted(late)).isFalse();
    write(signUp("acme"));
    assertThat(isCommitted(late)).isFalse();
  }
}
