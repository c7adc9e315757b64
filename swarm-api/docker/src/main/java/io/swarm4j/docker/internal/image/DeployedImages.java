package io.swarm4j.docker.internal.image;

import com.github.dockerjava.api.command.InspectImageResponse;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.compose.Project;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Reason;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.time.Loop;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * Pulls or builds the image of a service before a compose file is deployed under {@code docker()}.
 * An image that is merely missing is left to the node. The methods block.
 */
public record DeployedImages(EngineConnection engine, EngineImages images, Loop loop) {

  /**
   * Obtains an image as its pull policy and its build section ask.
   *
   * @param secrets returns the content of a secret of the build
   * @return a warning, or an empty string
   * @throws UnavailableException if the build fails
   */
  public String obtain(ServiceSpec service, Project.Image source, Function<String, Payload> secrets)
      throws InterruptedException {
    String name = service.task().container().image();
    String platform = Objects.requireNonNullElse(service.task().container().platform(), "");
    Optional<InspectImageResponse> present =
        images.find(name).filter(image -> EngineImages.runsOn(image, platform));
    Project.Build build = source.build();
    String warning = "";
    if (present.isEmpty()
        ? source.mayPull()
        : source.mayPull() && isDue(name, present.get(), source.pullPolicy())) {
      try (ProgressLog progress = new ProgressLog("pulling " + name, loop)) {
        images.pull(
            service,
            reason -> progress.note(reason instanceof Reason.Image image ? image.detail() : ""));
        return "";
      } catch (TaskFailure failed) {
        warning =
            present.isEmpty()
                ? ""
                : service.name()
                    + ": image "
                    + name
                    + " could not be pulled, so the local copy runs, which may be outdated: "
                    + EngineImages.detail(failed);
      }
    }
    if (build != null && (present.isEmpty() || source.pullPolicy().equals("build"))) {
      try (ProgressLog progress = new ProgressLog("building " + name, loop)) {
        ImageBuild.run(
            engine, images, new ImageBuild.Request(name, build, platform, secrets), progress::note);
      } catch (TaskFailure failed) {
        throw new UnavailableException(
            "nothing is deployed, because " + failed.getMessage(), failed);
      }
    }
    return warning;
  }

  private boolean isDue(String name, InspectImageResponse image, String policy) {
    return !name.contains("@")
        && !EngineImages.isId(name, image)
        && (policy.equals("always") || PullPeriods.isDue(policy, image.getRawValues(), loop.now()));
  }
}
