package io.swarm4j.docker.internal.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.api.model.AuthConfig;
import io.swarm4j.compose.Project;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.docker.internal.client.StoredLogins;
import io.swarm4j.os.internal.LocalFiles;
import io.swarm4j.time.internal.Subprocess;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Builds images with the BuildKit of an engine, by running the docker CLI's plugin buildx. The
 * methods block.
 *
 * @param program the words that call buildx
 */
record Buildx(List<String> program, EngineAddress engine) {
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(60);
  private static final long POLL_MILLIS = 100;

  /**
   * Returns buildx if it is installed, as a plugin of the docker CLI or on the {@code PATH}, and
   * works with the engine. {@code DOCKER_BUILDKIT=0} disables buildx, as it does for Compose.
   *
   * @param working the programs that have worked with the engine, to which this method adds its
   *     result
   */
  static Optional<Buildx> find(EngineAddress engine, Set<Buildx> working) {
    String enabled = System.getProperty("DOCKER_BUILDKIT", System.getenv("DOCKER_BUILDKIT"));
    if (enabled != null && enabled.matches("(?i)0|false")) {
      return Optional.empty();
    }
    Optional<Buildx> found =
        Stream.of(List.of("docker", "buildx"), List.of("docker-buildx"))
            .map(program -> new Buildx(program, engine))
            .filter(buildx -> working.contains(buildx) || buildx.works())
            .findFirst();
    found.ifPresent(working::add);
    return found;
  }

  private boolean works() {
    try {
      Subprocess.Result builder = Subprocess.run(command(List.of("inspect")), "", ANSWER_LIMIT);
      // For an engine that buildx cannot use, the command prints an error and still succeeds.
      return builder.exitCode() == 0
          && builder.output().lines().noneMatch(line -> line.startsWith("Error:"));
    } catch (IOException absent) {
      return false;
    }
  }

  /** Returns a command that reaches the swarm's engine, whichever engine the CLI would choose. */
  ProcessBuilder command(List<String> arguments) {
    ProcessBuilder command =
        new ProcessBuilder(Stream.concat(program.stream(), arguments.stream()).toList())
            .redirectErrorStream(true);
    Map<String, String> variables = command.environment();
    variables
        .keySet()
        .removeAll(
            List.of(
                "DOCKER_CONTEXT",
                "DOCKER_TLS",
                "DOCKER_TLS_VERIFY",
                "DOCKER_CERT_PATH",
                "DOCKER_DEFAULT_PLATFORM"));
    variables.put("DOCKER_HOST", engine.uri().toString());
    // Another builder could be on another machine, and would not see the engine's images.
    variables.put("BUILDX_BUILDER", "default");
    variables.put("BUILDX_NO_DEFAULT_ATTESTATIONS", "1");
    Path certificates = engine.certificates();
    if (certificates != null) {
      variables.put("DOCKER_TLS_VERIFY", "1");
      variables.put("DOCKER_CERT_PATH", certificates.toAbsolutePath().toString());
    }
    String configuration = System.getProperty("DOCKER_CONFIG");
    if (configuration != null) {
      variables.put("DOCKER_CONFIG", configuration);
    }
    return command;
  }

