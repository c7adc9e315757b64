package io.swarm4j.examples.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Gives each member a file system on a loop device, so that a power failure can be simulated. The
 * file behind a device has only the data that was synced or written back. A copy of that file is
 * therefore the disk as a power failure would leave it. This needs Linux, root and e2fsprogs.
 */
final class LoopDisks implements AutoCloseable {
  private final Path directory;
  private final Path images;
  private final Set<Integer> mounted = new TreeSet<>();

  LoopDisks(Path directory) throws IOException, InterruptedException {
    this.directory = directory;
    this.images = Files.createDirectory(directory.resolve("images"));
    Commands.run("mount", "-t", "tmpfs", "tmpfs", images.toString());
  }

  static boolean isPossible() {
    return Switchboard.isPossible() && Files.isWritable(Path.of("/dev/loop-control"));
  }

  /** Creates {@code folder} as a link to a new, empty folder on a member's disk. */
  void place(int member, Path folder) throws IOException, InterruptedException {
    if (!mounted.contains(member)) {
      Commands.run(
          "mkfs.ext4",
          "-q",
          "-b",
          "4096",
          "-N",
          "8192",
          "-E",
          "lazy_itable_init=0,lazy_journal_init=0",
          image(member),
          "512M");
      mount(member);
    }
    Files.createSymbolicLink(folder, Files.createTempDirectory(root(member), "data"));
    Commands.run("sync", "-f", root(member).toString());
  }

  /**
   * Cuts the power of all members at once, and mounts the disks as they would be found afterwards.
   *
   * @throws IllegalStateException if every disk has kept a control file that was never synced
   */
  void cutPower(List<ManagerProcess> members) throws IOException, InterruptedException {
    for (ManagerProcess member : members) {
      member.signal("STOP");
    }
    List<Integer> disks = List.copyOf(mounted);
    List<Path> controls = new ArrayList<>();
    for (int disk : disks) {
      controls.add(Files.writeString(Files.createTempFile(root(disk), "control", ""), "unsynced"));
      Commands.run("cp", "--sparse=always", image(disk), image(disk) + ".cut");
    }
    members.forEach(ManagerProcess::kill);
    for (int disk : disks) {
      unmount(disk);
      Commands.run("mv", image(disk) + ".cut", image(disk));
      mount(disk);
    }
    if (controls.stream().allMatch(control -> control.toFile().length() > 0)) {
      throw new IllegalStateException("the simulated power failure has not lost unsynced data");
    }
  }

  /** Fills a member's disk with a file beside its data. */
  void fill(int member) throws IOException, InterruptedException {
    Commands.run(
        "sh",
        "-c",
        "fallocate -l 512M \"$0\"; for i in 1 2 3; do cat /dev/zero >> \"$0\"; sync -f \"$0\"; done",
        ballast(member).toString());
  }

  void free(int member) throws IOException, InterruptedException {
    Files.delete(ballast(member));
    Commands.run("sync", "-f", root(member).toString());
  }

  /** Blocks all writes to a member's disk, or lets them continue. */
  void freeze(int member, boolean frozen) throws IOException, InterruptedException {
    Commands.run("fsfreeze", frozen ? "-f" : "-u", root(member).toString());
  }

  private Path ballast(int member) {
    return root(member).resolve("ballast");
  }

  private String image(int member) {
    return images.resolve("disk-" + member).toString();
  }

  private Path root(int member) {
    return directory.resolve("disk-" + member);
  }

  private void mount(int member) throws IOException, InterruptedException {
    Commands.run(
        "mount",
        "-o",
        "loop,commit=600",
        image(member),
        Files.createDirectories(root(member)).toString());
    mounted.add(member);
  }

  private void unmount(int member) throws IOException, InterruptedException {
    Commands.run("umount", root(member).toString());
    mounted.remove(member);
  }

  /** Unmounts the disks, and leaves their files in ordinary folders for a later examination. */
  @Override
  public void close() throws IOException, InterruptedException {
    for (int disk : List.copyOf(mounted)) {
      String root = root(disk).toString();
      Commands.run("cp", "-a", root, root + ".files");
      unmount(disk);
      Commands.run("mv", "-T", root + ".files", root);
    }
    Commands.run("umount", "--lazy", images.toString());
  }
}
