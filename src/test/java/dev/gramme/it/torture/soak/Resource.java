package dev.gramme.it.torture.soak;

/** A quantity that must level off. Steady growth from zero would raise it by half between the judged phases. */
enum Resource {
    DISK("Disk space", "MB", 1.2),
    MEMORY("Resident memory", "MB", 1.2),
    OPEN_FILES("Open files and sockets", "descriptors", 1.25),
    CPU("CPU time per request", "ms", 1.25);

    final String title;
    final String unit;
    /** The factor by which it may rise. */
    final double maxGrowth;

    Resource(String title, String unit, double maxGrowth) {
        this.title = title;
        this.unit = unit;
        this.maxGrowth = maxGrowth;
    }

    double of(Sample.Usage node) {
        return switch (this) {
            case DISK -> node.diskMegabytes();
            case MEMORY -> node.memoryMegabytes();
            case OPEN_FILES -> node.openFiles();
            case CPU -> node.cpuMillis();
        };
    }
}
