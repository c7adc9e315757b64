package io.swarm4j.server;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.commons.GeneratorAdapter;
import org.objectweb.asm.commons.Method;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Writes out the code that Java makes at run time for lambdas and for the methods of records. A
 * start uses over a thousand of them, and Java links each anew, even with an archive of classes.
 *
 * <p>As at run time, the class of a lambda is a nestmate of the one that has it, whose members
 * therefore stay as they are. Left to Java are serializable lambdas, those with several interfaces,
 * and references to methods that a nestmate may be unable to call.
 */
final class Desugaring {
  private static final String SUFFIX = ".class";

  /** Superclasses with no protected method to which a compiler refers directly. */
  private static final Set<String> BARE =
      Set.of("java/lang/Object", "java/lang/Record", "java/lang/Enum");

  private final Map<String, ClassNode> classes = new TreeMap<>();
  private final Map<String, ClassNode> changed = new TreeMap<>();
  private final Map<String, byte[]> result = new TreeMap<>();

  private Desugaring() {}

  /**
   * The class files that are new or changed, by their paths.
   *
   * @param files class files, of whole nests
   */
  static Map<String, byte[]> of(Iterable<byte[]> files) {
    Desugaring all = new Desugaring();
    for (byte[] file : files) {
      ClassNode type = new ClassNode();
      new ClassReader(file).accept(type, 0);
      all.classes.put(type.name, type);
    }
    all.classes.values().forEach(all::desugar);
    all.changed.values().forEach(all::write);
    return all.result;
  }

  private void desugar(ClassNode type) {
    int count = 0;
    for (MethodNode method : List.copyOf(type.methods)) {
      for (AbstractInsnNode instruction : method.instructions.toArray()) {
        if (instruction instanceof InvokeDynamicInsnNode site) {
          if (isPlainLambda(site, type)) {
            method.instructions.set(site, lambda(type, site, count++));
          } else if (RecordMethods.covers(site)) {
            method.instructions.set(site, recordMethod(type, site));
          }
        }
      }
    }
  }

  private MethodInsnNode lambda(ClassNode type, InvokeDynamicInsnNode site, int number) {
    ClassNode host = nestHost(type);
    String name = type.name + "$$Lambda" + number;
    LambdaClass lambda = new LambdaClass(name, host.name, site);
    host.visitNestMember(name);
    result.put(name + SUFFIX, lambda.bytes());
    changed.put(type.name, type);
    changed.put(host.name, host);
    return lambda.creation();
  }

  private MethodInsnNode recordMethod(ClassNode type, InvokeDynamicInsnNode site) {
    int access = Opcodes.ACC_PRIVATE | Opcodes.ACC_STATIC | Opcodes.ACC_SYNTHETIC;
    Method method = new Method("record$" + site.name, site.desc);
    GeneratorAdapter code = new GeneratorAdapter(access, method, null, null, type);
    RecordMethods.write(site, code);
    code.endMethod();
    changed.put(type.name, type);
    return new MethodInsnNode(Opcodes.INVOKESTATIC, type.name, method.getName(), site.desc);
  }

  private ClassNode nestHost(ClassNode type) {
    return type.nestHostClass == null
        ? type
        : Objects.requireNonNull(classes.get(type.nestHostClass), type.nestHostClass);
  }

  private static boolean isPlainLambda(InvokeDynamicInsnNode site, ClassNode caller) {
    return site.bsm.getOwner().equals("java/lang/invoke/LambdaMetafactory")
        && site.bsm.getName().equals("metafactory")
        && site.bsmArgs[1] instanceof Handle target
        && isOpenToNestmates(target, caller);
  }

  /** What a class inherits may be protected. */
  private static boolean isOpenToNestmates(Handle target, ClassNode caller) {
    if (target.getTag() == Opcodes.H_INVOKESPECIAL || !BARE.contains(caller.superName)) {
      return target.getOwner().equals(caller.name)
          && caller.methods.stream()
              .anyMatch(
                  own -> own.name.equals(target.getName()) && own.desc.equals(target.getDesc()));
    }
    return true;
  }

  private void write(ClassNode type) {
    type.version = Math.max(type.version, Opcodes.V11); // the first with nests
    ClassWriter out = new ClassWriter(ClassWriter.COMPUTE_MAXS);
    type.accept(out);
    result.put(type.name + SUFFIX, out.toByteArray());
  }
}
