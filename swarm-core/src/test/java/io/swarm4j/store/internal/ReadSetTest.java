package io.swarm4j.store.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Id;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.store.State;
import io.swarm4j.store.View;
import java.lang.reflect.Method;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every getter of the state records its query, so that no request can read unnoticed. */
class ReadSetTest {
  private static final Set<String> READ_NO_OBJECT = Set.of("revision", "in", "confinedTo");

  private static final Map<Class<?>, Object> ARGUMENTS =
      Map.ofEntries(
          Map.entry(String.class, "name"),
          Map.entry(SlotKey.class, new SlotKey.Numbered(1)),
          Map.entry(Id.class, new ServiceId(1, 1)));

  static Stream<Method> getters() {
    return Stream.of(State.class.getMethods())
        .filter(method -> !READ_NO_OBJECT.contains(method.getName()))
        .filter(method ->
            !List.of(method.getParameterTypes()).contains(Task.class)); // These call other getters.
  }

  @ParameterizedTest
  @MethodSource("getters")
  void aGetterRecordsAQueryThatCanBeRepeated(Method getter) throws Exception {
    List<Object> arguments = new ArrayList<>();
    for (Class<?> type : getter.getParameterTypes()) {
      arguments.add(
          ARGUMENTS.containsKey(type)
              ? ARGUMENTS.get(type)
              : type.getConstructor(long.class, long.class).newInstance(1, 1));
    }
    StoreTransaction same = new StoreTransaction(View.EMPTY, Instant.EPOCH, 1);
    for (UnaryOperator<View> confine :
        List.<UnaryOperator<View>>of(view -> view, view -> view.in(""))) {
      ReadSet reads = new ReadSet();

      getter.invoke(confine.apply(reads.recording(View.EMPTY)), arguments.toArray());

      assertThat(reads.keys())
          .isNotEmpty()
          .allSatisfy(key -> assertThat(key.answerIn(same)).isNotNull());
    }
  }
}
