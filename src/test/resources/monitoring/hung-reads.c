// Loaded with LD_PRELOAD, this makes positioned reads hang while the file $HUNG_READS_SWITCH exists.
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

ssize_t pread64(int file, void *to, size_t size, off_t offset) {
  while (access(getenv("HUNG_READS_SWITCH"), F_OK) == 0) {
    usleep(100000);
  }
  return syscall(SYS_pread64, file, to, size, offset);
}

ssize_t pread(int file, void *to, size_t size, off_t offset) { return pread64(file, to, size, offset); }
