package io.swarm4j.nativeimage;

import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.reflect.Member;
import java.security.ProtectionDomain;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * A Java agent that records reflective lookups and resource loads. It instruments the classes of
 * {@code swarm-embedded} and the libraries that have no native-image hints of their own.
 */
public final class ReflectionRecorder {
  private static final List<String> CALLERS = List.of("io/swarm4j/", "org/snakeyaml/");
  private static final List<String> OTHERS =
      List.of("io/swarm4j/nativeimage/", "io/swarm4j/network/shaded/");

  /** The kind of native-image hint that each call needs, by class and method name. */
  private static final Map<String, Map<String, String>> HINTS =
      Map.of(
          "java/lang/Class",
          Map.ofEntries(
              Map.entry("forName", "name"),
              Map.entry("getRecordComponents", "allRecordComponents"),
              Map.entry("getPermittedSubclasses", "allPermittedSubclasses"),
              Map.entry("getConstructor", "allDeclaredConstructors"),
              Map.entry("getConstructors", "allDeclaredConstructors"),
              Map.entry("getDeclaredConstructor", "allDeclaredConstructors"),
              Map.entry("getDeclaredConstructors", "allDeclaredConstructors"),
              Map.entry("getMethod", "allDeclaredMethods"),
              Map.entry("getMethods", "allDeclaredMethods"),
              Map.entry("getDeclaredMethod", "allDeclaredMethods"),
              Map.entry("getDeclaredMethods", "allDeclaredMethods"),
              Map.entry("getField", "allPublicFields"),
              Map.entry("getFields", "allPublicFields"),
              Map.entry("getDeclaredField", "allDeclaredFields"),
              Map.entry("getDeclaredFields", "allDeclaredFields"),
              Map.entry("getResource", "resource"),
              Map.entry("getResourceAsStream", "resource")),
          "java/lang/ClassLoader",
          Map.of(
              "loadClass", "name",
              "getResource", "resource",
              "getResources", "resource",
              "getResourceAsStream", "resource"),
          "java/lang/reflect/Proxy",
          Map.of("newProxyInstance", "proxy"),
          "java/util/ResourceBundle",
          Map.of("getBundle", "bundle"));

  private static final Set<String> SEEN = new ConcurrentSkipListSet<>();

  private ReflectionRecorder() {}

  public static void premain(String arguments, Instrumentation jvm) {
    jvm.addTransformer(
        new ClassFileTransformer() {
          @Override
          public byte[] transform(
              ClassLoader loader,
              String name,
              Class<?> redefined,
              ProtectionDomain domain,
              byte[] code) {
            return CALLERS.stream().anyMatch(name::startsWith)
                    && OTHERS.stream().noneMatch(name::startsWith)
                ? watched(code)
                : null;
          }
        });
  }

  /** Returns the recorded lookups, each as the kind of hint followed by a name. */
  static Set<String> seen() {
    return SEEN;
  }

  /** Records a lookup. The instrumented classes call this method. */
  public static void saw(Object subject, String hint) {
    if (subject instanceof Class<?> type) {
      SEEN.add(hint + " " + type.getName());
    } else if (subject instanceof Member member) {
      SEEN.add(hint + " " + member.getDeclaringClass().getName());
    } else if (subject != null) {
      SEEN.add(hint + " " + subject);
    }
  }

  private static byte[] watched(byte[] code) {
    ClassReader reader = new ClassReader(code);
    ClassWriter writer = new ClassWriter(reader, ClassWriter.COMPUTE_MAXS);
    reader.accept(
        new ClassVisitor(Opcodes.ASM9, writer) {
          @Override
          public MethodVisitor visitMethod(
              int access, String name, String type, String signature, String[] thrown) {
            return new Calls(super.visitMethod(access, name, type, signature, thrown));
          }
        },
        0);
    return writer.toByteArray();
  }

  /**
   * Inserts a call of {@link #saw} at each lookup. It passes the class or resource name before the
   * lookup, or the result after it.
   */
  private static final class Calls extends MethodVisitor {
    Calls(MethodVisitor next) {
      super(Opcodes.ASM9, next);
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String name, String type, boolean onInterface) {
      String hint = HINTS.getOrDefault(owner, Map.of()).get(name);
      boolean before = "resource".equals(hint) || Type.getArgumentTypes(type).length == 0;
      if (hint != null && before) {
        tell(hint);
      }
      super.visitMethodInsn(opcode, owner, name, type, onInterface);
      if (hint != null && !before) {
        tell(hint);
      }
    }

    private void tell(String hint) {
      visitInsn(Opcodes.DUP);
      visitLdcInsn(hint);
      super.visitMethodInsn(
          Opcodes.INVOKESTATIC,
          Type.getInternalName(ReflectionRecorder.class),
          "saw",
          "(Ljava/lang/Object;Ljava/lang/String;)V",
          false);
    }
  }
}
