import java.io.IOException;
import java.lang.classfile.Annotation;
import java.lang.classfile.AttributedElement;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.attribute.InnerClassInfo;
import java.lang.classfile.attribute.InnerClassesAttribute;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Writes the {@code api.jar} of a release, which has the signatures of its documented API and no
 * code. The script {@code .ci/released-jar} runs this program.
 *
 * <p>A type is documented if a sample project or code in the README or the manual names it, or if a
 * framework finds it through {@code META-INF}. The API also has the nested types of a documented
 * type, and all types that its public and protected signatures need. Types in {@code internal}
 * packages and deprecated types do not belong to the API.
 *
 * <p>The arguments are the release's sources, a folder with its compiled classes, and the jar to
 * write. The program prints each type of the API with the reason why it belongs there.
 */
final class DocumentedApi {


  /**
   * The types that programs need although the rules miss them, such as unchecked exceptions and the
   * server's main class.
   */
  private static final List<String> ALSO_NEEDED =
      List.of(
          "io/swarm4j/agent/TaskFailure",
          "io/swarm4j/engine/http/HttpLimits",
          "io/swarm4j/server/Main",
          "io/swarm4j/sim/InvariantViolation",
          "io/swarm4j/store/seal/LockedException");

  private static final String PACKAGE = "io\\.swarm4j(\\.[a-z]\\w*)*\\.";
  private static final Pattern QUALIFIED_NAME = Pattern.compile(PACKAGE + "[A-Z]\\w+");
  private static final Pattern WILDCARD = Pattern.compile(PACKAGE + "\\*");
  private static final Pattern SIMPLE_NAME = Pattern.compile("(?<![\\w.])[A-Z]\\w+");
  private static final Pattern BINARY_NAME = Pattern.compile("io/swarm4j/[\\w/$]+");
  private static final Pattern INTERNAL_PACKAGE = Pattern.compile(".*/(internal|shaded)/.*");
  private static final Pattern CODE = Pattern.compile("(?s)```.*?```|`[^`]+`");

  private final Map<String, ClassModel> classes = new TreeMap<>();
  private final Map<String, String> reasons = new TreeMap<>();
  private final Deque<String> unvisited = new ArrayDeque<>();

  private DocumentedApi(Path folder) throws IOException {
    for (Path file : files(folder.resolve("io/swarm4j"), Integer.MAX_VALUE, ".class")) {
      ClassModel type = ClassFile.of().parse(file);
      classes.put(type.thisClass().asInternalName(), type);
    }
  }

  static void main(String[] args) throws IOException {
    if (args.length != 3) {
      System.err.println("Usage: java DocumentedApi.java SOURCES CLASSES JAR");
      System.exit(2);
    }
    DocumentedApi api = new DocumentedApi(Path.of(args[1]));
    api.addNamedTypes(Path.of(args[0]), Path.of(args[1]));
    ALSO_NEEDED.forEach(name -> api.add(name, "listed in DocumentedApi"));
    api.addNeededTypes();
    api.write(Path.of(args[2]));
    api.reasons.forEach((name, reason) -> IO.println(name.replace('/', '.') + "\t" + reason));
  }

  private void addNamedTypes(Path sources, Path compiled) throws IOException {
    List<Path> pages = new ArrayList<>(files(sources.resolve("docs"), 1, ".md"));
    pages.add(sources.resolve("README.md"));
    for (Path page : pages) {
      String code = String.join("\n", matches(CODE, read(page)));
      String reason = "named in " + page.getFileName();
      addQualifiedNames(code, reason);
      Set<String> names = matches(SIMPLE_NAME, code);
      classes.keySet().stream()
          .filter(name -> names.contains(name.substring(name.lastIndexOf('/') + 1)))
          .forEach(name -> add(name, reason));
    }
    for (Path file : files(sources.resolve("examples/projects"), Integer.MAX_VALUE, "")) {
      String code = read(file);
      String reason = "named in the sample " + file.getFileName();
      addQualifiedNames(code, reason);
      for (String wildcard : matches(WILDCARD, code)) {
        matches(SIMPLE_NAME, code)
            .forEach(name -> add(wildcard.replace('.', '/').replace("*", name), reason));
      }
    }
    for (Path file : files(compiled.resolve("META-INF"), 2, "")) {
      addQualifiedNames(read(file), "found by a framework in " + file.getFileName());
    }
  }

  private void addQualifiedNames(String text, String reason) {
    matches(QUALIFIED_NAME, text).forEach(name -> add(name.replace('.', '/'), reason));
  }

  private void addNeededTypes() {
    while (!unvisited.isEmpty()) {
      String name = unvisited.remove();
      for (String needed : typesNeededBy(classes.get(name))) {
        add(needed, "needed by " + name.replace('/', '.'));
      }
    }
  }

  private void add(String name, String reason) {
    if (mayBeApi(name) && reasons.putIfAbsent(name, reason) == null) {
      unvisited.add(name);
    }
  }

