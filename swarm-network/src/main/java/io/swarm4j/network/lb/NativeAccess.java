package io.swarm4j.network.lb;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;

/**
 * Checks whether this module may load a native library without a JVM warning. From Java 24 on, the
 * application must allow that with {@code --enable-native-access}.
 */
final class NativeAccess {
  private static final int FIRST_RESTRICTED = 24;

  private NativeAccess() {}

  static boolean isGranted() {
    if (Runtime.version().feature() < FIRST_RESTRICTED) {
      return true;
    }
    try {
      return (boolean)
          MethodHandles.publicLookup()
              .findVirtual(
                  Module.class, "isNativeAccessEnabled", MethodType.methodType(boolean.class))
              .invokeExact(NativeAccess.class.getModule());
    } catch (Throwable unknown) { // Catches Throwable because invokeExact declares it.
      return false;
    }
  }
}
