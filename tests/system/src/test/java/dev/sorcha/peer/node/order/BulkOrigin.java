package dev.sorcha.peer.node.order;

import com.google.protobuf.ByteString;
import dev.sorcha.peer.base.exchange.FileHead;
import dev.sorcha.peer.base.exchange.TransactionWriter;
import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.net.keys.KeyFiles;
import dev.sorcha.peer.topics.envelope.Envelope;
import dev.sorcha.peer.topics.envelope.EnvelopeHeader;
import dev.sorcha.peer.topics.envelope.EnvelopeSigner;
import dev.sorcha.peer.topics.envelope.KnownSignatures;
import dev.sorcha.peer.topics.envelope.MessageBatch;
import dev.sorcha.peer.topics.envelope.MessageContent;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Signs as a member would that publishes in each topic in turn, without the cost of a node. */
final class BulkOrigin {
  private static final int ENVELOPES_PER_FILE = 2_000;

  final int topics;
  long signed;
  private final EnvelopeSigner signer;
  private final long[] times;

  BulkOrigin(Site site, int topics) throws IOException {
    this.signer =
        new EnvelopeSigner(
            KeyFiles.readKeyPair(site.dataDir().resolve("node.key")), new KnownSignatures());
    this.topics = topics;
    this.times = new long[topics];
  }

  List<Transaction> sign(int count) {
    return IntStream.range(0, count).mapToObj(_ -> next()).toList();
  }

  Transaction next() {
    int topic = (int) (signed % topics);
    var header =
        new EnvelopeHeader(
            "till." + topic,
            topic + 1L,
            signed / topics + 1,
            0,
            0,
            System.currentTimeMillis(),
            times[topic]);
    times[topic] = header.time();
    var content =
        new MessageContent(ByteString.copyFromUtf8("%0100d".formatted(signed++)), Map.of());
    return Transaction.owning(
        Envelope.seal(
                Site.NETWORK, header, List.of(new MessageBatch("", "", List.of(content))), signer)
            .bytes());
  }

  /** Gives the hub new envelopes. It indexes one file while the next is signed. */
  void fill(Site hub, int envelopes) throws Exception {
    List<Transaction> previous = List.of();
    for (int left = envelopes; left > 0; left -= ENVELOPES_PER_FILE) {
      List<Transaction> file = sign(Math.min(left, ENVELOPES_PER_FILE));
      importInto(hub, file);
      if (!previous.isEmpty()) {
        awaitIndexed(hub, previous.getLast());
      }
      previous = file;
    }
    awaitIndexed(hub, previous.getLast());
  }

  static void importInto(Site hub, List<Transaction> transactions) throws Exception {
    var file = new ByteArrayOutputStream();
    var head =
        new FileHead(
            FileHead.Kind.TRANSACTIONS, 1, new PeerId("1".repeat(64)), Site.NETWORK, 0, 0, 0, 0);
    TransactionWriter writer = TransactionWriter.begin(file, head);
    for (Transaction transaction : transactions) {
      writer.add(writer.count() + 1, System.currentTimeMillis(), transaction);
    }
    writer.end(writer.count(), 0);
    hub.post("/transactions/import", file.toByteArray());
  }

  static void awaitIndexed(Site hub, Transaction envelope) throws Exception {
    EnvelopeHeader header = Envelope.parse(envelope.bytes()).header();
    String path = "/messages?last=1&topics=" + header.topic();
    hub.waitUntil(
        "has indexed a file",
        () -> hub.get(path).at("/messages/0/number").asLong(0) >= header.firstNumber());
  }
}
