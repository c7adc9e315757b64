package io.swarm4j.formation.internal;

import static io.swarm4j.formation.internal.Standing.Activity.FOLLOWING;
import static io.swarm4j.formation.internal.Standing.Activity.LEADERLESS;
import static io.swarm4j.formation.internal.Standing.Activity.LEADING;
import static io.swarm4j.formation.internal.Standing.Activity.STOPPED;
import static io.swarm4j.formation.internal.Standing.Phase.EMPTY;
import static io.swarm4j.formation.internal.Standing.Phase.ENTERING;
import static io.swarm4j.formation.internal.Standing.Phase.FORMED;
import static io.swarm4j.formation.internal.Standing.Phase.FORMING;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.formation.internal.Standing.Activity;
import io.swarm4j.formation.internal.Standing.Phase;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Tests the decisions that the member with instance id 1 derives from the responses of the
 * addresses a, b, c and d. A null response means that the address did not answer.
 */
class SurveyTest {
  private MemberList members = MemberList.of(List.of("c", "a", "b"));

  private String required = "";

  private Standing empty(long instance) {
    return member(instance, EMPTY, "", STOPPED);
  }

  private Standing member(long instance, Phase phase, String swarm, Activity activity) {
    return new Standing(instance, members, phase, swarm, activity, false, "", 0);
  }

  private Survey survey(Standing... heard) {
    SortedMap<String, Standing> answers = new TreeMap<>();
    SortedMap<String, String> silent = new TreeMap<>();
    Standing own = empty(1);
    for (int i = 0; i < heard.length; i++) {
      String address = String.valueOf((char) ('a' + i));
      if (heard[i] == null) {
        silent.put(address, "refused");
      } else {
        answers.put(address, heard[i]);
        own = heard[i].instance() == 1 ? heard[i] : own;
      }
    }
    return new Survey(own, answers, silent, required);
  }

  @Test
  void anotherNumberBehindTheSameNameJoinsAFormedClusterButFoundsNone() {
    members = MemberList.named("app:2377", 3);
    Standing leader = member(2, FORMED, "s", LEADING);
    Standing fresh = empty(2);
    members = MemberList.named("app:2377", 1);

    assertThat(survey(empty(1), leader).leaderToJoin()).isEqualTo("b");
    assertThat(survey(empty(1), leader).conflicts()).isEmpty();
    assertThat(survey(empty(1), fresh).shouldFound()).isFalse();
    assertThat(survey(empty(1), fresh).conflicts()).isNotEmpty();
  }

  @Test
  void onlyTheLowestAddressFoundsAndOnlyIfAllAreEmpty() {
    assertThat(survey(empty(1), empty(2), empty(3)).shouldFound()).isTrue();
    assertThat(survey(empty(2), empty(1), empty(3)).shouldFound()).isFalse();
    assertThat(survey(empty(1), empty(2), null).shouldFound()).isFalse();
    for (Phase phase : List.of(ENTERING, FORMING, FORMED)) {
      assertThat(survey(empty(1), empty(2), member(3, phase, "s", STOPPED)).shouldFound())
          .isFalse();
    }
  }

  @Test
  void aMemberThatKnowsItsClusterFoundsNoneAndJoinsNoOther() {
    required = "s";
    Survey allEmpty = survey(empty(1), empty(2), empty(3));
    assertThat(allEmpty.shouldFound()).isFalse();
    assertThat(allEmpty.obstacles().toString()).contains("belongs to the configured cluster s");
    for (Phase phase : List.of(FORMING, FORMED)) {
      assertThat(survey(empty(1), member(2, phase, "t", LEADING), empty(3)).leaderToJoin())
          .isNull();
    }
    assertThat(
            survey(empty(1), member(2, FORMED, "t", LEADING), member(3, FORMED, "s", LEADING))
                .leaderToJoin())
        .isEqualTo("c");
  }

  @Test
  void aSecondSwarmIsOneThatAMajorityRuns() {
    Standing own = member(1, FORMED, "s", LEADING);
    Standing other = member(2, FORMED, "t", LEADING);
    assertThat(survey(own, other, empty(3)).secondSwarm()).isEmpty();
    assertThat(survey(own, other, member(3, FORMED, "t", FOLLOWING)).secondSwarm().orElseThrow())
        .contains("belongs to swarm s", "[b, c] run swarm t");
  }

