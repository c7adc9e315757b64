package io.swarm4j.node.internal.membership;

import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Payload;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.config.NodeSettings;
import io.swarm4j.node.internal.pki.CertificateAuthority;
import io.swarm4j.node.internal.pki.NodeTls;
import io.swarm4j.node.internal.rpc.GrpcEventLoops;
import io.swarm4j.node.internal.rpc.KnownManagers;
import io.swarm4j.node.internal.rpc.LeaderCalls;
import io.swarm4j.node.internal.rpc.ManagerClient;
import io.swarm4j.node.internal.rpc.NodeProtocol;
import io.swarm4j.node.internal.rpc.NodeProtocol.Admission;
import io.swarm4j.node.internal.rpc.NodeProtocol.Done;
import io.swarm4j.node.internal.rpc.NodeProtocol.Group;
import io.swarm4j.node.internal.rpc.NodeProtocol.JoinRequest;
import io.swarm4j.node.internal.rpc.NodeProtocol.LeaveRequest;
import io.swarm4j.security.JoinToken;
import io.swarm4j.security.internal.Certificates;
import io.swarm4j.security.internal.NodeCredentials;
import io.swarm4j.security.internal.Trust;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.Failures;
import java.security.KeyPair;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The client side of joining a swarm with a join token and the address of a manager. All methods
 * block.
 */
public final class Joining {
  private static final Logger LOG = LoggerFactory.getLogger(Joining.class);

  /** The timeout for joining, which is the same as Docker's. */
  private static final Duration LIMIT = Duration.ofSeconds(20);

  private static final Duration TAKE_BACK_LIMIT = Duration.ofSeconds(5);

  private Joining() {}

  /**
   * The result of a successful join: the node's credentials, its assigned address, the manager
   * addresses and, for a manager, the Raft group.
   */
  public record Result(
      NodeCredentials credentials,
      String address,
      List<String> managers,
      @Nullable Group group,
      List<Integer> ipVersions) {

    /**
     * Combines the leader's response with the key pair for which the node requested its
     * certificate.
     */
    public static Result of(KeyPair pair, Admission admission) {
      return new Result(
          new NodeCredentials(
              pair.getPrivate(),
              Certificates.parse(admission.certified().chain()),
              new Trust(Certificates.parse(admission.certified().roots()))),
          admission.address(),
          admission.managers(),
          admission.certified().group(),
          admission.ipVersions());
    }
  }

  /**
   * Asks the leader to admit this node, and blocks until the leader responds.
   *
   * @param underWay receives the client that makes the call; closing that client cancels the join
   */
  public static Result join(
      NodeSettings settings,
      JoinToken token,
      List<HostPort> managers,
      @Nullable NodeRole role,
      Availability availability,
      Consumer<LeaderCalls> underWay) {
    Time time = settings.time();
    KeyPair pair = CertificateAuthority.newKey();
    JoinRequest request =
        new JoinRequest(
            token.secret(),
            new Payload(CertificateAuthority.request(pair)),
            settings.hostname(),
            role,
            availability);
    Admission admission =
        call(
            settings,
            NodeTls.joining(token, time),
            known(managers),
            underWay,
            calls -> calls.call(NodeProtocol.JOIN, request, LIMIT));
    return Result.of(pair, admission);
  }

  /**
   * Asks the leader to remove a node that was admitted but could not complete its join. A failure
   * is only logged.
   *
   * @return whether the leader has confirmed the removal
   */
  public static boolean withdraw(NodeSettings settings, Result joined) {
    LeaveRequest request = new LeaveRequest("node has failed to join");
    try {
      Done done =
          call(
              settings,
              NodeTls.client(joined::credentials, settings.time()),
              joined.managers(),
              _ -> {},
              calls -> calls.call(NodeProtocol.LEAVE, request, TAKE_BACK_LIMIT));
      LOG.debug("the failed join was withdrawn at revision {}", done.revision());
      return true;
    } catch (RuntimeException unheard) {
      LOG.warn(
          "no manager could be notified that this node failed to join; remove the node on a"
              + " manager: {}",
          unheard.getMessage());
      return false;
    }
  }

  private static List<String> known(List<HostPort> managers) {
    return managers.stream().map(HostPort::toString).toList();
  }

  private static <A> A call(
      NodeSettings settings,
      Supplier<SslContext> tls,
      List<String> managers,
      Consumer<LeaderCalls> underWay,
      Function<LeaderCalls, CompletionStage<A>> call) {
    Time time = settings.time();
    String name = "swarm-" + settings.hostname();
    try (GrpcEventLoops connections = new GrpcEventLoops(name + "-join", time);
        Loop loop = time.newLoop(name + "-joining");
        ManagerClient client = new ManagerClient(tls, connections, "");
        LeaderCalls calls =
            new LeaderCalls(client, new KnownManagers(managers, _ -> {}), loop, time.newChance())) {
      underWay.accept(calls);
      return await(call.apply(calls));
    }
  }

  /**
   * Waits for a stage and returns its result. If the stage fails with an unchecked exception, that
   * exception is rethrown without a wrapper.
   */
  public static <A> A await(CompletionStage<A> stage) {
    try {
      return stage.toCompletableFuture().join();
    } catch (CompletionException failed) {
      if (Failures.cause(failed) instanceof RuntimeException reason) {
        throw reason;
      }
      throw new UnavailableException("the swarm could not be joined", failed);
    }
  }

  /**
   * Waits for a stage like {@link #await}, but throws {@link UnavailableException} if the thread is
   * interrupted. Threads that are stopped by an interrupt, such as those of tasks, use this method.
   */
  public static <A> A awaitForTask(CompletionStage<A> stage) {
    CountDownLatch over = new CountDownLatch(1);
    stage.whenComplete((_, _) -> over.countDown());
    try {
      over.await();
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new UnavailableException(
          "the thread was interrupted while it waited for a manager", stop);
    }
    return await(stage);
  }
}
