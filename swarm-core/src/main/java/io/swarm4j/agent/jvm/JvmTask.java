package io.swarm4j.agent.jvm;

import io.swarm4j.model.SlotKey;
import io.swarm4j.model.TaskId;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.channels.ServerSocketChannel;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.function.BooleanSupplier;

/**
 * The task that runs Java code, and its environment. Thread-safe.
 *
 * <p>When its code returns, throws or is killed, what it {@linkplain #own owns} is closed and its
 * threads are interrupted. It has ended when they have; until then it is {@linkplain
 * io.swarm4j.model.TaskStatus#isStopping stopping}. Its threads are those of {@link #spawn} and of
 * executors that it owns. If its service is fenced, so are the platform threads that they start,
 * with three exceptions: threads that the JDK shares, such as the common pool; workers that have
 * nothing to do; and named daemon threads, as libraries start them, while they run no code of the
 * image. Virtual threads count if their executor is owned.
 */
public interface JvmTask {

  /** Name of the callback probe that answers what {@link #unhealthy} and {@link #healthy} said. */
  String SELF = "self";

  /** Id of the task. */
  TaskId id();

  /** Name as users see it, such as {@code web.4}. */
  String name();

  /** Its slot in the service. */
  SlotKey slot();

  /** Host name of the task. */
  String hostname();

  /** Environment variables of the task, without those of the JVM. */
  Map<String, String> env();

  /** An environment variable. */
  default Optional<String> env(String name) {
    return Optional.ofNullable(env().get(name));
  }

  /** Arguments. */
  List<String> args();

  /** Working directory in the spec; {@code /} by default. */
  String workingDir();

  /** User in the spec. It has no effect on code in a JVM. */
  Optional<String> user();

  /** The task's own addresses, in the order of its networks; 127.0.0.1 if it has none. */
  List<InetAddress> addresses();

  /** The first of {@link #addresses}. */
  default InetAddress address() {
    return addresses().get(0);
  }

  /**
   * Listens on the first of the task's addresses. The channel is closed when the task has ended, or
   * when a thread that accepts connections is interrupted.
   *
   * @param port 0 for any free one
   */
  default ServerSocketChannel listen(int port) throws IOException {
    return listenAll(port).get(0);
  }

  /**
   * Listens on each of the task's addresses, on the same port; see {@link #listen}.
   *
   * @param port 0 for any that is free on the first address
   */
  List<ServerSocketChannel> listenAll(int port) throws IOException;

  /**
   * Listens on each of the task's addresses and hands every connection to {@code handler}, on a
   * thread of its own. Returns at once.
   */
  void serve(int port, ConnectionHandler handler) throws IOException;

  /**
   * The address for a server socket that the code opens by itself: {@code port} of {@link
   * #address}. On a machine whose only loopback address is 127.0.0.1, all tasks share it. There the
   * port is another, free one, and other tasks still reach it as {@code port}.
   */
  default InetSocketAddress bindAddress(int port) throws IOException {
    return new InetSocketAddress(address(), port);
  }

  /**
   * Reports that the task listens on a port that it has opened by itself on {@link #bindAddress},
   * so that it appears as exposed. A task counts as started when it listens on the ports that its
   * image declares, or after one second.
   */
  void listening(int port);

  /**
   * The address behind a host name as seen from the task's networks; the first of {@link
   * #resolveAll}.
   */
  default InetAddress resolve(String host) throws UnknownHostException {
    return resolveAll(host).get(0);
  }

  /**
   * The addresses behind a host name as seen from the task's networks: names of services, {@code
   * localhost} for the task itself, literal addresses. Other names are not resolved. Several
   * addresses are in another order each time.
   *
   * @throws UnknownHostException if there is none
   */
  List<InetAddress> resolveAll(String host) throws UnknownHostException;

  /**
   * The address and port to use for {@code port} of a host; see {@link #resolve} for its name.
   * Unlike {@link #resolve} with the same port, this also works on a machine whose only loopback
   * address is 127.0.0.1.
   *
   * @throws UnknownHostException if there is no such host
   * @throws java.net.ConnectException if no task listens there
   */
  default InetSocketAddress reach(String host, int port) throws IOException {
    return new InetSocketAddress(resolve(host), port);
  }

