package dev.sorcha.peer.base.facts;

import java.nio.file.Path;

/**
 * The free space on a disk.
 *
 * @param folder a folder on that disk
 * @param freeBytes bytes that this program may still write
 * @param totalBytes size of the disk; 0 before the first check
 * @param neededBytes the node accepts nothing new below this value
 */
public record DiskSpace(Path folder, long freeBytes, long totalBytes, long neededBytes) {}
