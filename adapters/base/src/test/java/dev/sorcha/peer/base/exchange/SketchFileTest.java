package dev.sorcha.peer.base.exchange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import dev.sorcha.peer.core.boundary.Symbol;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.reconcile.sketch.SymbolRow;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class SketchFileTest {

  private static LongStream ids(int count) {
    return new SplittableRandom(1).longs(count);
  }

  private static byte[] file(int symbols, int ids) throws IOException {
    SymbolRow row = new SymbolRow(symbols);
    ids(ids).forEach(row::add);
    PeerId node = new PeerId("a".repeat(64));
    SketchFile sketch =
        new SketchFile(new FileHead(FileHead.Kind.SKETCH, 1, node, "", 1, 2, ids, symbols), row);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    sketch.write(out);
    assertThat((long) out.size()).isEqualTo(sketch.sizeBytes());
    return out.toByteArray();
  }

  private static SymbolRow read(byte[] file) throws IOException {
    return SketchFile.read(new ByteArrayInputStream(file), _ -> {}).symbols();
  }

  @Test
  void oneChecksumCoversAllSlices() throws IOException {
    byte[] file = file(10_000, 100);
    int from = 2 * FileHead.BYTES;
    int end = file.length - Integer.BYTES;

    assertThat(ByteBuffer.wrap(file).getInt(end))
        .isEqualTo(FileHead.checksum(file, from, end - from));
    assertThatThrownBy(() -> read(Arrays.copyOf(file, end))).hasMessageContaining("ends early");
    file[from] ^= 1;
    assertThatThrownBy(() -> read(file)).hasMessageContaining("is damaged");
  }

  @Test
  @Tag("system")
  void largestSketchIsDecodedWithinItsCountedMemory() throws IOException {
    SymbolRow row = read(file(SketchFile.MAX, 700_000));
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();

    LongPredicate has = row.decode().orElseThrow();

    assertThat(threads.getCurrentThreadAllocatedBytes() - before)
        .isLessThan((long) SketchFile.MAX * (SymbolRow.DECODING_BYTES - Symbol.BYTES));
    assertThat(ids(701_000).filter(has).count()).isEqualTo(700_000);
  }
}
