package io.swarm4j.write.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.dispatcher.internal.EndpointGate;
import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.internal.admission.Readmission;
import io.swarm4j.model.Hold;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.JobStatus;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Payload;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.orchestrator.internal.ServiceWrites;
import io.swarm4j.scheduler.internal.Eligibility;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.MemoryLog;
import io.swarm4j.store.internal.ReadSet;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.time.VirtualTime;
import io.swarm4j.write.internal.LeaderLink.Write;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Shows that each {@link WriteCheck} is needed. Each scenario is refused by its check, and ends in
 * an anomaly if the leader makes all checks except that one.
 */
class WriteChecksTest {

  @ParameterizedTest
  @EnumSource(WriteCheck.class)
  void checkRefusesTheWriteAndNamesItsObject(WriteCheck check) {
    Leader leader = new Leader(EnumSet.allOf(WriteCheck.class));

    assertThat(endsInAnomaly(check, leader)).isFalse();
    assertThat(leader.lastRefusal.check()).isEqualTo(check.label());
    assertThat(leader.lastRefusal.subject()).isIn("service web", "record app/order");
  }

  @ParameterizedTest
  @EnumSource(WriteCheck.class)
  void anomalyOccursIfOnlyItsCheckIsLeftOut(WriteCheck check) {
    assertThat(endsInAnomaly(check, new Leader(EnumSet.complementOf(EnumSet.of(check))))).isTrue();
  }

  @ParameterizedTest
  @EnumSource(WriteCheck.class)
  void protocolPageDescribesTheCheck(WriteCheck check) {
    assertThat(Path.of("../../docs/contributors/protocols.md"))
        .content()
        .contains("| `" + check.label() + "` |");
  }

  private static boolean endsInAnomaly(WriteCheck check, Leader leader) {
    return switch (check) {
      case ALREADY_REFUSED -> refusedWriteIsAppliedLater(leader);
      case BELOW_HORIZON -> committedWriteIsAppliedTwice(leader);
      case WRITTEN_OBJECT_CHANGED -> concurrentChangeIsOverwritten(leader);
      case READ_CHANGED -> requestActsOnAnOutdatedRecord(leader);
      case JOB_RUN_STARTED -> earlierRunCountsForARelease(leader);
      case TRANSACTION_READ_CHANGED -> transactionActsOnAnOutdatedService(leader);
      case SCOPE_REMOVED -> requestWritesIntoARemovedScope(leader);
      case SPEC_CHANGED -> portIsGivenTwice(leader);
    };
  }

  private static boolean refusedWriteIsAppliedLater(Leader leader) {
    Write write = leader.retryOnFollower(put("order", "new"));
    leader.write(put("order", "other"));
    leader.receive(write);
    leader.write(tx -> tx.delete(id("order")));
    leader.receive(write);
    return leader.value("order") != null;
  }

  private static boolean committedWriteIsAppliedTwice(Leader leader) {
    Write write = leader.retryOnFollower(put("order", "new"));
    leader.receive(write);
    long committed = leader.view().revision();
    leader.write(tx -> {
      tx.delete(id("order"));
      tx.delete(RequestReceipts.of(Scope.DEFAULT, write.number()).id());
      RequestReceipts.advanceHorizon(tx, committed);
      // Pushes the write out of the ids of recent requests.
      LongStream.rangeClosed(-AppliedRequestIds.MAX_RECENT, -1)
          .forEach(((StoreTransaction) tx)::carries);
    });
    leader.receive(write);
    return leader.value("order") != null;
  }

  private static boolean concurrentChangeIsOverwritten(Leader leader) {
    leader.write(put("order", "open"));
    Write write = leader.retryOnFollower(put("order", "cancelled"));
    leader.write(put("order", "paid"));
    leader.receive(write);
    return !"paid".equals(leader.value("order"));
  }

  private static boolean requestActsOnAnOutdatedRecord(Leader leader) {
    leader.write(put("stock", "1"));
    Write write =
        leader.retryOnFollower(tx -> {
          if (tx.record(id("stock")) != null) {
            put("order", "accepted").accept(tx);
          }
        });
    leader.write(tx -> tx.delete(id("stock")));
    leader.receive(write);
    return leader.value("order") != null;
  }

  private static boolean earlierRunCountsForARelease(Leader leader) {
    ServiceSpec web =
        ServiceSpec.of("web", "web:1")
            .withUpdate(UpdatePolicy.DEFAULT.withBefore(List.of("migrate")));
    leader.write(
        leader.create(
            ServiceSpec.of("migrate", "idle")
                .withMode(new ServiceMode.ReplicatedJob(1, 1))
                .withJob(JobPolicy.AT_ONCE.withOnRequest(true))));
    leader.write(leader.create(web));
    Write write =
        leader.retryOnFollower(
            tx -> ServiceWrites.update(tx, tx.serviceNamed("web"), web.withImage("web:2")));
    leader.write(tx ->
        tx.put(
            tx.serviceNamed("migrate")
                .withJob(new JobStatus(1, tx.now(), 1, null, List.of(), List.of()))));
    leader.receive(write);
    Hold hold = leader.view().serviceNamed("web").hold();
    return hold != null && hold.firstRuns().get("migrate") == 1;
  }

