package io.swarm4j.raft.internal;

import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.io.grpc.EquivalentAddressGroup;
import org.apache.ratis.thirdparty.io.grpc.NameResolver;
import org.apache.ratis.thirdparty.io.grpc.NameResolverProvider;
import org.apache.ratis.thirdparty.io.grpc.NameResolverRegistry;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusOr;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC name resolver that maps the ids of Raft members to their current addresses. Ratis connects
 * to targets of the form {@code swarm4j:///group/member?from=caller}.
 *
 * <p>gRPC registers resolvers per JVM, so a single instance serves all Raft groups. Each member
 * that runs in this JVM registers its own {@link AddressBook} of peers. A lookup first searches the
 * book of the caller that the target names. It then searches the books of the group's other
 * members, because a target from a stored Raft configuration may name a different caller, or none.
 */
final class MemberResolver extends NameResolverProvider {
  private static final String SCHEME = "swarm4j";
  private static final String FROM = "from=";
  private static final MemberResolver INSTANCE = new MemberResolver();

  static {
    NameResolverRegistry.getDefaultRegistry().register(INSTANCE);
  }

  private final Map<String, List<Book>> books = new ConcurrentHashMap<>();

  private record Book(String owner, AddressBook addresses) {}

  private MemberResolver() {}

  /** Returns the gRPC target that serves as a member's address in the Raft configuration. */
  static String target(String group, String member, String caller) {
    return SCHEME + ":///" + group + "/" + member + "?" + FROM + caller;
  }

  /**
   * Makes this resolver use {@code addresses} to look up the members of a Raft group.
   *
   * @param owner the id of the member that maintains these addresses
   * @return an action that undoes the registration
   */
  static Runnable use(String group, String owner, AddressBook addresses) {
    Book book = new Book(owner, addresses);
    INSTANCE.books.computeIfAbsent(group, _ -> new CopyOnWriteArrayList<>()).add(book);
    return () ->
        INSTANCE.books.computeIfPresent(
            group,
            (_, present) -> {
              present.remove(book);
              return present.isEmpty() ? null : present;
            });
  }

  @Override
  public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
    String[] path = target.getPath().split("/");
    return SCHEME.equals(target.getScheme()) && path.length == 3
        ? new Resolver(path[1], path[2], target.getQuery())
        : null;
  }

  @Override
  protected boolean isAvailable() {
    return true;
  }

  @Override
  protected int priority() {
    return 5;
  }

  @Override
  public String getDefaultScheme() {
    return SCHEME;
  }

  private final class Resolver extends NameResolver {
    private final String group;
    private final String member;
    private final @Nullable String query;
    private @Nullable Listener2 listener;
    private List<Runnable> unsubscribe = List.of();

    Resolver(String group, String member, @Nullable String query) {
      this.group = group;
      this.member = member;
      this.query = query;
    }

    private Stream<AddressBook> books() {
      return books.getOrDefault(group, List.of()).stream()
          .sorted(Comparator.comparing(book -> !(FROM + book.owner()).equals(query)))
          .map(Book::addresses);
    }

    /**
     * Returns the member id. The caller's trust manager compares it with the peer's certificate,
     * and the peer compares it with its own id.
     */
    @Override
    public String getServiceAuthority() {
      return member;
    }

    @Override
    public void start(Listener2 newListener) {
      listener = newListener;
      unsubscribe = books().map(book -> book.onChange(this::refresh)).toList();
      refresh();
    }

    @Override
    public void refresh() {
      Listener2 told = listener;
      if (told == null) {
        return;
      }
      Optional<InetSocketAddress> address =
          books().flatMap(book -> book.find(member).stream()).findFirst();
      if (address.isEmpty()) {
        told.onError(
            Status.UNAVAILABLE.withDescription("no address is known for manager " + member));
        return;
      }
      InetSocketAddress found = address.get();
      InetSocketAddress resolved =
          found.isUnresolved()
              ? new InetSocketAddress(found.getHostString(), found.getPort())
              : found;
      told.onResult(
          ResolutionResult.newBuilder()
              .setAddressesOrError(
                  StatusOr.fromValue(List.of(new EquivalentAddressGroup(resolved))))
              .build());
    }

    @Override
    public void shutdown() {
      unsubscribe.forEach(Runnable::run);
      listener = null;
    }
  }
}
