// Loaded with LD_PRELOAD, this makes each fsync take 200 ms longer while the file $SLOW_FSYNC_SWITCH exists.
// The file may name another number of milliseconds. Removing it ends all waits.
// A negative number makes fsync fail, as on a file system that has turned read-only.
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

static int delayed(long call, int file) {
  const char *path = getenv("SLOW_FSYNC_SWITCH");
  FILE *setting = fopen(path, "r");
  if (setting != NULL) {
    int millis;
    if (fscanf(setting, "%d", &millis) != 1) {
      millis = 200;
    }
    fclose(setting);
    if (millis < 0) {
      errno = EROFS;
      return -1;
    }
    for (; millis > 0 && access(path, F_OK) == 0; millis -= 50) {
      usleep(50000);
    }
  }
  return syscall(call, file);
}

int fsync(int file) { return delayed(SYS_fsync, file); }

int fdatasync(int file) { return delayed(SYS_fdatasync, file); }
