package io.swarm4j.node;

import java.io.IOException;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.function.Consumer;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * A Java agent that calls a hook at the beginning of {@link Thread#start}. The hook can throw the
 * error of a JVM that has reached its limit of threads. {@code Thread} cannot refer to the classes
 * of a test, so it finds the hook among the system properties.
 */
public final class ThreadStartHook implements ClassFileTransformer {
  private static final String KEY = ThreadStartHook.class.getName();

  private ThreadStartHook() {}

  /** Writes the agent's jar into a directory, and returns the JVM option that loads the agent. */
  static String option(Path directory) throws IOException {
    Manifest manifest = new Manifest();
    Attributes attributes = manifest.getMainAttributes();
    attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
    attributes.putValue("Premain-Class", KEY);
    attributes.putValue("Can-Retransform-Classes", "true");
    Path jar = directory.resolve("agent.jar");
    new JarOutputStream(Files.newOutputStream(jar), manifest).close();
    return "-javaagent:" + jar;
  }

  /** Replaces the hook, which runs on the thread that calls {@code start}. */
  static void set(Consumer<Thread> hook) {
    System.getProperties().put(KEY, hook);
  }

  public static void premain(String arguments, Instrumentation instrumentation)
      throws UnmodifiableClassException {
    set(thread -> {});
    ThreadStartHook transformer = new ThreadStartHook();
    instrumentation.addTransformer(transformer, true);
    instrumentation.retransformClasses(Thread.class);
    instrumentation.removeTransformer(transformer);
  }

  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> type, ProtectionDomain domain, byte[] code) {
    if (type != Thread.class) {
      return null;
    }
    ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
    new ClassReader(code)
        .accept(
            new ClassVisitor(Opcodes.ASM9, writer) {
              @Override
              public MethodVisitor visitMethod(
                  int access, String method, String descriptor, String generic, String[] thrown) {
                MethodVisitor body = super.visitMethod(access, method, descriptor, generic, thrown);
                return method.equals("start") ? new HookCall(body) : body;
              }
            },
            0);
    return writer.toByteArray();
  }

  private static final class HookCall extends MethodVisitor {
    HookCall(MethodVisitor body) {
      super(Opcodes.ASM9, body);
    }

    @Override
    public void visitCode() {
      super.visitCode();
      String properties = "java/util/Properties";
      String consumer = "java/util/function/Consumer";
      String object = "Ljava/lang/Object;";
      visitMethodInsn(
          Opcodes.INVOKESTATIC,
          "java/lang/System",
          "getProperties",
          "()L" + properties + ";",
          false);
      visitLdcInsn(KEY);
      visitMethodInsn(Opcodes.INVOKEVIRTUAL, properties, "get", "(" + object + ")" + object, false);
      visitTypeInsn(Opcodes.CHECKCAST, consumer);
      visitVarInsn(Opcodes.ALOAD, 0);
      visitMethodInsn(Opcodes.INVOKEINTERFACE, consumer, "accept", "(" + object + ")V", true);
    }
  }
}
