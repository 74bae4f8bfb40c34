package dev.sorcha.peer.base.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import dev.sorcha.peer.base.exchange.TransactionReader.Part;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StatementRecordsTest {
  private static final FileHead HEAD =
      new FileHead(
          FileHead.Kind.TRANSACTIONS,
          0x1234_5678_9abcL,
          new PeerId("ab".repeat(32)),
          "acme",
          0,
          0,
          0,
          0);

  /** They fill more than one record. */
  private static final List<String> STATEMENTS =
      IntStream.range(0, 200).mapToObj(i -> i + "s".repeat(1_000)).toList();

  private static byte[] export(int transactionBytes) throws IOException {
    var out = new ByteArrayOutputStream();
    TransactionWriter file = TransactionWriter.begin(out, HEAD);
    file.add(1, 0, Transaction.owning(new byte[transactionBytes]));
    file.end(1, 0);
    file.addStatements(STATEMENTS);
    return out.toByteArray();
  }

  private static List<Part> parts(TransactionReader reader) throws IOException {
    List<Part> parts = new ArrayList<>();
    for (Optional<Part> part = reader.next(); part.isPresent(); part = reader.next()) {
      parts.add(part.get());
    }
    return parts;
  }

  @Test
  void statementsAreFoundInALongFileAndInACompressedOne(@TempDir Path folder) throws IOException {
    Path packed = folder.resolve("packed");
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(packed))) {
      out.write(export(10));
    }

    assertThat(StatementRecords.readFrom(packed)).isEqualTo(STATEMENTS);
    assertThat(StatementRecords.readFrom(Files.write(folder.resolve("long"), export(33 << 20))))
        .isEqualTo(STATEMENTS);
  }

  @Test
  void damagedRecordIsReportedAndTheRestIsRead() throws IOException {
    byte[] file = export(10);
    file[1_000] ^= 1;
    List<String> found = new ArrayList<>();
    TransactionReader reader =
        TransactionReader.open(new ByteArrayInputStream(file), found::addAll);

    assertThat(parts(reader)).hasExactlyElementsOfTypes(Part.Entry.class, Part.End.class);
    assertThat(reader.hasDamagedStatements()).isTrue();
    assertThat(found).isSubsetOf(STATEMENTS).contains(STATEMENTS.getLast());
  }

  @Test
  void statementsAfterADamagedEndAreNotTakenForTransactions() throws IOException {
    byte[] file = export(10);
    file[2 * FileHead.BYTES + RecordHead.BYTES + 10] ^= 1;

    assertThat(parts(TransactionReader.open(new ByteArrayInputStream(file))))
        .hasExactlyElementsOfTypes(Part.Entry.class, Part.Damage.class, Part.Cut.class);
  }
}
