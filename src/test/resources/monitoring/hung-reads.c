// Loaded with LD_PRELOAD, this makes reads of partition files hang while the file $HUNG_READS_SWITCH exists.
// Other files stay readable, because a JVM has to load its classes.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static int is_partition(int file) {
  char link[32], path[4096] = "";
  snprintf(link, sizeof link, "/proc/self/fd/%d", file);
  return readlink(link, path, sizeof path - 1) > 0 && strstr(path, "/partitions/") != NULL;
}

ssize_t pread64(int file, void *to, size_t size, off_t offset) {
  while (access(getenv("HUNG_READS_SWITCH"), F_OK) == 0 && is_partition(file)) {
    usleep(100000);
  }
  return syscall(SYS_pread64, file, to, size, offset);
}

ssize_t pread(int file, void *to, size_t size, off_t offset) { return pread64(file, to, size, offset); }
