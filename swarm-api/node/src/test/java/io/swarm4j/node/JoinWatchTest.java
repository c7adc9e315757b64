package io.swarm4j.node;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.formation.internal.Formation;
import io.swarm4j.formation.internal.MemberList;
import io.swarm4j.formation.internal.Standing;
import io.swarm4j.formation.internal.Standing.Activity;
import io.swarm4j.formation.internal.Standing.Phase;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.time.VirtualTime;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests when a joining member gives up, in a cluster of five members that share a DNS name. */
class JoinWatchTest {
  private static final MemberList MEMBERS = MemberList.named("shop:2377", 5);

  private final VirtualTime time = new VirtualTime(1);
  private final Map<String, CompletionStage<Standing>> responses = new TreeMap<>();
  private final List<String> reasons = new ArrayList<>();
  private final JoinWatch watch = new JoinWatch(time.newLoop("member"), joiningMember());

  private Formation.Member joiningMember() {
    return (Formation.Member)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Formation.Member.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "standing" -> standing(0, Phase.ENTERING, Activity.LEADERLESS);
                  case "addresses" -> completedFuture(List.copyOf(responses.keySet()));
                  case "ask" -> responses.get((String) arguments[0]);
                  default ->
                      throw new AssertionError("the watch must only poll, but called " + method);
                });
  }

  private static Standing standing(int instance, Phase phase, Activity activity) {
    return new Standing(instance, MEMBERS, phase, "swarm", activity, false, "", 0);
  }

  private void respond(int member, Phase phase, Activity activity) {
    responses.put("m" + member, completedFuture(standing(member, phase, activity)));
  }

  @BeforeEach
  void startInANewClusterWithoutALeader() {
    respond(0, Phase.ENTERING, Activity.LEADERLESS);
    for (int member = 1; member < MEMBERS.size(); member++) {
      respond(member, Phase.FORMING, Activity.LEADERLESS);
    }
    watch.start(reasons::add);
  }

  private void assertJoinContinuesUntilLastMemberIsEmpty() {
    time.advance(Duration.ofMinutes(10));
    assertThat(reasons).isEmpty();

    respond(4, Phase.EMPTY, Activity.STOPPED);
    time.advance(Duration.ofMinutes(1));
    assertThat(reasons).singleElement().asString().contains("lost its leader before it had formed");
  }

  @Test
  void joinContinuesWhileAMemberLeads() {
    respond(4, Phase.FORMING, Activity.LEADING);
    assertJoinContinuesUntilLastMemberIsEmpty();
  }

  @Test
  void joinContinuesWhileAMemberHasFinishedForming() {
    respond(4, Phase.FORMED, Activity.LEADERLESS);
    assertJoinContinuesUntilLastMemberIsEmpty();
  }

  @Test
  void joinContinuesWhileAMemberIsUnreachable() {
    responses.put("m4", failedFuture(new UnavailableException("the call timed out")));
    assertJoinContinuesUntilLastMemberIsEmpty();
  }

  @Test
  void joinContinuesWhileTheNameOmitsAMember() {
    responses.remove("m4");
    assertJoinContinuesUntilLastMemberIsEmpty();
  }

  @Test
  void twoAddressesOfOneMemberCountOnce() {
    responses.put("m4", responses.get("m3"));
    assertJoinContinuesUntilLastMemberIsEmpty();
  }

  @Test
  void closedWatchAbandonsNoJoin() {
    watch.close();
    time.advance(Duration.ofMinutes(10));
    assertThat(reasons).isEmpty();
  }
}
