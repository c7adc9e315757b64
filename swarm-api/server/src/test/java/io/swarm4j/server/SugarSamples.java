package io.swarm4j.server;

import java.io.Serializable;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;

/** Every kind of lambda and of a record's component; each method returns what they came to. */
@SuppressWarnings("UnnecessaryLambda") // they are the subject
final class SugarSamples {
  private final String secret = "private";

  private SugarSamples() {}

  static Object captures() {
    long wide = 1L << 40;
    double half = 0.5;
    char letter = 'x';
    LongUnaryOperator sum = more -> wide + (long) (more * half) + letter;
    return List.of(sum.applyAsLong(8), new SugarSamples().new Inner().outer().get());
  }

  private final class Inner {
    Supplier<String> outer() {
      return () -> secret;
    }
  }

  static Object references() {
    Supplier<SugarSamples> hidden = SugarSamples::new;
    Function<SugarSamples, String> unbound = SugarSamples::told;
    Supplier<String> bound = hidden.get()::told;
    IntFunction<int[]> array = int[]::new;
    ToIntFunction<List<String>> ofInterface = List::size;
    Function<String, List<String>> staticOfInterface = List::of;
    return List.of(
        unbound.apply(hidden.get()),
        bound.get(),
        array.apply(3).length,
        ofInterface.applyAsInt(staticOfInterface.apply("a")));
  }

  private String told() {
    return secret;
  }

  static Object conversions() {
    BiFunction<Integer, Integer, Object> boxes = Integer::sum;
    Function<Integer, String> widens = Long::toHexString;
    Function<Character, String> widensLetter = Integer::toBinaryString;
    ToLongFunction<String> unboxes = Integer::valueOf;
    ToIntFunction<List<Character>> unboxesErased = list -> list.get(0);
    DoubleSupplier widensResult = "abc"::length;
    List<Object> all = new ArrayList<>();
    Consumer<Object> dropsResult = all::add;
    dropsResult.accept(boxes.apply(1, 2));
    all.addAll(List.of(widens.apply(-1), widensLetter.apply('a'), unboxes.applyAsLong("7")));
    all.addAll(List.of(unboxesErased.applyAsInt(List.of('b')), widensResult.getAsDouble()));
    return all;
  }

  interface Greeter {
    String name();

    default Supplier<String> greeting() {
      return () -> "hello ".concat(name());
    }
  }

  static Object inInterface() {
    Greeter greeter = () -> "you";
    return greeter.greeting().get();
  }

  static Object identity() {
    Runnable first = constant();
    return first.equals(constant());
  }

  private static Runnable constant() {
    return () -> {};
  }

  @SuppressWarnings("unchecked")
  static Object wrongArgument() {
    Function<String, String> typed = String::valueOf;
    try {
      return ((Function<Object, String>) (Function<?, String>) typed).apply(1);
    } catch (ClassCastException refused) {
      return "refused";
    }
  }

  record Empty() {}

  @SuppressWarnings("ArrayRecordComponent")
  record Full(
      boolean z, byte b, short s, char c, int i, long j, float f, double d, String t, int[] a) {}

  static Object records() {
    List<Object> values =
        Arrays.asList(
            null,
            new Empty(),
            new Empty(),
            new Full(true, (byte) -1, (short) 2, 'c', 3, -4, 0f, Double.NaN, "t", null),
            new Full(true, (byte) -1, (short) 2, 'c', 3, -4, 0f, Double.NaN, "t", null),
            new Full(true, (byte) -1, (short) 2, 'c', 3, -4, -0f, Double.NaN, "t", null),
            new Full(true, (byte) -1, (short) 2, 'c', 3, -4, 0f, Double.NaN, null, null),
            new Full(false, (byte) -1, (short) 2, 'c', 3, 1L << 40, 0f, 1.5, "t", null));
    List<Object> all = new ArrayList<>();
    for (Object one : values.subList(1, values.size())) {
      all.addAll(List.of(one.toString(), one.hashCode()));
      values.forEach(other -> all.add(one.equals(other)));
    }
    return all;
  }

  /** What is left to Java. */
  static final class Heir extends AbstractList<String> {
    @Override
    public String get(int index) {
      return "inherited";
    }

    @Override
    public int size() {
      return 1;
    }

    Object lambdas() {
      Supplier<String> inherited = this::toString;
      Supplier<String> serializable = (Supplier<String> & Serializable) () -> "serializable";
      return List.of(inherited.get(), serializable.get(), serializable instanceof Serializable);
    }
  }

  static Object leftToJava() {
    return new Heir().lambdas();
  }
}
