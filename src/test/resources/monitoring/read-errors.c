// Loaded with LD_PRELOAD, this makes reads fail with EIO while the file $READ_ERRORS_SWITCH exists. If that file is
// empty, every pread fails. Otherwise it holds an inode and an offset, and only reads that include this byte fail.
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

// A negative offset stands for the file's current position.
static int fails(int fd, size_t size, off_t offset) {
    int control = open(getenv("READ_ERRORS_SWITCH"), O_RDONLY);
    if (control < 0) return 0;
    char text[64] = {0}, *rest;
    long length = syscall(SYS_read, control, text, sizeof text - 1);
    close(control);
    if (length == 0) return offset >= 0;

    struct stat file;
    if (fstat(fd, &file) != 0 || !S_ISREG(file.st_mode) || file.st_ino != strtoull(text, &rest, 10)) return 0;
    off_t first = offset < 0 ? lseek(fd, 0, SEEK_CUR) : offset, bad = strtoll(rest, NULL, 10);
    return first <= bad && bad < first + (off_t) size;
}

static ssize_t refuse(void) {
    errno = EIO;
    return -1;
}

ssize_t read(int fd, void *into, size_t size) {
    return fails(fd, size, -1) ? refuse() : syscall(SYS_read, fd, into, size);
}

ssize_t pread64(int fd, void *into, size_t size, off_t offset) {
    return fails(fd, size, offset) ? refuse() : syscall(SYS_pread64, fd, into, size, offset);
}

ssize_t pread(int fd, void *into, size_t size, off_t offset) {
    return pread64(fd, into, size, offset);
}
