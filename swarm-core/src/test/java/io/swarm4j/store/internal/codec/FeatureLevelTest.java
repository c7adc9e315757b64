package io.swarm4j.store.internal.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.SinceLevel;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/**
 * Checks that a value marked with a feature level is converted to an older form below that level,
 * or rejected.
 */
class FeatureLevelTest {
  private final RecordCodec codec = RecordCodec.create();

  enum State {
    IDLE,
    BUSY,
    @SinceLevel(value = 2, instead = "BUSY")
    STUCK,
    @SinceLevel(2)
    HAUNTED
  }

  sealed interface Work {}

  record Task(String name, State state) implements Work {}

  @SinceLevel(value = 2, instead = "asTask")
  record Errand(String where) implements Work {
    public Task asTask() {
      return new Task("go to " + where, State.STUCK);
    }
  }

  @SinceLevel(2)
  record Riddle() implements Work {}

  record Plan(
      List<Work> works,
      Map<String, Work> named,
      Set<State> states,
      @SinceLevel(value = 2, instead = SinceLevel.NOTHING) String note,
      @SinceLevel(2) int budget) {}

  /** Counts how often a record component is read. */
  private static final AtomicInteger LOOKS = new AtomicInteger();

  record Note(String text) {
    @Override
    public String text() {
      LOOKS.incrementAndGet();
      return text;
    }
  }

  record Budget(@SinceLevel(2) int limit) {
    @Override
    public int limit() {
      LOOKS.incrementAndGet();
      return limit;
    }
  }

  record Project(Note note, List<Budget> budgets, State state) {}

  private static Plan plan(Work work, String note, int budget) {
    return new Plan(List.of(work), Map.of("a", work), Set.of(State.IDLE), note, budget);
  }

  @Test
  void valueWithoutNewerFeaturesIsReturnedUnchanged() {
    Plan plain = plan(new Task("dig", State.BUSY), null, 0);

    assertThat(codec.atLevel(Plan.class, plain, 1)).isSameAs(plain);
  }

  @Test
  void onlyChangedPartsThatMayNeedANewerLevelAreInspected() {
    LOOKS.set(0);
    Project before = new Project(new Note("dig"), List.of(new Budget(0)), State.IDLE);
    codec.atLevel(Project.class, before, 1);
    assertThat(LOOKS).as("at the budget alone").hasValue(1);

    Project after = new Project(before.note, before.budgets, State.BUSY);
    assertThat(codec.atLevel(Project.class, after, before, 1)).isSameAs(after);
    assertThat(LOOKS).as("at nothing that both have").hasValue(1);

    Project raised = new Project(before.note, List.of(new Budget(7)), State.IDLE);
    assertThatThrownBy(() -> codec.atLevel(Project.class, raised, before, 1))
        .hasMessageStartingWith("Project.budgets.limit needs feature level 2");
  }

  @Test
  void constantsKindsAndComponentsTakeTheirOlderForms() {
    Plan plan = plan(new Errand("town"), "hurry", 0);

    assertThat(codec.atLevel(Plan.class, plan, 1))
        .isEqualTo(plan(new Task("go to town", State.BUSY), null, 0));
    assertThat(codec.atLevel(Plan.class, plan, 2)).isSameAs(plan);
  }

  @Test
  void valueThatNeedsAHigherFeatureLevelIsRefusedWithItsPath() {
    assertThatThrownBy(
            () -> codec.atLevel(Plan.class, plan(new Task("dig", State.HAUNTED), null, 0), 1))
        .isInstanceOf(FeatureLevelException.class)
        .hasMessage("Plan.works.state: HAUNTED needs feature level 2, and the swarm is at level 1");
    assertThatThrownBy(() -> codec.atLevel(Plan.class, plan(new Riddle(), null, 0), 1))
        .hasMessageStartingWith("Plan.works: Riddle needs feature level 2");
    assertThatThrownBy(
            () -> codec.atLevel(Plan.class, plan(new Task("dig", State.IDLE), null, 7), 1))
        .hasMessageStartingWith("Plan.budget needs feature level 2");
  }
}
