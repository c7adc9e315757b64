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
 * The identity and environment of a task that runs as Java code. A {@link JvmImage} receives it,
 * and uses it in place of the environment variables, network, files and signals of a container.
 *
 * <pre>{@code
 * JvmImage greeter =
 *     task -> {
 *       String greeting = task.env("GREETING").orElse("hello") + " from " + task.name();
 *       task.serve(8080, socket -> new PrintStream(socket.getOutputStream()).println(greeting));
 *       task.out().println("listening");
 *       task.awaitStop();
 *     };
 * Swarm.builder().image("greeter", greeter, image -> image.expose(8080));
 * }</pre>
 *
 * <p>When the task's code returns, throws an exception or is killed, the resources that the task
 * {@linkplain #own(AutoCloseable) owns} are closed and its threads are interrupted. The task has
 * ended when all these threads have ended. Until then it is {@linkplain
 * io.swarm4j.model.TaskStatus#isStopping stopping}.
 *
 * <p>The threads of a task are those that {@link #spawn} starts and those of the executors that the
 * task owns. Virtual threads count only if their executor is owned. If the service is fenced
 * (limited to one task per slot at any time), the platform threads and executors that the task's
 * code creates for itself count as well, unless the task is the run of a job and ends by itself.
 * The threads of the application's pools and of libraries never count, even if the task was the
 * first to use them.
 *
 * <p>Implementations are thread-safe. See {@code docs/java-api.md} in the manual.
 */
public interface JvmTask {

  /**
   * The name of the built-in health callback whose result the task controls through {@link
   * #healthy} and {@link #unhealthy}. Use this name in the callback probe of a service.
   */
  String SELF = "self";

  /** {@return the unique id of this task} */
  TaskId id();

  /** {@return the name of this task as users see it, such as {@code web.4}} */
  String name();

  /** {@return the slot of this task, which identifies the replica within its service} */
  SlotKey slot();

  /** {@return the host name of this task} */
  String hostname();

  /** {@return the environment variables of this task, which do not include those of the JVM} */
  Map<String, String> env();

  /**
   * Returns one environment variable of this task.
   *
   * @param name the name of the variable
   * @return the value, or empty if the variable is not set
   */
  default Optional<String> env(String name) {
    return Optional.ofNullable(env().get(name));
  }

  /** {@return the arguments that the service's spec passes to this task} */
  List<String> args();

  /** {@return the working directory that the service's spec specifies, or {@code /} by default} */
  String workingDir();

  /**
   * Returns the user that the service's spec specifies. The user has no effect on code that runs in
   * a JVM.
   *
   * @return the user, or empty if the spec specifies none
   */
  Optional<String> user();

  /**
   * {@return this task's own IP addresses in the order of its networks, or only 127.0.0.1 if it has
   * none}
   */
  List<InetAddress> addresses();

  /** {@return the first of this task's {@linkplain #addresses addresses}} */
  default InetAddress address() {
    return addresses().getFirst();
  }

  /**
   * Opens a server socket on a port of this task, and returns the channel for the task's first
   * address. The channel is closed when the task ends, or when a thread is interrupted while it
   * accepts connections.
   *
   * @param port the port, or 0 for any free port
   * @return the bound channel
   * @throws IOException if the port cannot be opened
   */
  default ServerSocketChannel listen(int port) throws IOException {
    return listenAll(port).getFirst();
  }

  /**
   * Opens a server socket on the same port of each of this task's addresses. The channels are
   * closed when the task ends.
   *
   * @param port the port, or 0 for any port that is free on the first address
   * @return the bound channels, in the order of {@link #addresses}
   * @throws IOException if the port cannot be opened
   */
  List<ServerSocketChannel> listenAll(int port) throws IOException;

  /**
   * Accepts connections on a port of all this task's addresses, and handles each connection on a
   * new thread. This method returns as soon as the port is open, so call {@link #awaitStop}
   * afterwards to keep the task running.
   *
   * @param port the port to listen on
   * @param handler serves one connection
   * @throws IOException if the port cannot be opened
   */
  void serve(int port, ConnectionHandler handler) throws IOException;

  /**
   * Returns the address to bind if the code opens its own server socket, for example through an
   * HTTP server library. Call {@link #listening} after binding.
   *
   * <p>Normally the result is the given port on the task's {@link #address}. On a machine whose
   * only loopback address is 127.0.0.1, all tasks share that address. The result then has a
   * different, free port, but other tasks still reach it under the given port.
   *
   * @param port the port under which other tasks reach the server
   * @return the socket address to bind
   * @throws IOException if no free port can be found
   * @since 0.2.0
   */
  default InetSocketAddress bindAddress(int port) throws IOException {
    return new InetSocketAddress(address(), port);
  }

  /**
   * Reports that the code now listens on a port that it has opened itself at {@link #bindAddress},
   * so that the port appears as exposed. A task counts as started when it listens on all its
   * declared ports, or after one second.
   *
   * @param port the port that was passed to {@code bindAddress}
   */
  void listening(int port);

  /**
   * Resolves a host name on this task's networks to one address, which is the first result of
   * {@link #resolveAll}.
   *
   * @param host the name of a service, {@code localhost} or an IP address
   * @return the address
   * @throws UnknownHostException if the name is unknown on the task's networks
   */
  default InetAddress resolve(String host) throws UnknownHostException {
    return resolveAll(host).getFirst();
  }

  /**
   * Resolves a host name on this task's networks to all its addresses. Names outside the swarm are
   * not resolved.
   *
   * @param host the name of a service, {@code localhost} for this task itself, or an IP address
   * @return the addresses, whose order rotates from call to call
   * @throws UnknownHostException if the name is unknown on the task's networks
   */
  List<InetAddress> resolveAll(String host) throws UnknownHostException;

  /**
   * Returns the socket address at which this task can connect to a port of another service, for
   * example through a client library. Unlike combining {@link #resolve} with the port, this method
   * also works on a machine whose only loopback address is 127.0.0.1.
   *
   * @param host the name of a service, {@code localhost} or an IP address
   * @param port the port on which the other service listens
   * @return the socket address to connect to
   * @throws UnknownHostException if the name is unknown on the task's networks
   * @throws java.net.ConnectException if it is known that no task listens on that port
   * @throws IOException if another I/O error occurs
   * @since 0.2.0
   */
  default InetSocketAddress reach(String host, int port) throws IOException {
    return new InetSocketAddress(resolve(host), port);
  }

  /**
   * Opens a TCP connection to a port of another service. The socket is closed automatically when
   * this task ends.
   *
   * @param host the name of a service, {@code localhost} or an IP address
   * @param port the port on which the other service listens
   * @return the connected socket
   * @throws IOException if the name is unknown or the connection fails
   * @since 0.2.0
   */
  default Socket connect(String host, int port) throws IOException {
    InetSocketAddress server = reach(host, port);
    return own(new Socket(server.getAddress(), server.getPort()));
  }

  /**
   * Returns the standard input of this task. If the service's spec keeps standard input open, the
   * stream provides the input of attached clients. Otherwise it is empty.
   *
   * @return the standard input
   */
  InputStream in();

  /** {@return the standard output of this task, whose lines appear in the task's log} */
  PrintStream out();

  /** {@return the standard error of this task, whose lines appear in the task's log} */
  PrintStream err();

  /**
   * Returns the current content of a secret that the service refers to.
   *
   * @param target the target of the secret in the service's spec, such as {@code password} or
   *     {@code /run/secrets/password}
   * @return the content of the secret
   * @throws io.swarm4j.model.NotFoundException if the task has no secret with that target
   */
  byte[] secret(String target);

  /**
   * Returns the current content of a config that the service refers to.
   *
   * @param target the target of the config in the service's spec, such as {@code nginx.conf} or
   *     {@code /nginx.conf}
   * @return the content of the config
   * @throws io.swarm4j.model.NotFoundException if the task has no config with that target
   */
  byte[] config(String target);

  /**
   * Returns whether this task has been asked to stop. If the task has been killed, a call from one
   * of its threads throws an {@link Error} instead, as {@link #awaitStop} does.
   *
   * @return true if the code should finish its work and return
   */
  boolean stopping();

  /**
   * Blocks until this task is asked to stop.
   *
   * <p>A kill, or a halt of the task's node, is not an orderly stop. In those cases this method
   * throws an {@link Error}, which the code should not catch, so that the statements after the call
   * do not run.
   *
   * @throws InterruptedException if the thread is interrupted for a reason other than a stop
   */
  void awaitStop() throws InterruptedException;

  /**
   * Registers a hook that runs when this task is asked to stop, before the task's main thread is
   * interrupted. If the task is already stopping, the hook runs immediately on the calling thread.
   *
   * <p>The hook normally does not run if the task is killed, or if its code ends without a stop
   * request. In those cases, it runs only if some of the task's threads are still alive after they
   * have been interrupted.
   *
   * @param hook the code to run
   */
  void onStop(Runnable hook);

  /**
   * Registers a hook that runs on a new thread whenever this task receives a signal.
   *
   * <p>Without a hook, INT, QUIT and TERM stop the task, signals that would suspend a process are
   * rejected, and all other signals are ignored. A hook is never called for KILL or STOP.
   *
   * @param signal the name of the signal, such as {@code HUP} or {@code SIGHUP}
   * @param hook the code to run
   */
  void onSignal(String signal, Runnable hook);

  /**
   * Registers a hook that runs on a new thread whenever secrets or configs of this running task
   * have been replaced by new versions.
   *
   * @param hook the code to run
   */
  void onFileChange(Runnable hook);

  /**
   * Registers a resource to be closed when this task ends for any reason. Resources are closed in
   * the reverse order of their registration. An executor is stopped with {@link
   * ExecutorService#shutdownNow}.
   *
   * @param <T> the type of the resource
   * @param resource the resource, which is closed immediately if the task has already begun to
   *     release its resources
   * @return the given resource
   */
  <T extends AutoCloseable> T own(T resource);

  /**
   * Registers executors to be shut down with {@link ExecutorService#shutdownNow} when this task
   * ends. The task has not ended until they have terminated.
   *
   * @param <T> the type of the first executor
   * @param executor the first executor
   * @param more any further executors
   * @return the first executor
   * @since 0.3.0
   */
  default <T extends ExecutorService> T own(T executor, ExecutorService... more) {
    own(new OwnedExecutor(executor));
    for (ExecutorService other : more) {
      own(new OwnedExecutor(other));
    }
    return executor;
  }

  /**
   * Starts a thread that belongs to this task. The thread is interrupted when the task's code ends,
   * and the task has not ended until the thread has.
   *
   * @param work the code that the thread runs
   * @return the started thread
   */
  Thread spawn(Runnable work);

  /**
   * Registers a health callback for this task, which takes precedence over a callback of the same
   * name in the image. Declare the name with {@link JvmImages.ImageBuilder#ownChecks} unless the
   * image already has such a callback.
   *
   * @param name the name that the service's callback probe refers to
   * @param check returns true if the task is healthy
   */
  void health(String name, BooleanSupplier check);

  /**
   * Marks this task as healthy, so that probes of the callback {@link #SELF} succeed. This is the
   * initial state.
   */
  void healthy();

  /**
   * Marks this task as unhealthy, so that probes of the callback {@link #SELF} fail.
   *
   * @param why the reason, which becomes the output of the probe and must not be empty
   */
  void unhealthy(String why);

  /**
   * Ends this task with an exit code, as {@code System.exit} would end a process. Any thread of the
   * task may call this method. It never returns, but throws an {@link Error} that the code should
   * not catch.
   *
   * @param code the exit code, where 0 means success
   */
  void exit(int code);

  /**
   * Sets the result of a job's task, which {@code Jobs.call} returns to the caller. The result is
   * used only if the task then exits with code 0. A result also marks the work as done, so the task
   * is not repeated even if it had been asked to stop.
   *
   * @param result the result, which may have up to 16 KiB in UTF-8
   * @throws io.swarm4j.model.InvalidSpecException if the result is too large
   * @throws UnsupportedOperationException if this method is called by an {@code exec} command
   *     instead of the task's own code
   * @since 0.3.0
   */
  default void result(String result) {
    throw new UnsupportedOperationException(
        "only a task's own code can set a result; a command that runs in the task cannot");
  }

  /**
   * Handles the connections that {@link JvmTask#serve} accepts. A handler is called concurrently,
   * on one thread for each connection.
   */
  @FunctionalInterface
  interface ConnectionHandler {

    /**
     * Serves one connection, which is closed when this method returns.
     *
     * @param connection the accepted connection
     * @throws Exception if serving fails; the exception is reported on the task's standard error,
     *     and the task keeps running
     */
    void handle(Socket connection) throws Exception;
  }
}
