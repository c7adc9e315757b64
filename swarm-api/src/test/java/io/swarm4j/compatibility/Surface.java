package io.swarm4j.compatibility;

import static org.objectweb.asm.Opcodes.ACC_ENUM;
import static org.objectweb.asm.Opcodes.ACC_PROTECTED;
import static org.objectweb.asm.Opcodes.ACC_PUBLIC;
import static org.objectweb.asm.Opcodes.ACC_RECORD;
import static org.objectweb.asm.Opcodes.ACC_SYNTHETIC;

import io.swarm4j.compatibility.PublicType.Kind;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.FieldVisitor;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.RecordComponentVisitor;
import org.objectweb.asm.Type;

/** Reads the public types from the class files of this build or of the latest release. */
final class Surface {
  private static final Pattern OWN_CLASS =
      Pattern.compile("io/swarm4j/(?!(.*/)?(internal|shaded)/).*\\.class");
  private static final Pattern OWN_ARTIFACT = Pattern.compile("classes|swarm.*(?<!-tests)\\.jar");
  private static final Pattern INTERNAL_TYPE = Pattern.compile("io/swarm4j/(\\w+/)*internal/");
  private static final Set<String> OF_OBJECT =
      Set.of("equals(Object): boolean", "hashCode(): int", "toString(): String");

  private final Map<String, ClassFile> classes = new HashMap<>();

  /** Returns the public types of the Swarm4J artifacts on the class path, by name. */
  static SortedMap<String, PublicType> ofThisBuild() throws IOException {
    Surface surface = new Surface();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
      Path path = Path.of(entry);
      if (Files.exists(path) && OWN_ARTIFACT.matcher(path.getFileName().toString()).matches()) {
        if (Files.isDirectory(path)) {
          surface.addDirectory(path);
        } else {
          surface.addJar(Files.newInputStream(path));
        }
      }
    }
    return surface.types();
  }

  /** Returns the documented types of the latest release, by name. */
  static SortedMap<String, PublicType> ofDocumentedApi() throws IOException {
    Surface surface = new Surface();
    surface.addJar(Released.LATEST.open("api.jar"));
    return surface.types();
  }

  private void add(byte[] classFile) {
    ClassFile read = new ClassFile();
    new ClassReader(classFile).accept(read, ClassReader.SKIP_CODE);
    classes.put(read.name, read);
  }

  private SortedMap<String, PublicType> types() {
    SortedMap<String, PublicType> types = new TreeMap<>();
    for (ClassFile each : classes.values()) {
      if (isVisible(each)) {
        inheritHiddenMembers(each);
        types.put(
            each.name,
            new PublicType(
                each.name,
                isGenerated(each) ? Kind.GENERATED : each.kind,
                each.cases,
                each.members,
                each.exposures));
      }
    }
    return types;
  }

  /**
   * Adds the members that a type inherits from a non-public supertype, because users see them as
   * the type's own.
   */
  private void inheritHiddenMembers(ClassFile type) {
    for (String name : type.supertypes) {
      ClassFile parent = classes.get(name);
      if (parent != null && !isVisible(parent)) {
        type.members.addAll(parent.members);
        type.exposures.addAll(parent.exposures);
      }
    }
  }

  private void addDirectory(Path root) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.toList()) {
        if (OWN_CLASS.matcher(root.relativize(file).toString().replace('\\', '/')).matches()) {
          add(Files.readAllBytes(file));
        }
      }
    }
  }

  private void addJar(InputStream jar) throws IOException {
    try (ZipInputStream in = new ZipInputStream(jar)) {
      for (ZipEntry next = in.getNextEntry(); next != null; next = in.getNextEntry()) {
        if (OWN_CLASS.matcher(next.getName()).matches()) {
          add(in.readAllBytes());
        }
      }
    }
  }

  private boolean isVisible(ClassFile type) {
    ClassFile outer = classes.get(type.outer);
    return isVisible(type.access) && (outer == null || isVisible(outer));
  }

  private static boolean isVisible(int access) {
    return (access & (ACC_PUBLIC | ACC_PROTECTED)) != 0 && (access & ACC_SYNTHETIC) == 0;
  }

  /**
   * Checks whether a type belongs to a generated builder, which is recognized by its nested
   * interface {@code With}.
   */
  private boolean isGenerated(ClassFile type) {
    String topLevel = type.name.replaceFirst("\\$.*", "");
    return topLevel.endsWith("Builder") && classes.containsKey(topLevel + "$With");
  }

  private static final class ClassFile extends ClassVisitor {
    final List<String> supertypes = new ArrayList<>();
    final List<String> cases = new ArrayList<>();
    final SortedSet<String> members = new TreeSet<>();
    final Set<String> exposures = new TreeSet<>();
    String name = "";
    String outer = "";
    Kind kind = Kind.OTHER;
    int access;

    ClassFile() {
      super(Opcodes.ASM9);
    }

    @Override
    public void visit(
        int version, int flags, String type, String generic, String parent, String[] interfaces) {
      name = type.replace('/', '.');
      access = flags;
      kind =
          (flags & ACC_ENUM) != 0
              ? Kind.ENUM
              : (flags & ACC_RECORD) != 0 ? Kind.RECORD : Kind.OTHER;
      Stream.concat(Stream.of(parent), Stream.of(interfaces))
          .forEach(each -> {
            supertypes.add(each.replace('/', '.'));
            noteExposure("supertype " + PublicType.shorten(each), each);
          });
      noteExposure("type arguments", generic);
    }

    @Override
    public void visitInnerClass(String inner, String around, String simpleName, int flags) {
      if (inner.replace('/', '.').equals(name)) {
        access = around == null ? 0 : flags;
        outer = around == null ? "" : around.replace('/', '.');
      }
    }

    @Override
    public void visitPermittedSubclass(String subtype) {
      if (kind != Kind.ENUM) { // An enum whose constants have bodies is sealed too.
        kind = Kind.SEALED;
        cases.add(subtype.replace('/', '.'));
      }
    }

    @Override
    public RecordComponentVisitor visitRecordComponent(
        String component, String descriptor, String generic) {
      cases.add(component);
      return null;
    }

    @Override
    public FieldVisitor visitField(
        int flags, String field, String descriptor, String generic, Object value) {
      if ((flags & ACC_ENUM) != 0) {
        cases.add(field);
      }
      addMember(flags, field + ": " + shorten(Type.getType(descriptor)), descriptor + generic);
      return null;
    }

    @Override
    public MethodVisitor visitMethod(
        int flags, String method, String descriptor, String generic, String[] thrown) {
      String parameters =
          Stream.of(Type.getArgumentTypes(descriptor))
              .map(ClassFile::shorten)
              .collect(Collectors.joining(", ", "(", ")"));
      addMember(
          flags,
          method.equals("<init>")
              ? "new" + parameters
              : method + parameters + ": " + shorten(Type.getReturnType(descriptor)),
          descriptor + generic + Arrays.toString(thrown));
      return null;
    }

    private void addMember(int flags, String member, String signature) {
      boolean isOfSubclasses = (flags & ACC_PROTECTED) != 0 && (access & Opcodes.ACC_FINAL) != 0;
      if (isVisible(flags) && !isOfSubclasses && !OF_OBJECT.contains(member)) {
        members.add(member);
        noteExposure(member, signature);
      }
    }

    private void noteExposure(String place, String signature) {
      if (signature != null && INTERNAL_TYPE.matcher(signature).find()) {
        exposures.add(place);
      }
    }

    private static String shorten(Type type) {
      return PublicType.shorten(type.getClassName());
    }
  }
}
