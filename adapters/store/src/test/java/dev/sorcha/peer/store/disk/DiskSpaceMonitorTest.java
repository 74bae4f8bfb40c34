package dev.sorcha.peer.store.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiskSpaceMonitorTest {

  private static final long MIB = 1L << 20;
  private static final long RESERVE = 1_000_000;

  @TempDir Path folder;
  private final Disk disk = new Disk();
  private DiskSpaceMonitor diskSpace;

  private static final class Disk {
    long usable = 10_000 * MIB;
    long total = 10_000 * MIB;
  }

  @BeforeEach
  void diskSpace() {
    diskSpace =
        new DiskSpaceMonitor(
            folder.resolve("tx_queue.db"), RESERVE, () -> disk.usable, () -> disk.total);
  }

  private Path reserve() {
    return folder.resolve("tx_queue.db.reserve");
  }

  @Test
  void writesAReserveWhileThereIsSpace() throws Exception {
    diskSpace.check();
    assertThat(Files.size(reserve())).isGreaterThanOrEqualTo(RESERVE);
    assertThat(diskSpace.isLow()).isFalse();
  }

  @Test
  void writesNoReserveOnAFullDisk() {
    disk.usable = 500 * MIB;
    diskSpace.check();
    assertThat(reserve()).doesNotExist();
  }

  @Test
  void isLowBelow64MiB() {
    diskSpace.check();
    disk.usable = 64 * MIB;
    diskSpace.check();
    assertThat(diskSpace.isLow()).isFalse();
    disk.usable = 64 * MIB - 1;
    diskSpace.check();
    assertThat(diskSpace.isLow()).isTrue();
  }

  @Test
  void isLowBelowAnEighthOfASmallDisk() {
    disk.total = 64 * MIB;
    disk.usable = 40 * MIB;
    diskSpace.check();
    disk.usable = 9 * MIB;
    diskSpace.check();
    assertThat(diskSpace.isLow()).isFalse();
    disk.usable = 7 * MIB;
    diskSpace.check();
    assertThat(diskSpace.isLow()).isTrue();
  }

  @Test
  void isTightBelowTheSpaceForTheWal() {
    diskSpace.check();
    disk.usable = 8 * MIB - 1;
    diskSpace.check();
    assertThat(diskSpace.isTight()).isTrue();

    disk.usable = 8 * MIB;
    diskSpace.check();
    assertThat(diskSpace.isTight()).isFalse();
  }

  @Test
  void deletesTheReserveAndWritesItAgain() {
    diskSpace.check();
    disk.usable = 0;
    assertThat(diskSpace.isFull()).isTrue();
    diskSpace.release();
    assertThat(reserve()).doesNotExist();

    disk.usable = 513 * MIB;
    diskSpace.check();
    assertThat(reserve()).exists();
    assertThat(diskSpace.isLow()).isFalse();
  }

  @Test
  void keepsSpaceForAMissingReserve() {
    disk.usable = 64 * MIB + RESERVE - 1;
    diskSpace.check();
    assertThat(diskSpace.isLow()).isTrue();
    disk.usable = 64 * MIB + RESERVE;
    diskSpace.check();
    assertThat(diskSpace.isLow()).isFalse();
  }

  @Test
  void startWithoutSpaceDeletesTheReserve() throws Exception {
    diskSpace.check();
    diskSpace.onStart();
    assertThat(reserve()).exists();
    disk.usable = 3 * MIB;
    diskSpace.onStart();
    assertThat(reserve()).doesNotExist();
  }

  @Test
  void fileAtItsLimitDoesNotMeanAFullDisk() {
    diskSpace.check();
    assertThat(diskSpace.isFull()).isFalse();
  }
}