  /**
   * Builds and tags an image, and returns its id, or an empty result if the build has failed.
   *
   * @param output receives each line that buildx prints
   */
  Optional<String> build(ImageBuild.Request request, Consumer<String> output)
      throws IOException, InterruptedException {
    Project.Build build = request.section();
    // Only the user can read this folder, which also holds the secrets during the build.
    Path folder = Files.createTempDirectory("swarm4j-build-");
    Path id = folder.resolve("id");
    Path log = folder.resolve("log");
    Path inline = folder.resolve("Dockerfile");
    try {
      String file = build.dockerfile();
      if (!build.dockerfileInline().isEmpty()) {
        file = Files.writeString(inline, build.dockerfileInline()).toString();
      } else if (!Dockerfile.isRemote(build)) {
        file = Path.of(build.context()).resolve(file).toString();
      }
      List<String> words = new ArrayList<>(List.of("build", "--load", "--progress=plain"));
      words.addAll(List.of("--tag=" + request.tag(), "--file=" + file, "--iidfile=" + id));
      words.addAll(options(build, request.platform()));
      for (Map.Entry<String, String> secret : build.secrets().entrySet()) {
        Path content =
            Files.write(
                folder.resolve("secret" + words.size()),
                request.secrets().apply(secret.getValue()).bytes());
        words.add(
            "--secret=" + csvField("id=" + secret.getKey()) + "," + csvField("src=" + content));
      }
      words.addAll(List.of("--", build.context()));
      if (!words.stream().allMatch(Buildx::survivesAsArgument)) {
        output.accept("the JVM cannot pass the build's arguments or labels; use a UTF-8 locale");
        return Optional.empty();
      }
      ProcessBuilder command = command(words);
      if (request.logins() != null) {
        useOnly(
            request.logins(),
            Files.createDirectory(folder.resolve("config")),
            command.environment());
      }
      return run(command, log, output) == 0
          ? Optional.of(Files.readString(id).strip())
          : Optional.empty();
    } finally {
      LocalFiles.deleteTree(folder);
    }
  }

  /**
   * Gives buildx a configuration with only the given logins, through which the docker CLI still
   * finds its plugins.
   */
  private static void useOnly(List<AuthConfig> logins, Path folder, Map<String, String> variables)
      throws IOException {
    ObjectNode config = JsonNodeFactory.instance.objectNode();
    config
        .putArray("cliPluginsExtraDirs")
        .add(StoredLogins.ofUser().folder().resolve("cli-plugins").toString());
    ObjectNode auths = config.putObject("auths");
    for (AuthConfig login : logins) {
      String pair =
          Objects.toString(login.getUsername(), "")
              + ":"
              + Objects.toString(login.getPassword(), "");
      auths
          .putObject(login.getRegistryAddress())
          .put("auth", Base64.getEncoder().encodeToString(pair.getBytes(UTF_8)))
          .put("identitytoken", login.getIdentitytoken());
    }
    // Without any entry, the CLI would look for the credential helper of the operating system.
    auths.putObject("swarm4j.invalid");
    Files.writeString(folder.resolve("config.json"), config.toString());
    variables.put("DOCKER_CONFIG", folder.toString());
    variables.keySet().removeAll(List.of("DOCKER_AUTH_CONFIG", "SSH_AUTH_SOCK"));
  }

  /** Checks a word against the JVM's locale, because Unix would get "?" for other characters. */
  static boolean survivesAsArgument(String word) {
    return File.separatorChar != '/'
        || Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"), UTF_8)
            .newEncoder()
            .canEncode(word);
  }

  private static String csvField(String text) {
    return text.matches("[^,\"]*") ? text : "\"" + text.replace("\"", "\"\"") + "\"";
  }

  private static List<String> options(Project.Build build, String platform) {
    List<String> words = new ArrayList<>();
    build.args().forEach((name, value) -> words.add("--build-arg=" + name + "=" + value));
    build.labels().forEach((name, value) -> words.add("--label=" + name + "=" + value));
    build
        .additionalContexts()
        .forEach((name, source) -> words.add("--build-context=" + name + "=" + source));
    Stream.of(
            "--target=" + build.target(), "--network=" + build.network(), "--platform=" + platform)
        .filter(option -> !option.endsWith("="))
        .forEach(words::add);
    words.addAll(List.of("--no-cache=" + build.noCache(), "--pull=" + build.pull()));
    return words;
  }

  /** Runs a command with its output in a file, because reading a pipe cannot be interrupted. */
  private static int run(ProcessBuilder command, Path log, Consumer<String> output)
      throws IOException, InterruptedException {
    Process process = Subprocess.spawn(command.redirectOutput(log.toFile()));
    try (BufferedReader lines =
        new BufferedReader(new InputStreamReader(Files.newInputStream(log), UTF_8))) {
      process.getOutputStream().close();
      boolean ended = false;
      while (!ended) {
        ended = process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS);
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
          output.accept(line);
        }
      }
      return process.exitValue();
    } finally {
      if (process.isAlive()) {
        process.descendants().forEach(ProcessHandle::destroy);
        process.destroy();
      }
    }
  }
}
