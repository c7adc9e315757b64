package io.swarm4j.sim.registers;

import static io.swarm4j.sim.registers.Operation.ABSENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.sim.registers.Linearizability.Call;
import io.swarm4j.sim.registers.Operation.Kind;
import io.swarm4j.sim.registers.Operation.Result;
import io.swarm4j.sim.registers.Operation.Type;
import io.swarm4j.time.Chance;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LinearizabilityTest {
  private final List<Call> history = new ArrayList<>();

  private void call(long began, long ended, Type type, int value, Result result) {
    call(began, ended, new Operation(Kind.SERVICE, "r", type, value, Result.UNKNOWN), result);
  }

  private void call(long began, long ended, Operation operation, Result result) {
    history.add(new Call("client", operation, result, began, ended));
  }

  private void read(long began, long ended, int value) {
    call(began, ended, Type.READ, 0, Result.of(value, 0));
  }

  private boolean isLinearizable() {
    return Linearizability.violation(history).isEmpty();
  }

  @Test
  void aReadDuringAWriteSeesEitherValueButNeverGoesBack() {
    call(1, 10, Type.PUT, 1, Result.DONE);
    read(2, 3, ABSENT);
    read(4, 5, 1);
    assertThat(isLinearizable()).isTrue();

    read(6, 7, ABSENT);
    assertThat(isLinearizable()).isFalse();
  }

  @Test
  void aConfirmedWriteThatIsLostIsNamed() {
    call(1, 2, Type.PUT, 0, Result.DONE);
    call(3, 4, Type.SET, 1, Result.DONE);
    read(5, 6, 0);

    assertThat(Linearizability.violation(history).orElseThrow())
        .startsWith("SERVICE r: no order of the calls explains [5, 6] client: READ -> 0")
        .contains("SET 1 -> DONE");
  }

  @Test
  void aCallWithAnUnknownOutcomeTakesEffectAtAnyLaterTimeButOnlyOnce() {
    call(1, 2, Type.PUT, 0, Result.DONE);
    call(3, 4, Type.INCREMENT, 0, Result.UNKNOWN);
    read(5, 6, 0);
    read(7, 8, 1);
    assertThat(isLinearizable()).isTrue();

    read(9, 10, 2);
    assertThat(isLinearizable()).isFalse();
  }

  @Test
  void manyEqualCallsWithAnUnknownOutcomeTakeEffectOnceEach() {
    int increments = 60;
    call(1, 2, Type.PUT, 0, Result.DONE);
    for (int i = 1; i <= increments; i++) {
      call(2 + i, 0, Type.INCREMENT, i % Operation.VALUES, Result.UNKNOWN);
      read(100 + 2L * i, 101 + 2L * i, i % Operation.VALUES);
    }
    assertThat(isLinearizable()).isTrue();

    read(300, 301, (increments + 1) % Operation.VALUES);
    assertThat(isLinearizable()).isFalse();
  }

  @Test
  void twoValuesWithOneVersionAreAViolation() {
    call(1, 3, Type.PUT, 1, Result.of(1, 8));
    call(2, 4, Type.PUT, 2, Result.of(2, 8));

    assertThat(isLinearizable()).isFalse();
  }

  @Test
  void aCompareAndSetOverAReplacedValueIsAViolation() {
    call(1, 2, Type.PUT, 1, Result.of(1, 8));
    call(3, 4, Type.PUT, 2, Result.of(2, 9));
    call(5, 6, Type.PUT, 1, Result.of(1, 10));
    call(
        7,
        8,
        new Operation(Kind.SERVICE, "r", Type.COMPARE_AND_SET, 3, Result.of(1, 8)),
        Result.of(3, 11));

    assertThat(isLinearizable()).isFalse();
  }

  @Test
  void refusalIsLinearizableOnlyIfTheStateJustifiesIt() {
    call(1, 2, Type.CREATE, 1, Result.DONE);
    call(3, 4, Type.CREATE, 2, Result.REFUSED);
    assertThat(isLinearizable()).isTrue();

    call(5, 6, Type.SET, 2, Result.REFUSED);
    assertThat(isLinearizable()).isFalse();
  }

  @Test
  void checkerAgreesWithABruteForceSearchOfAllOrders() {
    Chance chance = Chance.seeded(1);
    List<Type> types = List.of(Type.READ, Type.PUT, Type.SET, Type.INCREMENT, Type.REMOVE);
    int linearizable = 0;
    for (int round = 0; round < 2_000; round++) {
      history.clear();
      for (int i = 0; i < 6; i++) {
        long began = 20L * chance.nextInt(6) + i;
        Type type = types.get(chance.nextInt(types.size()));
        Result known = type == Type.READ ? Result.of(chance.nextInt(3) - 1, 0) : Result.DONE;
        call(
            began,
            began + 10 + 20L * chance.nextInt(3),
            type,
            chance.nextInt(2),
            chance.withProbability(0.25) ? Result.UNKNOWN : known);
      }
      boolean expected = hasOrder(Register.initial(Kind.SERVICE), history);
      assertThat(isLinearizable()).as("%s", history).isEqualTo(expected);
      linearizable += expected ? 1 : 0;
    }
    assertThat(linearizable).isBetween(200, 1_800);
  }

  private static boolean hasOrder(Register state, List<Call> left) {
    for (Call first : left) {
      Register next = state.after(first.operation(), first.result());
      List<Call> rest = new ArrayList<>(left);
      rest.remove(first);
      if (next != null
          && rest.stream().allMatch(other -> other.isUnknown() || other.ended() > first.began())
          && hasOrder(next, rest)) {
        return true;
      }
    }
    return left.stream().allMatch(Call::isUnknown);
  }
}
