package io.swarm4j.spring;

import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.BridgeMethodResolver;
import org.springframework.core.KotlinDetector;
import org.springframework.util.ReflectionUtils;

/**
 * Calls a Kotlin function with the default values of omitted arguments, as Kotlin's compiler does.
 *
 * <p>For a function {@code f} with defaults, the compiler generates a static method {@code
 * f$default}. That method takes the receiver, the arguments, one bit for each omitted argument, and
 * a marker. It ignores the bit of an argument without a default, and calls the function through the
 * receiver, so the advice of a proxy applies.
 */
record KotlinDefaults(Method generated) {

  /** Returns the defaults of a function, or null if it has none or is no Kotlin function. */
  static @Nullable KotlinDefaults of(Method function) {
    if (!KotlinDetector.isKotlinType(function.getDeclaringClass())) {
      return null;
    }
    Class<?>[] types = function.getParameterTypes();
    return holders(function.getDeclaringClass())
        .flatMap(holder -> Stream.of(holder.getDeclaredMethods()))
        .filter(each -> Modifier.isStatic(each.getModifiers()))
        .filter(each -> each.getName().equals(function.getName() + "$default"))
        .filter(each -> each.getParameterCount() == types.length + masks(types.length) + 2)
        .filter(each -> belongsTo(each, function))
        .findFirst()
        .map(KotlinDefaults::new)
        .orElse(null);
  }

  /** Returns the classes that can have the generated method, since defaults are inherited. */
  private static Stream<Class<?>> holders(Class<?> type) {
    Stream<Class<?>> own =
        Stream.concat(
            Stream.of(type),
            Stream.of(type.getDeclaredClasses())
                .filter(each -> each.getSimpleName().equals("DefaultImpls")));
    return Stream.concat(
        own,
        Stream.concat(
                Stream.<Class<?>>ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
            .flatMap(KotlinDefaults::holders));
  }

  /** Tells the function from its overloads. An override of a generic function has a bridge. */
  private static boolean belongsTo(Method generated, Method function) {
    Class<?>[] types =
        Arrays.copyOfRange(generated.getParameterTypes(), 1, function.getParameterCount() + 1);
    Method called =
        ReflectionUtils.findMethod(function.getDeclaringClass(), function.getName(), types);
    return called != null && BridgeMethodResolver.findBridgedMethod(called).equals(function);
  }

  private static int masks(int arguments) {
    return (arguments + Integer.SIZE - 1) / Integer.SIZE;
  }

  @Nullable Object invoke(Object receiver, @Nullable Object[] arguments, BitSet omitted)
      throws ReflectiveOperationException {
    List<@Nullable Object> all = new ArrayList<>();
    all.add(receiver);
    int[] masks = new int[masks(arguments.length)];
    for (int i = 0; i < arguments.length; i++) {
      Class<?> type = generated.getParameterTypes()[i + 1];
      // An omitted primitive needs a placeholder, for which a new array supplies the zero.
      all.add(
          omitted.get(i) && type.isPrimitive()
              ? Array.get(Array.newInstance(type, 1), 0)
              : arguments[i]);
      masks[i / Integer.SIZE] |= omitted.get(i) ? 1 << (i % Integer.SIZE) : 0;
    }
    IntStream.of(masks).forEach(all::add);
    all.add(null);
    ReflectionUtils.makeAccessible(generated);
    return generated.invoke(null, all.toArray());
  }
}