  private SortedSet<String> typesNeededBy(ClassModel type) {
    SortedSet<String> needed = new TreeSet<>();
    // The constant pool of the signatures names the supertypes, the nested and permitted types, the
    // annotations and the types of all members.
    for (var entry : ClassFile.of().parse(signatures(type, false)).constantPool()) {
      if (entry instanceof Utf8Entry text) {
        needed.addAll(matches(BINARY_NAME, text.stringValue()));
      }
    }
    hiddenSupertypes(type).forEach(parent -> needed.addAll(typesNeededBy(parent)));
    return needed;
  }

  /** Returns the non-public supertypes, whose public members users see as the type's own. */
  private Stream<ClassModel> hiddenSupertypes(ClassModel type) {
    return Stream.concat(type.superclass().stream(), type.interfaces().stream())
        .map(ClassEntry::asInternalName)
        .filter(name -> classes.containsKey(name) && !isVisible(classes.get(name)))
        .map(classes::get)
        .flatMap(parent -> Stream.concat(Stream.of(parent), hiddenSupertypes(parent)));
  }

  private boolean mayBeApi(String name) {
    ClassModel type = classes.get(name);
    return type != null
        && isVisible(type)
        && !isDeprecated(type)
        
        && !INTERNAL_PACKAGE.matcher(name).matches()
        
        && (!name.contains("$") || mayBeApi(name.substring(0, name.lastIndexOf('$'))));
  }



  private static Stream<Annotation> annotations(ClassModel type) {
    return Stream.concat(
        type.findAttribute(Attributes.runtimeVisibleAnnotations()).stream()
            .flatMap(all -> all.annotations().stream()),
        type.findAttribute(Attributes.runtimeInvisibleAnnotations()).stream()
            .flatMap(all -> all.annotations().stream()));
  }

  private static boolean isVisible(ClassModel type) {
    Optional<InnerClassInfo> nested =
        type.findAttribute(Attributes.innerClasses()).stream()
            .flatMap(all -> all.classes().stream())
            .filter(each -> each.innerClass().equals(type.thisClass()))
            .findFirst();
    return isVisible(nested.map(InnerClassInfo::flagsMask).orElse(type.flags().flagsMask()));
  }

  private static boolean isVisible(int flags) {
    return (flags & (ClassFile.ACC_PUBLIC | ClassFile.ACC_PROTECTED)) != 0;
  }

  private static boolean isDeprecated(AttributedElement element) {
    return element.findAttribute(Attributes.deprecated()).isPresent();
  }

  /**
   * Returns a class file that has only the public and protected members of a type, without code.
   *
   * @param withDeprecated whether to keep the deprecated members
   */
  private static byte[] signatures(ClassModel type, boolean withDeprecated) {
    return ClassFile.of(ClassFile.ConstantPoolSharingOption.NEW_POOL)
        .transformClass(
            type,
            (builder, element) -> {
              switch (element) {
                case AttributedElement member when !withDeprecated && isDeprecated(member) -> {}
                case FieldModel field when !isVisible(field.flags().flagsMask()) -> {}
                case MethodModel method when !isVisible(method.flags().flagsMask()) -> {}
                case MethodModel method ->
                    builder.transformMethod(
                        method, MethodTransform.dropping(CodeModel.class::isInstance));
                // This attribute also lists the nested types that only the code uses.
                case InnerClassesAttribute nested ->
                    builder.with(
                        InnerClassesAttribute.of(
                            nested.classes().stream().filter(each -> isOwn(type, each)).toList()));
                default -> builder.with(element);
              }
            });
  }

  /** Checks whether an entry describes the type itself or one of its member types. */
  private static boolean isOwn(ClassModel type, InnerClassInfo nested) {
    return nested.innerClass().equals(type.thisClass())
        || nested.outerClass().filter(type.thisClass()::equals).isPresent();
  }

  private void write(Path jar) throws IOException {
    SortedSet<String> names = new TreeSet<>(reasons.keySet());
    reasons.keySet().stream()
        .flatMap(name -> hiddenSupertypes(classes.get(name)))
        .forEach(parent -> names.add(parent.thisClass().asInternalName()));
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar))) {
      for (String name : names) {
        ZipEntry entry = new ZipEntry(name + ".class");
        entry.setTimeLocal(LocalDateTime.of(2025, 1, 1, 0, 0)); // Each run writes the same bytes.
        out.putNextEntry(entry);
        out.write(signatures(classes.get(name), true));
      }
    }
  }

  private static List<Path> files(Path folder, int depth, String suffix) throws IOException {
    try (Stream<Path> all = Files.walk(folder, depth)) {
      return all.filter(file -> Files.isRegularFile(file) && file.toString().endsWith(suffix))
          .sorted()
          .toList();
    }
  }

  /** Reads a file in an encoding that accepts any bytes, because a sample can have binary files. */
  private static String read(Path file) throws IOException {
    return Files.readString(file, StandardCharsets.ISO_8859_1);
  }

  private static SortedSet<String> matches(Pattern pattern, String text) {
    return pattern
        .matcher(text)
        .results()
        .map(MatchResult::group)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
