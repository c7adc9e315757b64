package io.swarm4j.raft.internal.ratis;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.FieldRefEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.RaftConfigKeys;

/**
 * Resolves every method and field of Ratis that the classes of this module refer to. The JVM
 * resolves a reference only at its first use, which may be in an election weeks after the start.
 * The references come from the class files, so there is no list that could become outdated.
 */
final class LinkCheck {
  private static final String MODULE = LinkCheck.class.getPackageName().replace("ratis", "");
  private static final String RATIS = RaftConfigKeys.class.getPackageName();

  private LinkCheck() {}

  /** Checks all classes that the replicated log uses, except those whose file cannot be read. */
  static void run(ClassLoader loader) throws ReflectiveOperationException {
    List<String> classes = new ArrayList<>(List.of(MODULE + "RaftLog"));
    for (int i = 0; i < classes.size(); i++) {
      for (PoolEntry constant : constants(classes.get(i), loader)) {
        if (constant instanceof ClassEntry type) {
          String name = nameOf(type);
          if (name.startsWith(MODULE) && !classes.contains(name)) {
            classes.add(name);
          }
        } else if (constant instanceof MemberRefEntry member) {
          resolve(member, loader);
        }
      }
    }
  }

  private static String nameOf(ClassEntry type) {
    return type.asInternalName().replace('/', '.');
  }

  private static void resolve(MemberRefEntry member, ClassLoader loader)
      throws ReflectiveOperationException {
    String className = nameOf(member.owner());
    // A reference to an inherited member of Ratis names the subclass in this module.
    if (!className.startsWith(RATIS) && !className.startsWith(MODULE)) {
      return;
    }
    Class<?> owner = loader.loadClass(className);
    String name = member.name().stringValue();
    String descriptor = member.type().stringValue();
    MethodType type =
        MethodType.fromMethodDescriptorString(
            member instanceof FieldRefEntry ? "()" + descriptor : descriptor, loader);
    try {
      MethodHandles.Lookup lookup = MethodHandles.privateLookupIn(owner, MethodHandles.lookup());
      if (member instanceof FieldRefEntry) {
        lookup.findGetter(owner, name, type.returnType());
      } else if (name.equals("<init>")) {
        lookup.findConstructor(owner, type);
      } else {
        lookup.findVirtual(owner, name, type);
      }
    } catch (IllegalAccessException exists) {
      // The member is static or not accessible from here. A missing one causes another exception.
    }
  }

  private static Iterable<PoolEntry> constants(String className, ClassLoader loader) {
    try (InputStream file = loader.getResourceAsStream(className.replace('.', '/') + ".class")) {
      return file == null ? List.of() : ClassFile.of().parse(file.readAllBytes()).constantPool();
    } catch (IOException unreadable) {
      return List.of();
    }
  }
}