  /**
   * Connects to {@code port} of a host, such as another service. The socket is closed when the task
   * has ended.
   */
  default Socket connect(String host, int port) throws IOException {
    InetSocketAddress server = reach(host, port);
    return own(new Socket(server.getAddress(), server.getPort()));
  }

  /**
   * Standard input: what attached users type, if the spec keeps the input open; otherwise empty.
   */
  InputStream in();

  /** Standard output; lines appear in the task's log. */
  PrintStream out();

  /** Standard error; lines appear in the task's log. */
  PrintStream err();

  /**
   * The content of a secret.
   *
   * @param target its target in the service, such as {@code password} or {@code
   *     /run/secrets/password}
   * @throws io.swarm4j.model.NotFoundException if the task has no such secret
   */
  byte[] secret(String target);

  /**
   * The content of a config.
   *
   * @param target its target in the service, such as {@code nginx.conf} or {@code /nginx.conf}
   * @throws io.swarm4j.model.NotFoundException if the task has no such config
   */
  byte[] config(String target);

  /** Whether the task should stop. Like {@link #awaitStop}, it does not return after a kill. */
  boolean stopping();

  /**
   * Waits until the task should stop. A kill, or the halt of its node, is no orderly stop: then
   * this throws an error that the code should not catch.
   *
   * @throws InterruptedException if the thread is interrupted for another reason
   */
  void awaitStop() throws InterruptedException;

  /**
   * Runs {@code hook} when the task should stop, before its thread is interrupted. After a kill or
   * the end of its code the hook runs only as a last resort: if threads remain that an interrupt
   * does not end.
   */
  void onStop(Runnable hook);

  /**
   * Runs {@code hook}, on a thread of its own, whenever the task gets a signal such as {@code HUP}.
   * Without a hook, INT, QUIT and TERM stop the task, signals that would freeze it are refused, and
   * others are ignored. KILL and STOP reach no hook.
   */
  void onSignal(String signal, Runnable hook);

  /** Runs {@code hook}, on a thread of its own, whenever secrets or configs were replaced. */
  void onFileChange(Runnable hook);

  /**
   * Closes {@code resource} when the task ends, however it does; the last one first. An executor is
   * ended by {@link ExecutorService#shutdownNow}.
   */
  <T extends AutoCloseable> T own(T resource);

  /**
   * Owns executors, which are not {@link AutoCloseable} before Java 19. The task has not ended
   * until they have terminated.
   *
   * @return {@code executor}
   */
  default <T extends ExecutorService> T own(T executor, ExecutorService... more) {
    own(new OwnedExecutor(executor));
    for (ExecutorService other : more) {
      own(new OwnedExecutor(other));
    }
    return executor;
  }

  /** Starts another thread of the task. It is interrupted when the task ends. */
  Thread spawn(Runnable work);

  /** Answers callback probes of that name, instead of the image's check. */
  void health(String name, BooleanSupplier check);

  /** Makes probes of the callback {@link #SELF} succeed, as they do at the start. */
  void healthy();

  /** Makes probes of the callback {@link #SELF} fail. */
  void unhealthy(String why);

  /**
   * Ends the task with an exit code, from any of its threads, as {@code System.exit} would end a
   * process. Never returns: it throws an error that the code should not catch.
   */
  void exit(int code);

  /**
   * Sets the result of a job's task, which {@code Jobs.call} returns. It counts if the task then
   * exits with 0, and says that the work is done: the task is not repeated, even if it had been
   * asked to stop.
   *
   * @throws io.swarm4j.model.InvalidSpecException if it has more than 16 KiB in UTF-8
   */
  default void result(String result) {
    throw new UnsupportedOperationException("only the code of a task has a result");
  }

  /** Serves one connection, which is closed when it returns. */
  @FunctionalInterface
  interface ConnectionHandler {

    /** Serves {@code connection}. Exceptions go to the task's standard error. */
    void handle(Socket connection) throws Exception;
  }
}
