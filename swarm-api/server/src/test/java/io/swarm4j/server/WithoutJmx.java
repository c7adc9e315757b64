package io.swarm4j.server;

import java.util.Map;
import java.util.Objects;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.GeneratorAdapter;
import org.objectweb.asm.commons.Method;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Keeps Ratis from registering its members with JMX. Ratis has no setting for that, and setting up
 * the platform's server takes a twelfth of a start. A node tells the same through its metrics.
 */
final class WithoutJmx {
  /** The methods that are to do nothing, by their class files. */
  private static final Map<String, String> METHODS =
      Map.of(
          "org/apache/ratis/server/impl/RaftServerJmxAdapter.class", "registerMBean()Z",
          "io/swarm4j/raft/RatisClasses.class", "loadJmx()V");

  private WithoutJmx() {}

  /** Changes class files, by their paths; fails if a method is not there any more. */
  static void applyTo(Map<String, byte[]> files) {
    METHODS.forEach(
        (path, method) ->
            files.put(path, without(Objects.requireNonNull(files.get(path), path), method)));
  }

  private static byte[] without(byte[] file, String signature) {
    ClassNode type = new ClassNode();
    new ClassReader(file).accept(type, 0);
    MethodNode old =
        type.methods.stream()
            .filter(method -> signature.equals(method.name + method.desc))
            .findFirst()
            .orElseThrow(() -> new IllegalStateException(type.name + " has no " + signature));
    type.methods.remove(old);
    Method method = new Method(old.name, old.desc);
    GeneratorAdapter code = new GeneratorAdapter(old.access, method, null, null, type);
    if (method.getReturnType().equals(Type.BOOLEAN_TYPE)) {
      code.push(false);
    }
    code.returnValue();
    code.endMethod();
    ClassWriter out = new ClassWriter(ClassWriter.COMPUTE_MAXS);
    type.accept(out);
    return out.toByteArray();
  }
}
