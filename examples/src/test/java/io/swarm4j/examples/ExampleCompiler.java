package io.swarm4j.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * Compiles the examples of the manual and of the Javadoc against the class path of the tests.
 *
 * <p>An example that begins with imports is a whole source file, and is compiled as it stands. Any
 * other example consists of statements or of class members. It is compiled inside a class that
 * imports the common packages and has the field {@code Swarm swarm}, so it must define every other
 * name that it uses.
 */
final class ExampleCompiler {
  private static final JavaCompiler JAVAC = ToolProvider.getSystemJavaCompiler();

  /** Shared by all compilations, so that each jar is opened once. */
  private static final StandardJavaFileManager FILES =
      JAVAC.getStandardFileManager(null, Locale.ROOT, UTF_8);

  private static final Pattern PUBLIC_TYPE =
      Pattern.compile("(?m)^public (?:final )?(?:class|record|interface|enum) (\\w+)");

  private static final String IMPORTS =
      Stream.of(
              "io.swarm4j.* io.swarm4j.agent.* io.swarm4j.agent.jvm.* io.swarm4j.compose.*",
              "io.swarm4j.docker.* io.swarm4j.engine.* io.swarm4j.event.*",
              "io.swarm4j.jackson.* io.swarm4j.junit.* io.swarm4j.micrometer.* io.swarm4j.model.*",
              "io.swarm4j.node.* io.swarm4j.process.* io.swarm4j.security.* io.swarm4j.sim.*",
              "io.swarm4j.spring.* io.swarm4j.store.View io.swarm4j.stream.* io.swarm4j.time.*",
              "io.swarm4j.scheduler.* io.swarm4j.Faults io.swarm4j.model.Fault",
              "java.io.* java.net.* java.net.http.* java.nio.file.* java.time.* java.util.*",
              "java.util.concurrent.* java.util.concurrent.atomic.* java.util.function.*",
              "org.junit.jupiter.api.Test org.springframework.context.annotation.Bean",
              "org.springframework.context.annotation.Configuration",
              "org.springframework.stereotype.Component io.micrometer.core.instrument.MeterRegistry",
              "io.micrometer.core.instrument.simple.SimpleMeterRegistry",
              "com.fasterxml.jackson.databind.ObjectMapper")
          .flatMap(line -> Stream.of(line.split(" ")))
          .map(name -> "import " + name + "; ")
          .collect(
              Collectors.joining(
                  "",
                  "import static java.nio.charset.StandardCharsets.UTF_8; "
                      + "import static org.assertj.core.api.Assertions.*; ",
                  ""));

  private ExampleCompiler() {}

  /** Returns whether the example is a whole source file. */
  static boolean isWholeFile(String example) {
    return example.startsWith("import ");
  }

  /** Returns the name of the example's public type, which its file must have. */
  static String className(String example) {
    Matcher type = PUBLIC_TYPE.matcher(example);
    return type.find() ? type.group(1) : "Example";
  }

  /** Compiles an example into a folder, and returns the compiler's errors. */
  static List<String> compile(String example, Path folder) {
    if (isWholeFile(example)) {
      return compileFile(className(example), example, folder);
    }
    String start = IMPORTS + "class Example { Swarm swarm; ";
    List<List<String>> attempts = new ArrayList<>();
    for (String source :
        List.of(
            start + "void run() throws Exception { " + example + "\n} }",
            start + example + "\n}")) {
      List<String> errors = compileFile("Example", source, folder);
      if (errors.isEmpty()) {
        return errors;
      }
      attempts.add(errors);
    }
    // The form in which the example parses has the errors that help its author.
    return attempts.stream()
        .min(
            Comparator.comparing(errors -> errors.toString().matches("(?s).*(expected|illegal).*")))
        .orElseThrow();
  }

  /** Returns the findings of doclint for the public and protected members in the given files. */
  static List<String> doclint(List<Path> sources, Path folder) {
    return run(
        sources,
        List.of("-Xdoclint:all/protected", "-implicit:none", "-Xmaxwarns", "1000"),
        folder,
        finding -> finding.getCode().endsWith("proc.messager") || isError(finding));
  }

  private static List<String> compileFile(String name, String source, Path folder) {
    try {
      Path file = Files.writeString(folder.resolve(name + ".java"), source);
      return run(List.of(file), List.of(), folder, ExampleCompiler::isError);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private static boolean isError(Diagnostic<?> finding) {
    return finding.getKind() == Diagnostic.Kind.ERROR;
  }

  private static List<String> run(
      List<Path> sources, List<String> flags, Path folder, Predicate<Diagnostic<?>> relevant) {
    List<String> options = new ArrayList<>(flags);
    options.addAll(List.of("-proc:none", "-d", folder.toString()));
    options.addAll(List.of("-cp", System.getProperty("java.class.path")));
    DiagnosticCollector<JavaFileObject> findings = new DiagnosticCollector<>();
    JAVAC
        .getTask(null, FILES, findings, options, null, FILES.getJavaFileObjectsFromPaths(sources))
        .call();
    return findings.getDiagnostics().stream()
        .filter(relevant)
        .map(ExampleCompiler::describe)
        .toList();
  }

  private static String describe(Diagnostic<? extends JavaFileObject> finding) {
    JavaFileObject source = finding.getSource();
    String file = source == null ? "" : Path.of(source.getName()).getFileName().toString();
    return file + ":" + finding.getLineNumber() + ": " + finding.getMessage(Locale.ROOT);
  }
}
