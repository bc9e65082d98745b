// Loaded with LD_PRELOAD, this makes reads fail with EIO while the file $READ_ERRORS_SWITCH exists. If that file is
// empty, all reads of data files fail. Otherwise it holds an inode and an offset, and only reads of that byte fail.
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

// A JVM crashes if it can't read its own classes.
static int is_data_file(int fd) {
    char link[32], path[512] = {0};
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    return readlink(link, path, sizeof path - 1) > 0 && (strstr(path, ".mv") || strstr(path, "/identity"));
}

// A negative offset stands for the file's current position.
static int fails(int fd, size_t size, off_t offset) {
    int control = open(getenv("READ_ERRORS_SWITCH"), O_RDONLY);
    if (control < 0) return 0;
    char text[64] = {0}, *rest;
    long length = syscall(SYS_read, control, text, sizeof text - 1);
    close(control);
    if (length == 0) return is_data_file(fd);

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
