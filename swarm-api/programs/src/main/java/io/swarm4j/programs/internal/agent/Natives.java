package io.swarm4j.programs.internal.agent;

import java.io.FileDescriptor;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Calls, by reflection, the original JDK methods whose call sites the Java agent has replaced. */
final class Natives {
  private static final String NET = "sun.nio.ch.Net";
  private static final Class<?> FD = FileDescriptor.class;

  private static final Method BIND =
      method(NET, "bind0", FD, boolean.class, boolean.class, InetAddress.class, int.class);
  private static final Method CONNECT =
      method(NET, "connect0", boolean.class, FD, InetAddress.class, int.class);
  private static final Method ACCEPT = method(NET, "accept", FD, FD, InetSocketAddress[].class);
  private static final Method LOCAL_PORT = method(NET, "localPort", FD);
  private static final Method LOCAL_ADDRESS = method(NET, "localInetAddress", FD);
  private static final Method OPTION =
      method(NET, "getIntOption0", FD, boolean.class, int.class, int.class);

  private static final boolean LINUX = "Linux".equals(System.getProperty("os.name"));
  private static final int SOL_SOCKET = LINUX ? 1 : 0xffff;
  private static final int SO_TYPE = LINUX ? 3 : 0x1008;
  private static final int SOCK_STREAM = 1;

  private Natives() {}

  /**
   * Triggers the initialization of this class, so that a missing JDK method is detected at start-up
   * instead of at the program's first socket call.
   */
  static void find() {}

  static Method method(String type, String name, Class<?>... parameters) {
    try {
      Method found = Class.forName(type, false, null).getDeclaredMethod(name, parameters);
      found.setAccessible(true);
      return found;
    } catch (ReflectiveOperationException absent) {
      throw new LinkageError("this JDK has no " + type + "." + name, absent);
    }
  }

  static void bind(FileDescriptor fd, boolean ipv6, boolean exclusive, InetAddress to, int port)
      throws IOException {
    invoke(BIND, null, fd, ipv6, exclusive, to, port);
  }

  static int connect(boolean ipv6, FileDescriptor fd, InetAddress to, int port) throws IOException {
    return (Integer) call(CONNECT, null, ipv6, fd, to, port);
  }

  static int accept(FileDescriptor fd, FileDescriptor accepted, InetSocketAddress[] peer)
      throws IOException {
    return (Integer) call(ACCEPT, null, fd, accepted, peer);
  }

  static int localPort(FileDescriptor fd) throws IOException {
    return (Integer) call(LOCAL_PORT, null, fd);
  }

  static InetAddress localAddress(FileDescriptor fd) throws IOException {
    return (InetAddress) call(LOCAL_ADDRESS, null, fd);
  }

  static boolean isStream(FileDescriptor fd) throws IOException {
    return (Integer) call(OPTION, null, fd, false, SOL_SOCKET, SO_TYPE) == SOCK_STREAM;
  }

  static Object call(Method method, @Nullable Object receiver, Object... arguments)
      throws IOException {
    return Objects.requireNonNull(invoke(method, receiver, arguments));
  }

  private static @Nullable Object invoke(
      Method method, @Nullable Object receiver, Object... arguments) throws IOException {
    try {
      return method.invoke(receiver, arguments);
    } catch (InvocationTargetException failed) {
      if (failed.getCause() instanceof IOException io) {
        throw io;
      } else if (failed.getCause() instanceof RuntimeException unchecked) {
        throw unchecked;
      } else if (failed.getCause() instanceof Error error) {
        throw error;
      }
      throw new IOException(failed);
    } catch (IllegalAccessException closed) {
      throw new LinkageError(method.toString(), closed);
    }
  }
}