  @Test
  void twoAddressesOfOneMemberCountOnceAndAreNamed() {
    Survey survey = survey(empty(1), empty(2), empty(2));

    assertThat(survey.shouldFound()).isFalse();
    assertThat(survey.conflicts())
        .containsExactly("b and c are the same member: list each member once");
  }

  @Test
  void aMemberThatIsNotListedNeitherFoundsNorJoins() {
    Survey survey = survey(member(2, FORMED, "s", LEADING), empty(3), empty(4));

    assertThat(survey.leaderToJoin()).isNull();
    assertThat(survey.obstacles().toString()).contains("at none of the addresses [a, b, c]");
  }

  @Test
  void aNameMustResolveToTheExpectedNumberAndAllOfItsAddressesMustAnswer() {
    members = MemberList.named("app:2377", 3);

    assertThat(survey(empty(1), empty(2)).shouldFound()).isFalse();
    assertThat(survey(empty(1), empty(2)).obstacles())
        .containsExactly(
            "waits for 1 more of 3 members: app:2377 resolves to [a, b]; on Kubernetes, check that replicas equals expected, and that a StatefulSet has podManagementPolicy: Parallel");
    assertThat(survey(empty(1), empty(2), empty(3), null).shouldFound()).isFalse();
    assertThat(survey(empty(1), empty(2), empty(3), empty(4)).shouldFound()).isTrue();
  }

  @Test
  void aFormedSwarmIsJoinedWithoutTheOthersAndOneThatFormsOnlyWithAll() {
    assertThat(survey(empty(1), member(2, FORMED, "s", LEADING), null).leaderToJoin())
        .isEqualTo("b");
    Standing forming = member(2, FORMING, "s", LEADING);
    assertThat(survey(empty(1), forming, null).leaderToJoin()).isNull();
    assertThat(survey(empty(1), forming, empty(3)).leaderToJoin()).isEqualTo("b");
    assertThat(survey(empty(1), forming, member(3, FORMED, "t", STOPPED)).leaderToJoin()).isNull();
  }

  @Test
  void ofTwoFormedSwarmsWithLeadersNoneIsJoinedAndBothAreNamed() {
    Survey survey =
        survey(empty(1), member(2, FORMED, "s1", LEADING), member(3, FORMED, "s2", LEADING));

    assertThat(survey.leaderToJoin()).isNull();
    assertThat(survey.conflicts().toString()).contains("b is of swarm s1", "c is of swarm s2");
  }

  @Test
  void aSwarmThatFormsIsGivenUpOnlyIfTooFewHaveIt() {
    Standing own = member(1, FORMING, "s", LEADERLESS);

    assertThat(survey(own, empty(2), empty(3)).isDeadEnd()).isTrue();
    assertThat(survey(own, empty(2), null).isDeadEnd()).isFalse();
    assertThat(survey(own, empty(2), member(3, FORMING, "s", LEADERLESS)).isDeadEnd()).isFalse();
    assertThat(survey(member(1, FORMING, "s", LEADING), empty(2), empty(3)).isDeadEnd()).isFalse();
  }

  @Test
  void aDirectoryOfAnotherListResumesOnlyOnceNoOtherSwarmCanBeMeant() {
    Standing own = member(1, FORMED, "s", STOPPED);

    assertThat(survey(own, null, null).mayResume()).isFalse();
    assertThat(survey(own, empty(2), member(3, FORMED, "t", FOLLOWING)).mayResume()).isFalse();
    assertThat(survey(own, empty(2), empty(3)).mayResume()).isTrue();
    assertThat(survey(own, member(2, FORMED, "s", STOPPED), null).mayResume()).isTrue();
  }

  private Standing inGroup(long instance, String group, int voters, Activity activity) {
    return new Standing(instance, members, FORMED, "s", activity, false, group, voters);
  }

  @Test
  void restoredLeaderReplacesNoMemberOfAGroupThatCanStillWork() {
    Standing restored = inGroup(3, "new", 1, LEADING).replacingAsker();
    for (Activity activity : Activity.values()) {
      for (Standing second : new Standing[] {null, empty(2), inGroup(2, "old", 3, LEADERLESS)}) {
        Survey survey = survey(inGroup(1, "old", 3, activity), second, restored);
        assertThat(survey.isReplaced()).isFalse();
        assertThat(survey.conflicts().toString()).contains("second swarm", "[c]");
        assertThat(survey.secondSwarm()).isPresent();
      }
    }
  }

