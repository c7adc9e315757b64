package io.swarm4j.programs.internal;

import static net.bytebuddy.matcher.ElementMatchers.isStatic;
import static net.bytebuddy.matcher.ElementMatchers.nameMatches;
import static net.bytebuddy.matcher.ElementMatchers.named;

import io.swarm4j.programs.internal.agent.Datagrams;
import io.swarm4j.programs.internal.agent.Names;
import io.swarm4j.programs.internal.agent.Premain;
import io.swarm4j.programs.internal.agent.Sockets;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.ClassFileVersion;
import net.bytebuddy.asm.MemberSubstitution;
import net.bytebuddy.description.method.MethodDescription;
import net.bytebuddy.description.type.TypeDescription;
import net.bytebuddy.dynamic.ClassFileLocator;
import net.bytebuddy.dynamic.DynamicType;
import net.bytebuddy.dynamic.scaffold.MethodGraph;
import net.bytebuddy.dynamic.scaffold.TypeValidation;
import net.bytebuddy.implementation.FixedValue;
import net.bytebuddy.implementation.Implementation;
import net.bytebuddy.implementation.MethodCall;
import net.bytebuddy.pool.TypePool;

/**
 * Instruments the JDK's networking classes for the Java agent, by redirecting a few internal calls
 * to the agent's methods. This class lists all such changes.
 *
 * <p>Byte Buddy runs in this JVM, on the class files of the program's JDK, so the program's JVM
 * neither loads Byte Buddy nor waits for it.
 */
final class CallSites {
  /** The offset of the minor and major version in a class file. */
  private static final int VERSION = 4;

  private static final String RESOLVER_PROVIDER = "java.net.spi.InetAddressResolverProvider";
  private static final String RESOLVER = "java.net.spi.InetAddressResolver";

  private final ClassFileLocator original;
  private final ClassFileLocator classes;
  private final TypePool types;
  private final ByteBuddy byteBuddy =
      new ByteBuddy(ClassFileVersion.JAVA_V17)
          .with(TypeValidation.DISABLED)
          .with(Implementation.Context.Disabled.Factory.INSTANCE);
  private final Map<String, byte[]> entries = new LinkedHashMap<>();

  /**
   * Describes one redirection: calls of the method {@code called} go to the static method {@code
   * hook} of the class {@code agent}.
   *
   * @param callers a regular expression for the names of the methods in which the calls are
   *     replaced
   */
  private record Call(String callers, String called, Class<?> agent, String hook) {}

  /**
   * Presents class files as if they had the version of Java 17. Byte Buddy rejects versions that it
   * does not know, although the format is the same.
   */
  private record AsJava17(ClassFileLocator classes) implements ClassFileLocator {
    @Override
    public Resolution locate(String name) throws IOException {
      Resolution found = classes.locate(name);
      if (!found.isResolved()) {
        return found;
      }
      ByteBuffer bytes = ByteBuffer.allocate(found.resolve().length).put(found.resolve());
      return new Resolution.Explicit(
          bytes.putInt(VERSION, ClassFileVersion.JAVA_V17.getMajorVersion()).array());
    }

    @Override
    public void close() {}
  }

  private CallSites(ClassFileLocator classes) {
    this.original = classes;
    this.classes = new AsJava17(classes);
    this.types = TypePool.Default.WithLazyResolution.of(this.classes);
  }

  /**
   * Instruments a JDK's classes, and returns the JDK-specific entries of the agent's jar, keyed by
   * entry name.
   *
   * @param classes the class files of the JDK's {@code java.base} module
   * @throws IllegalStateException if the JDK lacks one of the calls that must be replaced
   */
  static Map<String, byte[]> instrument(ClassFileLocator classes) throws IOException {
    CallSites jdk = new CallSites(classes);
    jdk.sockets();
    jdk.names();
    return jdk.entries;
  }

