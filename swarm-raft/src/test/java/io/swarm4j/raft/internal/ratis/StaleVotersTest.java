package io.swarm4j.raft.internal.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks Raft's rules for the votes of a member that was stopped while it was being added. */
@Tag("slow")
@Timeout(60)
class StaleVotersTest {
  @TempDir private Path directory;
  private PlainRatis ratis;
  private RaftServer.Division joiner;

  @BeforeEach
  void startJoiner() throws IOException {
    ratis = new PlainRatis(directory).of("a", "b");
    joiner = ratis.startOutsideTheGroup("b");
    VotingFloor.awaitLeader(ratis.folder("b"));
  }

  @AfterEach
  void close() {
    ratis.close();
  }

  /** Returns the request of a candidate whose log ends with the given entry of term 1. */
  static RequestVoteRequestProto request(
      RaftServer.Division to, String candidate, long term, long lastIndex) {
    return RequestVoteRequestProto.newBuilder()
        .setServerRequest(Division.of(to).header(RaftPeerId.valueOf(candidate), to.getId()))
        .setCandidateTerm(term)
        .setCandidateLastEntry(TermIndex.valueOf(1, lastIndex).toProto())
        .build();
  }

  private void receive(int entries, long leaderCommit) throws IOException {
    AppendEntriesRequestProto request =
        RatisBehaviourTest.entries(joiner, entries).toBuilder()
            .setInitializing(true)
            .setLeaderCommit(leaderCommit)
            .build();
    VotingFloor.learn(request, joiner);
    joiner.getRaftServer().appendEntries(request);
  }

  private boolean votesFor(String candidate, long term, long lastIndex) throws IOException {
    RequestVoteReplyProto reply =
        StaleVoters.answer(request(joiner, candidate, term, lastIndex), joiner);
    return reply != null && reply.getServerReply().getSuccess();
  }

  @Test
  void memberVotesOncePerTermEvenAcrossARestart() throws IOException {
    receive(3, 2);
    assertThat(votesFor("c", 5, 3)).isTrue();

    joiner.getRaftServer().close();
    joiner = ratis.startOutsideTheGroup("b");

    assertThat(votesFor("d", 5, 3)).isFalse();
    assertThat(votesFor("d", 4, 3)).isFalse();
    assertThat(votesFor("c", 5, 3)).isTrue();
    assertThat(votesFor("d", 6, 3)).isTrue();
    assertThat(
            joiner.getRaftServer().appendEntries(RatisBehaviourTest.entries(joiner, 4)).getResult())
        .as("the answer to the former leader")
        .isEqualTo(AppendResult.NOT_LEADER);
  }

  @Test
  void memberRefusesACandidateWithAnOlderLog() throws IOException {
    receive(5, 1);

    assertThat(votesFor("c", 5, 3)).isFalse();
    assertThat(joiner.getInfo().getCurrentTerm()).isEqualTo(1);
  }

  @Test
  void memberThatIsCatchingUpRefusesACandidateThatLacksCommittedEntries() throws IOException {
    assertThat(votesFor("c", 5, 50)).as("with an empty log").isFalse();
    receive(3, 40);

    assertThat(votesFor("c", 5, 39)).isFalse();
    assertThat(votesFor("c", 5, 40)).isTrue();
  }

  @Test
  void memberWithTheNewerLogBecomesEligibleIfItsLogAddsIt() throws IOException {
    RaftPeerProto a = RaftPeer.newBuilder().setId("a").build().getRaftPeerProto();
    RaftPeerProto b = RaftPeer.newBuilder().setId("b").build().getRaftPeerProto();
    AppendEntriesRequestProto request =
        RatisBehaviourTest.entries(joiner, 2).toBuilder()
            .setInitializing(true)
            .addEntries(
                LogEntryProto.newBuilder()
                    .setTerm(1)
                    .setIndex(2)
                    .setConfigurationEntry(
                        RaftConfigurationProto.newBuilder().addOldPeers(a).addPeers(a).addPeers(b)))
            .build();
    VotingFloor.learn(request, joiner);
    joiner.getRaftServer().appendEntries(request);
    assertThat(joiner.getInfo().getLifeCycleState()).isEqualTo(LifeCycle.State.STARTING);

    assertThat(votesFor("a", 5, 1)).isFalse();

    assertThat(joiner.getInfo().getLifeCycleState()).isEqualTo(LifeCycle.State.RUNNING);
  }
}
