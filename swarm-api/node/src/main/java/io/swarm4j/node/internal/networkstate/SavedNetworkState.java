package io.swarm4j.node.internal.networkstate;

import io.swarm4j.model.NodeId;
import io.swarm4j.model.Payload;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.internal.Sha256;
import io.swarm4j.node.internal.pki.NodeTls;
import io.swarm4j.node.internal.relay.HostDataPlane;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromManager;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromManager.Reachable;
import io.swarm4j.node.internal.rpc.RecordMarshaller;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.os.internal.SafeFile;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.FollowedState;
import io.swarm4j.store.internal.seal.KeyRing;
import io.swarm4j.store.internal.seal.Seal;
import io.swarm4j.store.internal.seal.UnlockKey;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves a node's network state to disk, for tasks that outlive the node's process. If the node
 * restarts and cannot reach a manager, its data plane continues from the saved state.
 *
 * <p>The file contains the keys of encrypted overlay networks. It is therefore encrypted with the
 * node's private key, which a locked manager cannot read. The file is valid only until the machine
 * reboots.
 */
public final class SavedNetworkState implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SavedNetworkState.class);
  private static final RecordMarshaller<FromManager> FORMAT =
      new RecordMarshaller<>(FromManager.class);

  /**
   * How long to wait for the current state from a manager before the saved state is loaded. Waiting
   * avoids briefly applying an outdated state.
   */
  static final Duration TIMEOUT = Duration.ofSeconds(1);

  static final Duration PERIOD = Duration.ofMillis(250);

  /**
   * How often to check whether the file must be written again while the network state is unchanged.
   * The file is encrypted with the node's private key, so it must be rewritten when the node gets a
   * new key.
   */
  private static final Duration IDLE_PERIOD = Duration.ofSeconds(5);

  /**
   * The pause between two saves is this duration multiplied by the number of saved objects, so that
   * a large state is saved less often. The pause deliberately ignores how long the last write took.
   * Writes are slow on a busy machine, and that is where a crash is most likely.
   */
  private static final Duration PAUSE_PER_OBJECT = Duration.ofNanos(200_000);

  /**
   * The revision that is given to the network state that this node saves on disk. It is lower than
   * any revision that a manager sends, even after a restore from a backup, so a manager's state
   * always counts as newer.
   */
  private static final long REVISION = 1;

  private final Path file;
  private final NodeId node;
  private final NodeTls.Source own;
  private final FollowedState state;
  private final Loop loop;
  private final BooleanSupplier needed;
  private final byte[] machine = HostDataPlane.machine().getBytes(StandardCharsets.UTF_8);
  private View seen = View.EMPTY;
  private List<StoreObject> saved = List.of();
  private @Nullable PrivateKey sealedWith;
  private boolean failing;
  private boolean closed;

  /**
   * Creates an instance that does nothing until {@link #start} is called.
   *
   * @param loop runs the file operations, and must allow blocking
   * @param needed returns whether the network state must be saved. This is the case if tasks could
   *     keep running after a restart of the node while the node cannot obtain that state
   */
  public SavedNetworkState(
      Path file, NodeTls.Source own, FollowedState state, Loop loop, BooleanSupplier needed) {
    this.needed = needed;
    this.file = file;
    this.node = own.credentials().identity().node();
    this.own = own;
    this.state = state;
    this.loop = loop;
  }

  public void start() {
    loop.schedule(TIMEOUT, this::load);
    loop.schedule(PERIOD, this::check);
  }

  private synchronized void load() {
    if (closed || state.view().revision() != 0 || !Files.exists(file)) {
      return;
    }
    try {
      Seal seal = seal(own.credentials().key());
      byte[] clear = seal.open(ByteBuffer.wrap(Files.readAllBytes(file)), machine);
      if (FORMAT.parse(new ByteArrayInputStream(clear)) instanceof Reachable last
          && state.beginWith(REVISION, last.puts())) {
        LOG.info("this node uses its saved service names and addresses until it reaches a manager");
      }
    } catch (IOException | SwarmException | StatusRuntimeException unfit) {
      LOG.info(
          "the saved network state in {} is damaged, or older than the last reboot; waiting for a"
              + " manager",
          file);
      LOG.debug("the saved network state is ignored", unfit);
    }
  }

  private synchronized void check() {
    if (closed) {
      return;
    }
    View before = state.view();
    boolean idle = before == seen || before.revision() == 0;
    try {
      save();
      failing = false;
    } catch (IOException unwritable) {
      if (!failing) {
        LOG.warn(
            "cannot write {}: {}; after a crash of this node, its tasks may be unable to resolve"
                + " service names until it reaches a manager",
            file,
            unwritable);
      }
      failing = true;
    }
    if (idle) {
      new Wait().begin(before);
      return;
    }
    Duration rest = PAUSE_PER_OBJECT.multipliedBy(saved.size());
    loop.schedule(rest.compareTo(PERIOD) > 0 ? rest : PERIOD, this::check);
  }

  /**
   * Waits until the network state changes or a timeout expires, and then checks once whether the
   * state must be saved. It is used only while the state is idle. While changes are frequent, a
   * timer triggers the checks instead, to avoid one check per commit.
   */
  private final class Wait implements ChangeFeed.Listener {
    private Timer timer = Timer.NONE;
    private @Nullable AutoCloseable watch;

    void begin(View from) {
      timer = loop.schedule(IDLE_PERIOD, this::end);
      watch = state.feed().follow(from.revision(), loop, this);
      if (state.view() != from) {
        // Stops waiting, because the state changed before the listener was registered. The change
        // feed alone is not enough: a state that was replaced as a whole may keep its revision, and
        // the feed then reports nothing.
        end();
      }
    }

    @Override
    public void changed(Commit commit, List<Change> changes) {
      end();
    }

    @Override
    public void lost(long revision) {
      end();
    }

    private void end() {
      if (watch != null) {
        Closeables.quietly(watch);
        watch = null;
        timer.cancel();
        loop.execute(SavedNetworkState.this::check);
      }
    }
  }

  private void save() throws IOException {
    View view = state.view();
    PrivateKey key = own.credentials().key();
    if (view.revision() == 0 || (view == seen && key.equals(sealedWith))) {
      return;
    }
    List<StoreObject> objects =
        needed.getAsBoolean() && !view.tasksOn(node).isEmpty()
            ? NetworkInterest.of(node, view).select(view)
            : List.of();
    if (objects.isEmpty()) {
      Files.deleteIfExists(file);
    } else if (!objects.equals(saved) || !key.equals(sealedWith)) {
      Reachable whole = new Reachable(REVISION, true, false, objects, List.of());
      SafeFile.write(file, seal(key).seal(FORMAT.encode(whole), machine));
    }
    seen = view;
    saved = objects;
    sealedWith = key;
  }

  private static Seal seal(PrivateKey key) {
    byte[] derived = Sha256.of(key.getEncoded());
    return new Seal(KeyRing.of(UnlockKey.of(new Payload(derived))), Chance.secure());
  }

  /**
   * Saves the latest state for the node's next process, and prevents further saves. This method can
   * be called from any thread.
   */
  public synchronized void keep() throws IOException {
    closed = true;
    save();
  }

  /**
   * Deletes the file with the saved network state, and prevents further saves. The file is no
   * longer needed once the node has stopped its tasks. This method can be called from any thread.
   */
  @Override
  public synchronized void close() throws IOException {
    closed = true;
    Files.deleteIfExists(file);
  }
}
