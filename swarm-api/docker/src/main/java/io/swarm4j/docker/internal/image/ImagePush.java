package io.swarm4j.docker.internal.image;

import com.github.dockerjava.api.model.AuthConfig;
import com.github.dockerjava.api.model.PushResponseItem;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.client.EngineStream;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.internal.ImageReference;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One push of an image, which passes the engine's progress on as lines. */
final class ImagePush extends EngineStream<PushResponseItem> {
  private static final Pattern DIGEST = Pattern.compile("digest: (sha256:\\p{XDigit}{64})");
  private static final Set<String> PUSHING = new HashSet<>();

  private final Consumer<String> output;
  private String last = "";
  private volatile @Nullable String digest;
  private volatile @Nullable String error;

  private ImagePush(Consumer<String> output) {
    this.output = output;
  }

  /** The exclusive right of a thread to give an image a name and to push it. */
  interface Turn extends AutoCloseable {
    @Override
    void close();
  }

  /**
   * Waits until no other thread of this process pushes the name, so that each push sends its own
   * image.
   */
  static Turn awaitTurn(String name) throws InterruptedException {
    synchronized (PUSHING) {
      while (!PUSHING.add(name)) {
        PUSHING.wait();
      }
    }
    return () -> {
      synchronized (PUSHING) {
        PUSHING.remove(name);
        PUSHING.notifyAll();
      }
    };
  }

  /** Pushes a name that the engine has, and returns the digest. */
  static String run(EngineConnection engine, String name, AuthConfig login, Consumer<String> output)
      throws InterruptedException {
    ImageReference reference = new ImageReference(name);
    ImagePush push = new ImagePush(output);
    try (push) {
      engine
          .calls()
          .pushImageCmd(reference.repository())
          .withTag(reference.tag())
          .withAuthConfig(login)
          .exec(push)
          .await();
    } catch (RuntimeException refused) {
      push.error = EngineFailures.text(refused);
    }
    String digest = push.digest;
    if (push.error != null || digest == null) {
      throw new ConflictException(
          "the push to "
              + reference.repository()
              + " failed: "
              + Objects.requireNonNullElse(push.error, "the engine did not confirm it")
              + "; check the name, and the scope's login for "
              + reference.registry());
    }
    return digest;
  }

  @Override
  public void onNext(PushResponseItem item) {
    if (item.isErrorIndicated()) {
      error = item.getErrorDetail() == null ? item.getError() : item.getErrorDetail().getMessage();
    }
    String line =
        (item.getId() == null ? "" : item.getId() + ": ")
            + Objects.requireNonNullElse(item.getStatus(), "");
    DIGEST.matcher(line).results().forEach(found -> digest = found.group(1));
    if (!line.isEmpty() && !line.equals(last)) {
      last = line;
      output.accept(line);
    }
  }
}