  private void sockets() throws IOException {
    replace(
        Premain.ALWAYS,
        "sun.nio.ch.Net",
        List.of(
            new Call("bind", "bind0", Sockets.class, "bind"),
            new Call("connect", "connect0", Sockets.class, "connect"),
            new Call("localAddress", "localPort", Sockets.class, "localPort"),
            new Call("localAddress", "localInetAddress", Sockets.class, "localAddress")));
    replace(
        Premain.ALWAYS,
        "sun.nio.ch.DatagramChannelImpl",
        List.of(
            new Call("sendFromNativeBuffer", "targetSocketAddress", Datagrams.class, "target"),
            new Call(".*[rR]eceive", "sourceSocketAddress", Datagrams.class, "source")));
    for (String server :
        List.of(
            "NioSocketImpl",
            "ServerSocketChannelImpl",
            "UnixAsynchronousServerSocketChannelImpl")) {
      replace(
          Premain.MAPPED,
          "sun.nio.ch." + server,
          List.of(
              new Call(".*[aA]ccept|onEvent", "sun.nio.ch.Net.accept", Sockets.class, "accept")));
    }
  }

  private void names() throws IOException {
    List<Call> calls = new ArrayList<>();
    calls.add(new Call("getLocalHost", "getLocalHostName", Names.class, "hostName"));
    if (classes.locate(RESOLVER_PROVIDER).isResolved()) {
      provideResolver();
    } else {
      calls.add(
          new Call("getAddressesFromNameService", "lookupAllHostAddr", Names.class, "byName"));
      calls.add(new Call("getHostFromNameService", "getHostByAddr", Names.class, "byAddress"));
    }
    replace(Premain.ALWAYS, "java.net.InetAddress", calls);
  }

  /**
   * Generates an {@code InetAddressResolverProvider} that delegates to {@link Names}. The class
   * must be generated, because this service interface does not exist in Java 17, for which the
   * library is compiled.
   */
  private void provideResolver() {
    String name = Names.class.getName() + "Provider";
    byte[] provider =
        byteBuddy
            .with(MethodGraph.Compiler.Default.forJVMHierarchy())
            .subclass(types.describe(RESOLVER_PROVIDER).resolve())
            .implement(types.describe(RESOLVER).resolve())
            .name(name)
            .method(named("name"))
            .intercept(FixedValue.value("swarm4j"))
            .method(named("get"))
            .intercept(FixedValue.self())
            .method(named("lookupByName"))
            .intercept(MethodCall.invoke(hook(Names.class, "lookupByName")).withArgument(0))
            .method(named("lookupByAddress"))
            .intercept(MethodCall.invoke(hook(Names.class, "lookupByAddress")).withArgument(0))
            .make(types)
            .getBytes();
    entries.put(name.replace('.', '/') + ".class", provider);
    entries.put("META-INF/services/" + RESOLVER_PROVIDER, name.getBytes(StandardCharsets.UTF_8));
  }

  private void replace(String folder, String type, List<Call> calls) throws IOException {
    DynamicType.Builder<?> builder = byteBuddy.decorate(types.describe(type).resolve(), classes);
    List<Call> unseen = new ArrayList<>(calls);
    for (Call call : calls) {
      builder =
          builder.visit(
              MemberSubstitution.relaxed()
                  .method(method -> isCalled(method, call, unseen))
                  .replaceWith(hook(call.agent(), call.hook()))
                  .on(nameMatches(call.callers())));
    }
    byte[] instrumented = builder.make(types).getBytes();
    if (!unseen.isEmpty()) {
      throw new IllegalStateException(
          "the JDK's class " + type + " does not call " + unseen.get(0).called());
    }
    System.arraycopy(
        original.locate(type).resolve(), VERSION, instrumented, VERSION, Integer.BYTES);
    entries.put(folder + type, instrumented);
  }

  private static boolean isCalled(MethodDescription method, Call call, List<Call> unseen) {
    String qualified = method.getDeclaringType().asErasure().getName() + "." + method.getName();
    boolean called = qualified.equals(call.called()) || method.getName().equals(call.called());
    if (called) {
      unseen.remove(call);
    }
    return called;
  }

  private static MethodDescription hook(Class<?> agent, String name) {
    return TypeDescription.ForLoadedType.of(agent)
        .getDeclaredMethods()
        .filter(named(name).and(isStatic()))
        .getOnly();
  }
}
