package io.swarm4j.programs.internal;

import static java.lang.classfile.ClassFile.ACC_PUBLIC;
import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.INIT_NAME;
import static java.lang.constant.ConstantDescs.MTD_void;

import io.swarm4j.programs.internal.agent.Datagrams;
import io.swarm4j.programs.internal.agent.Names;
import io.swarm4j.programs.internal.agent.Premain;
import io.swarm4j.programs.internal.agent.Sockets;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFile.ClassHierarchyResolverOption;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolver.LookupPolicy;
import java.net.spi.InetAddressResolverProvider;
import java.net.spi.InetAddressResolverProvider.Configuration;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * Instruments the JDK's networking classes for the Java agent, by redirecting a few internal calls
 * to the agent's methods. This class lists all such changes.
 *
 * <p>It runs in this JVM, on the class files of the program's JDK, so the program's JVM needs no
 * library for class files and does not wait for one.
 */
final class CallSites {
  /** The offset of the minor and major version in a class file. */
  private static final int VERSION = 4;

  private final Path baseModule;
  private final ClassFile classFiles =
      ClassFile.of(
          ClassHierarchyResolverOption.of(
              ClassHierarchyResolver.ofResourceParsing(this::open).cached()));
  private final Map<String, byte[]> entries = new LinkedHashMap<>();

  /** A public static method of one of the agent's classes. */
  private record Hook(ClassDesc owner, String name, MethodTypeDesc type) {
    static Hook of(Class<?> agent, String name) {
      Method method =
          Stream.of(agent.getMethods())
              .filter(each -> each.getName().equals(name))
              .findAny()
              .orElseThrow();
      MethodType type = MethodType.methodType(method.getReturnType(), method.getParameterTypes());
      return new Hook(describe(agent), name, type.describeConstable().orElseThrow());
    }

    CodeBuilder callFrom(CodeBuilder code) {
      return code.invokestatic(owner, name, type);
    }
  }

  /**
   * Describes one redirection: calls of the method {@code called} go to the hook, which has the
   * same parameters. The receiver of an instance method becomes a first parameter of type Object.
   *
   * @param callers a regular expression for the names of the methods in which the calls are
   *     replaced
   */
  private record Call(String callers, String called, Hook hook) {
    Call(String callers, String called, Class<?> agent, String hook) {
      this(callers, called, Hook.of(agent, hook));
    }

    boolean matches(InvokeInstruction call) {
      MethodTypeDesc type = call.typeSymbol();
      boolean isStatic = call.opcode() == Opcode.INVOKESTATIC;
      return call.name().equalsString(called)
          && hook.type().equals(isStatic ? type : type.insertParameterTypes(0, CD_Object));
    }
  }

  private CallSites(Path baseModule) {
    this.baseModule = baseModule;
  }

  /**
   * Instruments a JDK's classes, and returns the JDK-specific entries of the agent's jar, keyed by
   * entry name.
   *
   * @param baseModule the folder with the class files of the JDK's {@code java.base} module
   * @throws IllegalStateException if the JDK lacks one of the calls that must be replaced
   */
  static Map<String, byte[]> instrument(Path baseModule) throws IOException {
    CallSites jdk = new CallSites(baseModule);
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
          List.of(new Call(".*[aA]ccept|onEvent", "accept", Sockets.class, "accept")));
    }
  }

  private void names() throws IOException {
    List<Call> calls = new ArrayList<>();
    calls.add(new Call("getLocalHost", "getLocalHostName", Names.class, "hostName"));
    if (Files.exists(baseModule.resolve(fileOf(InetAddressResolverProvider.class.getName())))) {
      provideResolver();
    } else {
      calls.add(
          new Call("getAddressesFromNameService", "lookupAllHostAddr", Names.class, "byName"));
      calls.add(new Call("getHostFromNameService", "getHostByAddr", Names.class, "byAddress"));
    }
    replace(Premain.ALWAYS, "java.net.InetAddress", calls);
  }

  /**
   * Generates an {@link InetAddressResolverProvider} that delegates to {@link Names}. The class
   * must be generated, because this service interface does not exist in Java 17, for which the
   * agent is compiled.
   */
  private void provideResolver() {
    String name = Names.class.getName() + "Provider";
    entries.put(fileOf(name), classFiles.build(ClassDesc.of(name), CallSites::buildResolver));
    entries.put(
        "META-INF/services/" + InetAddressResolverProvider.class.getName(),
        name.getBytes(StandardCharsets.UTF_8));
  }

  private static void buildResolver(ClassBuilder type) {
    ClassDesc provider = describe(InetAddressResolverProvider.class);
    ClassDesc resolver = describe(InetAddressResolver.class);
    Hook byName = Hook.of(Names.class, "lookupByName");
    Hook byAddress = Hook.of(Names.class, "lookupByAddress");

    type.withVersion(ClassFile.JAVA_17_VERSION, 0)
        .withFlags(ACC_PUBLIC)
        .withSuperclass(provider)
        .withInterfaceSymbols(resolver);
    type.withMethodBody(
        INIT_NAME,
        MTD_void,
        ACC_PUBLIC,
        code -> code.aload(0).invokespecial(provider, INIT_NAME, MTD_void).return_());
    type.withMethodBody(
        "name", MethodTypeDesc.of(CD_String), ACC_PUBLIC, code -> code.ldc("swarm4j").areturn());
    type.withMethodBody(
        "get",
        MethodTypeDesc.of(resolver, describe(Configuration.class)),
        ACC_PUBLIC,
        code -> code.aload(0).areturn());
    type.withMethodBody(
        byName.name(),
        byName.type().insertParameterTypes(1, describe(LookupPolicy.class)),
        ACC_PUBLIC,
        code -> byName.callFrom(code.aload(1)).areturn());
    type.withMethodBody(
        byAddress.name(),
        byAddress.type(),
        ACC_PUBLIC,
        code -> byAddress.callFrom(code.aload(1)).areturn());
  }

  private void replace(String folder, String type, List<Call> calls) throws IOException {
    // The class file API rejects the version of a newer JDK, although the format is the same.
    ByteBuffer file = ByteBuffer.wrap(Files.readAllBytes(baseModule.resolve(fileOf(type))));
    int version = file.getInt(VERSION);
    byte[] bytes = file.putInt(VERSION, ClassFile.latestMajorVersion()).array();

    for (Call call : calls) {
      AtomicBoolean found = new AtomicBoolean();
      bytes = classFiles.transformClass(classFiles.parse(bytes), redirect(call, found));
      if (!found.get()) {
        throw new IllegalStateException(
            "the JDK's class " + type + " does not call " + call.called());
      }
    }
    entries.put(folder + type, ByteBuffer.wrap(bytes).putInt(VERSION, version).array());
  }

  private static ClassTransform redirect(Call call, AtomicBoolean found) {
    return ClassTransform.transformingMethodBodies(
        method -> method.methodName().stringValue().matches(call.callers()),
        (code, element) -> {
          if (element instanceof InvokeInstruction invoked && call.matches(invoked)) {
            found.set(true);
            call.hook().callFrom(code);
          } else {
            code.with(element);
          }
        });
  }

  private InputStream open(ClassDesc type) {
    try {
      return Files.newInputStream(
          baseModule.resolve(fileOf(type.packageName() + "." + type.displayName())));
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private static String fileOf(String className) {
    return className.replace('.', '/') + ".class";
  }

  private static ClassDesc describe(Class<?> type) {
    return ClassDesc.of(type.getName());
  }
}
