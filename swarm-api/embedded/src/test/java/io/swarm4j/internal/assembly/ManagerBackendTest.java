package io.swarm4j.internal.assembly;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.SimulatedSwarm;
import io.swarm4j.agent.protocol.NodeStreams;
import io.swarm4j.dispatcher.Manager;
import io.swarm4j.event.AuditReport;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Node;
import io.swarm4j.store.Actor;
import io.swarm4j.store.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Where the requests go that a leader is asked for. */
class ManagerBackendTest {
  private final SimulatedSwarm sim = SimulatedSwarm.builder().managers(3).start();
  private final Manager leader = sim.cluster().leader();
  private final List<String> forwardedFor = new ArrayList<>();
  private final ManagerBackend host =
      new ManagerBackend(null, leader, null, new NextLeader(), null);

  @AfterEach
  void close() {

    sim.close();
  }

  @Test
  void oneThatItRefusesBeforeItHasBegunGoesToTheNextLeaderInItsUsersName() {
    leader.loop().execute(leader.control()::close);
    assertThat(leader.isLeading()).isTrue();

    CompletionStage<String> answer = Actor.as("ann", () -> host.submit(tx -> "here"));
    sim.cluster().time().settle();

    assertThat(forwardedFor).containsExactly("ann");
    assertThat(answer).isCompleted();
  }

  @Test
  void oneThatHasFailedHereIsNotTriedAgain() {
    CompletionStage<String> answer =
        host.submit(
            tx -> {
              throw new ConflictException("the name is taken");
            });
    sim.pass(Duration.ofSeconds(1));

    assertThat(forwardedFor).isEmpty();
    assertThat(answer)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(ConflictException.class);
  }

  private final class NextLeader implements ManagerBackend.Elsewhere {
    @Override
    public <T> CompletionStage<T> submit(Function<Transaction, T> request) {
      forwardedFor.add(Actor.current());
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletionStage<Void> caughtUp() {
      throw new UnsupportedOperationException();
    }

    @Override
    public NodeStreams streams() {
      throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<AuditReport> auditReport(Collection<Node> managers, Duration limit) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
  }
}
