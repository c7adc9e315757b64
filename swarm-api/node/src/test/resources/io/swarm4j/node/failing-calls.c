/*
 * Makes one write, sync or rename fail. FailingWritesTest loads this library with LD_PRELOAD.
 *
 * The library acts on the files below a folder named "disk", while the file "fault" exists beside that folder. It appends the
 * name of each call to the file "calls" there, as in "write m0/raft/#/current/log_#". The first line of "fault" names the call
 * that fails, and the second line says which of its occurrences fails. The file "hits" has one byte for each occurrence.
 * A prefix may follow the number, as in "1 sync m0/". All later calls with that prefix then fail too.
 */
#define _GNU_SOURCE
#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

static int open_beside(const char *path, const char *disk, const char *name, int flags) {
  char file[PATH_MAX];
  snprintf(file, sizeof file, "%.*s/%s", (int) (disk - path), path, name);
  return open(file, flags | O_CLOEXEC, 0600);
}

/* Appends a text, and returns the new size of the file. */
static long append(const char *path, const char *disk, const char *name, const char *text) {
  int fd = open_beside(path, disk, name, O_WRONLY | O_CREAT | O_APPEND);
  syscall(SYS_write, fd, text, strlen(text));
  long size = lseek(fd, 0, SEEK_CUR);
  close(fd);
  return size;
}

/* Copies a path with '#' in place of each UUID and number, because those differ between runs. */
static void generalize(const char *path, char *out) {
  while (*path) {
    size_t hex = strspn(path, "0123456789abcdef-");
    if (hex >= 36 || (isdigit(*path) && !isalpha(path[-1]))) {
      path += hex >= 36 ? hex : strspn(path, "0123456789");
      *out++ = '#';
    } else {
      *out++ = *path++;
    }
  }
  strcpy(out, "\n");
}

static int fails(const char *kind, const char *path, int error) {
  const char *disk = strstr(path, "/disk/");
  int fd = disk ? open_beside(path, disk, "fault", O_RDONLY) : -1;
  if (fd < 0) return 0;
  char fault[PATH_MAX] = "", call[PATH_MAX + 16];
  ssize_t length = read(fd, fault, sizeof fault - 1);
  close(fd);
  generalize(disk + strlen("/disk/"), call + sprintf(call, "%s ", kind));
  append(path, disk, "calls", call);
  int chosen = length > 0 && !strncmp(fault, call, strlen(call)) && append(path, disk, "hits", "x") == atol(fault + strlen(call));
  int occurrence;
  char prefix[64];
  if (sscanf(fault, "%*[^\n] %d %63[^\n]", &occurrence, prefix) == 2 && !strncmp(call, prefix, strlen(prefix))) {
    int hits = open_beside(path, disk, "hits", O_RDONLY);
    chosen |= lseek(hits, 0, SEEK_END) >= occurrence;
    close(hits);
  }
  errno = error;
  return chosen;
}

static int fails_on(const char *kind, int fd, int error) {
  char link[32], path[PATH_MAX] = "";
  sprintf(link, "/proc/self/fd/%d", fd);
  return readlink(link, path, sizeof path - 1) > 0 && fails(kind, path, error);
}

ssize_t write(int fd, const void *bytes, size_t count) {
  return fails_on("write", fd, ENOSPC) ? -1 : syscall(SYS_write, fd, bytes, count);
}

ssize_t pwrite64(int fd, const void *bytes, size_t count, off64_t offset) {
  return fails_on("write", fd, ENOSPC) ? -1 : syscall(SYS_pwrite64, fd, bytes, count, offset);
}

ssize_t writev(int fd, const struct iovec *parts, int count) {
  return fails_on("write", fd, ENOSPC) ? -1 : syscall(SYS_writev, fd, parts, count);
}

int fsync(int fd) { return fails_on("sync", fd, EIO) ? -1 : syscall(SYS_fsync, fd); }

int fdatasync(int fd) { return fails_on("sync", fd, EIO) ? -1 : syscall(SYS_fdatasync, fd); }

int rename(const char *from, const char *to) {
  return fails("rename", from, ENOSPC) ? -1 : renameat(AT_FDCWD, from, AT_FDCWD, to);
}