  private static boolean transactionActsOnAnOutdatedService(Leader leader) {
    Premise absent = new Premise.Key(Premise.Type.SERVICE, "", "", "web").asIn(leader.view());
    Write plain =
        leader.retryOnFollower(tx -> {
          if (tx.serviceNamed("web") == null) {
            put("order", "web is absent").accept(tx);
          }
        });
    leader.write(leader.create(ServiceSpec.of("web", "idle")));
    leader.receive(
        new Write(
            plain.base(),
            plain.changes(),
            plain.expected(),
            plain.number(),
            List.of(absent),
            plain.reads(),
            List.of(),
            List.of()));
    return leader.value("order") != null;
  }

  private static boolean requestWritesIntoARemovedScope(Leader leader) {
    leader.write(leader.signUp("acme"));
    Consumer<Transaction> web = leader.create(ServiceSpec.of("web", "idle"));
    Write write = leader.retryOnFollower(tx -> web.accept(tx.in("acme")));
    leader.write(tx -> tx.put(tx.scopeNamed("acme").withRemoved(tx.now())));
    leader.receive(write);
    return leader.view().in("acme").serviceNamed("web") != null;
  }

  private static boolean portIsGivenTwice(Leader leader) {
    Write write =
        leader.retryOnFollower(leader.create(ServiceSpec.of("web", "idle").withPort(8080, 80)));
    leader.write(leader.create(ServiceSpec.of("shop", "idle").withPort(8080, 80)));
    leader.receive(write);
    return leader.view().serviceNamed("web") != null;
  }

  private static RecordId id(String name) {
    return RecordId.of("", "app", name);
  }

  private static Consumer<Transaction> put(String name, String value) {
    return tx -> tx.put(StoredRecord.of("", "app", name, Payload.of(value)));
  }

  /** A leader that makes the given checks, and that runs no reconciler. */
  private static final class Leader {
    private final VirtualTime time = new VirtualTime(11);
    private final ForwardedWrites forwarded;
    private final Manager manager;
    private long requests;
    private WriteRefusal lastRefusal;

    Leader(Set<WriteCheck> checks) {
      AppliedRequestIds applied = new AppliedRequestIds();
      forwarded =
          new ForwardedWrites(
              (newest, made) -> Readmission.holds(newest, made, Eligibility.CONSTRAINTS),
              applied,
              checks);
      manager =
          new Manager(
              time.newLoop("leader"),
              time.newChance(),
              MemoryLog.single(),
              EndpointGate.OPEN,
              List.of(forwarded));
      manager.store().onCommit(applied::committed);
      manager.open();
      time.settle();
    }

    View view() {
      return manager.store().view();
    }

    String value(String name) {
      StoredRecord record = view().record(id(name));
      return record == null ? null : new String(record.value().bytes(), StandardCharsets.UTF_8);
    }

    Consumer<Transaction> create(ServiceSpec spec) {
      Service created = Service.create(manager.control().ids().service(), spec);
      return tx -> tx.put(created);
    }

    Consumer<Transaction> signUp(String name) {
      ScopeId id = manager.control().ids().scope();
      return tx -> tx.put(new Scope(id, Meta.NEW, name, ScopeQuota.NONE, tx.revision(), null));
    }

    void write(Consumer<Transaction> work) {
      run(tx -> {
        work.accept(tx);
        return true;
      });
    }

    /**
     * Returns the write that a follower sends for a request that it retries on the current state. A
     * retry sends fewer reads than a first attempt.
     */
    Write retryOnFollower(Consumer<Transaction> request) {
      View base = view();
      StoreTransaction tx = new StoreTransaction(base, time.now(), Integer.MAX_VALUE);
      ReadSet reads = new ReadSet();
      reads.record(
          tx,
          () -> {
            request.accept(tx);
            return true;
          });
      return Forwarder.write(base, tx, tx.netChanges(), "", ++requests)
          .reading(ValidatedRead.of(reads, base, tx.netChanges(), false));
    }

    void receive(Write write) {
      lastRefusal = run(tx -> forwarded.apply(tx, write)).refusal();
    }

    private <T> T run(Function<Transaction, T> request) {
      CompletableFuture<T> result = manager.control().submit(request).toCompletableFuture();
      time.settle();
      return result.join();
    }
  }
}
