package io.swarm4j.docker.internal.helper;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.Capability;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.docker.internal.image.ImageStore;
import io.swarm4j.docker.internal.image.ProgressLog;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Reason;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one helper container on a network of the engine, through which this JVM reaches all
 * containers of that network. The helper starts when it is first needed, and again after it was
 * lost. It exits and disappears when its connection ends, even if the JVM was killed.
 *
 * <p>This class is thread-safe, and its methods block unless they say otherwise.
 */
public final class NetworkHelper implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(NetworkHelper.class);

  private final ContainerTools tools;
  private final String network;
  private final String name;
  private final Map<String, String> labels;
  private final boolean pulls;
  private volatile @Nullable HelperContainer helper;
  private boolean failed;
  private boolean closed;

  /**
   * Creates an instance whose helper does not run yet.
   *
   * @param name the name of the helper's container, which no other running helper has
   * @param pulls whether a missing helper image may be pulled
   */
  public NetworkHelper(
      ContainerTools tools,
      String network,
      String name,
      Map<String, String> labels,
      boolean pulls) {
    this.tools = tools;
    this.network = network;
    this.name = name;
    this.labels = labels;
    this.pulls = pulls;
  }

  /**
   * Starts the helper unless it runs.
   *
   * @throws IOException if the helper cannot start. The message names the remedy
   */
  public void require() throws IOException {
    current();
  }

  /** Returns the forwarder for the ports of a container. This method does not block. */
  public ForwardedPorts forward(Ip container) {
    return new ForwardedPorts(
        _ -> current(),
        tools.work(),
        port -> new InetSocketAddress(container.toInetAddress(), port),
        Map.of());
  }

  /** Connects to a container, and returns a port of this machine that leads to the connection. */
  public InetSocketAddress connectOnce(InetSocketAddress target, Duration limit)
      throws IOException, InterruptedException {
    return current().connectOnce(target, limit);
  }

  private synchronized HelperContainer current() throws IOException {
    if (closed) {
      throw new ConnectException("the container has ended");
    } else if (helper != null && !helper.ended().isDone()) {
      return helper;
    }
    String image = Objects.requireNonNullElse(HelperImage.chosen(), HelperImage.DEFAULT);
    try {
      helper = start(imageId(image));
      failed = false;
      return helper;
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the start of a helper container was interrupted");
    } catch (IOException | RuntimeException failure) {
      String text =
          "this JVM has no route to the containers of the engine at "
              + tools.engine().address()
              + ", and their helper with the image "
              + image
              + " cannot start ("
              + EngineFailures.text(failure)
              + "); "
              + HelperImage.CHOOSE;
      if (!failed) {
        LOG.warn("{}", text);
      }
      failed = true;
      throw new IOException(text, failure);
    }
  }

  private String imageId(String image) throws InterruptedException, IOException {
    if (pulls && tools.images().find(image).isEmpty()) {
      try (ProgressLog log = new ProgressLog("pulling " + image, tools.loop())) {
        tools
            .images()
            .pull(
                image,
                "",
                null,
                reason -> log.note(reason instanceof Reason.Image pull ? pull.detail() : ""));
      }
    }
    return tools
        .images()
        .find(image)
        .map(found -> ImageStore.Image.of(found).id())
        .orElseThrow(() -> new IOException("the engine does not have the image"));
  }

  private HelperContainer start(String image) throws IOException {
    // The engine may not have noticed that the connection to the former helper is broken.
    remove();
    CreateContainerCmd command =
        HelperContainer.command(tools.engine(), image).withName(name).withLabels(labels);
    Objects.requireNonNull(command.getHostConfig())
        .withNetworkMode(network)
        .withAutoRemove(true)
        .withCapDrop(Capability.ALL);
    return HelperContainer.start(tools, tools.onEngine().create(command, Map.of()));
  }

  private void remove() {
    tools.onEngine().removeAndWait(name);
  }

  /**
   * Closes the connection to the helper, which then exits. This method does not call the engine.
   */
  public void disconnect() {
    HelperContainer last = helper;
    if (last != null) {
      last.disconnect();
    }
  }

  /** Removes the helper, so that its network can be removed. */
  @Override
  public synchronized void close() {
    closed = true;
    if (helper != null || failed) {
      try {
        remove();
      } finally {
        disconnect();
      }
    }
  }
}
