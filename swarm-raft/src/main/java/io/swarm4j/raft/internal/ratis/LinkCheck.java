package io.swarm4j.raft.internal.ratis;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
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
  private static final String MODULE =
      LinkCheck.class.getPackageName().replace("internal.ratis", "");
  private static final String RATIS = RaftConfigKeys.class.getPackageName();

  // The tags of the constant pool, from section 4.4 of the JVM specification.
  private static final int TEXT = 1;
  private static final int CLASS = 7;
  private static final int FIELD = 9;
  private static final int METHOD = 10;
  private static final int INTERFACE_METHOD = 11;

  /** An entry of a constant pool, which has either a text or up to two indexes of other entries. */
  private record Constant(int tag, String text, int first, int second) {}

  private LinkCheck() {}

  /** Checks all classes that the replicated log uses, except those whose file cannot be read. */
  static void run(ClassLoader loader) throws ReflectiveOperationException {
    List<String> classes = new ArrayList<>(List.of(MODULE + "RaftLog"));
    for (int i = 0; i < classes.size(); i++) {
      List<Constant> pool = constants(classes.get(i), loader);
      for (Constant constant : pool) {
        if (constant.tag == CLASS) {
          String name = className(constant, pool);
          if (name.startsWith(MODULE) && !classes.contains(name)) {
            classes.add(name);
          }
        } else if (constant.tag == FIELD
            || constant.tag == METHOD
            || constant.tag == INTERFACE_METHOD) {
          resolve(constant, pool, loader);
        }
      }
    }
  }

  private static String className(Constant type, List<Constant> pool) {
    return pool.get(type.first).text.replace('/', '.');
  }

  private static void resolve(Constant member, List<Constant> pool, ClassLoader loader)
      throws ReflectiveOperationException {
    String className = className(pool.get(member.first), pool);
    // A reference to an inherited member of Ratis names the subclass in this module.
    if (!className.startsWith(RATIS) && !className.startsWith(MODULE)) {
      return;
    }
    Class<?> owner = loader.loadClass(className);
    String name = pool.get(pool.get(member.second).first).text;
    String descriptor = pool.get(pool.get(member.second).second).text;
    MethodType type =
        MethodType.fromMethodDescriptorString(
            member.tag == FIELD ? "()" + descriptor : descriptor, loader);
    try {
      MethodHandles.Lookup lookup = MethodHandles.privateLookupIn(owner, MethodHandles.lookup());
      if (member.tag == FIELD) {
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

  private static List<Constant> constants(String className, ClassLoader loader) {
    try (InputStream file = loader.getResourceAsStream(className.replace('.', '/') + ".class")) {
      return file == null
          ? List.of()
          : constants(new DataInputStream(new BufferedInputStream(file)));
    } catch (IOException unreadable) {
      return List.of();
    }
  }

  private static List<Constant> constants(DataInputStream in) throws IOException {
    in.skipNBytes(8); // The magic number and the version.
    Constant other = new Constant(0, "", 0, 0);
    List<Constant> pool = new ArrayList<>(List.of(other));
    for (int size = in.readUnsignedShort(); pool.size() < size; ) {
      int tag = in.readUnsignedByte();
      switch (tag) {
        case TEXT -> pool.add(new Constant(tag, in.readUTF(), 0, 0));
        case CLASS, 8, 16, 19, 20 -> pool.add(new Constant(tag, "", in.readUnsignedShort(), 0));
        case 15 -> pool.add(new Constant(tag, "", in.readUnsignedByte(), in.readUnsignedShort()));
        case 5, 6 -> { // A long or a double takes two entries.
          in.skipNBytes(8);
          pool.addAll(List.of(other, other));
        }
        default -> pool.add(new Constant(tag, "", in.readUnsignedShort(), in.readUnsignedShort()));
      }
    }
    return pool;
  }
}