  @Test
  void onlyAMemberThatIsLeftWithoutAMajorityJoinsTheOtherGroup() {
    Standing leader = inGroup(2, "new", 2, LEADING).replacingAsker();
    Standing follower = inGroup(3, "new", 2, FOLLOWING);
    assertThat(survey(inGroup(1, "old", 3, LEADERLESS), leader, follower).isReplaced()).isTrue();
    assertThat(survey(inGroup(1, "old", 1, LEADERLESS), leader, follower).isReplaced()).isFalse();
    assertThat(survey(inGroup(1, "old", 3, FOLLOWING), leader, follower).isReplaced()).isFalse();
    assertThat(survey(inGroup(1, "old", 3, LEADERLESS), leader, follower, null).isReplaced())
        .isFalse();
  }

  @Test
  void leaderOfAnEarlierVersionReplacesOnlyAMemberThatHasNoOtherLeader() {
    Standing earlier = member(3, FORMED, "s", LEADING).replacingAsker();
    Standing own = inGroup(1, "old", 3, LEADERLESS);
    assertThat(survey(own, null, earlier).isReplaced()).isTrue();
    assertThat(survey(own, inGroup(2, "old", 3, LEADING), earlier).isReplaced()).isFalse();
    assertThat(survey(inGroup(1, "old", 3, FOLLOWING), null, earlier).isReplaced()).isFalse();
  }

  @Test
  void emptyMemberJoinsNeitherOfTwoGroupsThatHaveLeaders() {
    Survey survey = survey(empty(1), inGroup(2, "old", 3, LEADING), inGroup(3, "new", 1, LEADING));
    assertThat(survey.leaderToJoin()).isNull();
    assertThat(survey.obstacles().toString()).contains("second swarm");
  }

  @Test
  void twoOfThreeVotersResumeUnderALongerList() {
    members = MemberList.of(List.of("a", "b", "c", "d", "e", "f", "g"));
    Standing own = inGroup(1, "old", 0, STOPPED);
    assertThat(survey(own, inGroup(2, "old", 0, STOPPED), null, empty(4)).mayResume()).isTrue();
    assertThat(survey(own, inGroup(2, "new", 0, STOPPED), null, empty(4)).mayResume()).isFalse();
  }

  @Test
  void exactMajorityResumesBesideAMemberOfAnotherSwarm() {
    Standing own = member(1, FORMED, "s", STOPPED);
    Standing other = member(3, FORMED, "t", STOPPED);

    assertThat(survey(own, member(2, FORMED, "s", STOPPED), other).mayResume()).isTrue();
  }

  @Test
  void leaderOfTheOwnGroupReplacesEvenAMemberThatFollowsIt() {
    Standing leader = inGroup(2, "old", 3, LEADING).replacingAsker();

    assertThat(survey(inGroup(1, "old", 3, FOLLOWING), leader, null).isReplaced()).isTrue();
  }

  @Test
  void silentAddressIsNamedWithItsReason() {
    assertThat(survey(empty(1), null, empty(3)).obstacles())
        .containsExactly("waits for b (refused)");
  }

  @Test
  void hintAboutKubernetesIsGivenOnlyForANameThatOmitsThisMember() {
    assertThat(survey(empty(2), empty(3), empty(4)).obstacles().get(0))
        .doesNotContain("Kubernetes");

    members = MemberList.named("app:2377", 3);
    assertThat(survey(empty(2), empty(3), empty(4)).obstacles().get(0))
        .startsWith("this member is at none")
        .endsWith(MemberList.PUBLISH_HINT);
    assertThat(survey(empty(1), empty(2), empty(3)).obstacles()).isEmpty();
  }

  @Test
  void configuredClusterIsNoObstacleIfAMemberBelongsToIt() {
    required = "s";

    assertThat(survey(empty(1), member(2, FORMED, "s", LEADING), empty(3)).obstacles()).isEmpty();
  }

  @Test
  void forcedRecoveryIsSuggestedOnlyIfAllAnswerAndAMajorityLacksTheData() {
    Standing holder = member(2, FORMED, "s", LEADERLESS);

    assertThat(survey(empty(1), holder, empty(3)).obstacles())
        .singleElement()
        .asString()
        .contains("swarm s has no quorum, because a and c have none", "recover b with");
    assertThat(survey(empty(1), holder, member(3, FORMED, "s", LEADERLESS)).obstacles()).isEmpty();
    assertThat(survey(empty(1), holder, null).obstacles()).containsExactly("waits for c (refused)");
  }
}
