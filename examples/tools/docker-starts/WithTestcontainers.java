import org.testcontainers.containers.GenericContainer;

/** Starts a container, and prints a line when its port answers. */
public final class WithTestcontainers {
  private WithTestcontainers() {}

  public static void main(String[] args) throws InterruptedException {
    try (GenericContainer<?> container = new GenericContainer<>(System.getenv("IMAGE"))) {
      container.withImagePullPolicy(image -> false).withExposedPorts(80).start();
      Answers.await(container.getMappedPort(80));
      System.out.println("answered");
    }
  }
}
