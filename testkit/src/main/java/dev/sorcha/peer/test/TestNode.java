package dev.sorcha.peer.test;

import dev.sorcha.peer.client.Accept;
import dev.sorcha.peer.client.Message;
import dev.sorcha.peer.client.OutgoingMessage;
import dev.sorcha.peer.client.Peer;
import dev.sorcha.peer.client.PeerException;
import dev.sorcha.peer.client.PublishReceipt;
import dev.sorcha.peer.core.boundary.NodeStatus;
import dev.sorcha.peer.core.boundary.Report;
import dev.sorcha.peer.core.model.Transaction;
import dev.sorcha.peer.core.model.TxId;
import dev.sorcha.peer.node.PeerNode;
import dev.sorcha.peer.node.local.LocalPeers;
import dev.sorcha.peer.store.StoreException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A node of a {@link TestNetwork}. It stays the same object over restarts. */
public final class TestNode {

  static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final TestNetwork network;
  private final int number;
  private final Path dataFolder;
  private final LocalPeers peers = new LocalPeers(this::peer);
  private volatile PeerNode running;

  TestNode(TestNetwork network, int number, Path dataFolder, PeerNode running) {
    this.network = network;
    this.number = number;
    this.dataFolder = dataFolder;
    this.running = running;
  }

  void restarted(PeerNode again) {
    running = again;
  }

  /**
   * Returns a connection for the application under test. It needs no {@link TestNetwork#withApi},
   * continues after a restart of this node, and is closed with the network.
   */
  public Peer connect() {
    return peers.connect();
  }

  void closeConnections() {
    peers.close();
  }

  /** Returns the running node itself. A restart replaces it. */
  PeerNode peer() {
    return running;
  }

  /** Returns the number in the network, from 0. */
  public int number() {
    return number;
  }

  /** Returns the name in messages, such as {@code birch}. */
  public String name() {
    return running.name();
  }

  /** Returns the ID, 64 hex digits. */
  public String id() {
    return running.id().hex();
  }

  /** Returns the address for peers, which another node takes as its bootstrap node. */
  public String address() {
    return running.peerAddress().toString();
  }

  /** Returns the data folder. With {@link TestNetwork#withApi} clients find the node there. */
  public Path dataFolder() {
    return dataFolder;
  }

  /** Returns the address of the HTTP API; empty without {@link TestNetwork#withApi}. */
  public Optional<URI> api() {
    return running.api();
  }

  /**
   * Submits a transaction, and returns its hash when the node has it on disk.
   *
   * @throws AssertionError if the node refuses it
   */
  public String submit(byte[] transaction) {
    return submitAll(List.of(transaction)).getFirst();
  }

  /** Submits transactions together, and returns their hashes when the node has all on disk. */
  List<String> submitAll(List<byte[]> transactions) {
    List<CompletableFuture<Report>> answers =
        transactions.stream()
            .map(transaction -> running.submit(Transaction.of(transaction.clone())))
            .toList();
    return answers.stream().map(answer -> accepted(answer(answer))).toList();
  }

  private String accepted(Report answer) {
    if (answer instanceof Report.Accepted accepted) {
      network.submitted(accepted.id(), this);
      return accepted.id().hex();
    }
    throw new AssertionError(name() + " refused the transaction: " + answer);
  }

  /** Publishes a text in UTF-8; see {@link #publish(String, OutgoingMessage)}. */
  public PublishReceipt publish(String topic, String text) {
    return publish(topic, OutgoingMessage.of(text));
  }

  /**
   * Publishes a message, and returns when the node has it on disk.
   *
   * @throws AssertionError if the node refuses it
   */
  public PublishReceipt publish(String topic, OutgoingMessage message) {
    try (Peer peer = connect()) {
      PublishReceipt receipt = answer(peer.topic(topic).publish(message).toCompletableFuture());
      network.submitted(TxId.parse(receipt.envelope()), this);
      return receipt;
    }
  }

  /**
   * Returns the oldest messages that this node has in some topics, in the order of delivery. It
   * waits until there are enough, for a minute at most.
   *
   * @param topics as for {@link Peer#topic}
   */
  public List<Message> awaitMessages(String topics, int count) {
    if (count < 1) {
      throw new IllegalArgumentException("count: " + count + " (expected: 1 or more)");
    }
    MessageCollector collector = new MessageCollector(count);
    try (Peer peer = connect()) {
      peer.topic(topics)
          .accepting(Accept.EXPIRED, Accept.RETIRED)
          .messagesAfter(0)
          .subscribe(collector);
      network.await(
          collector.result()::isDone,
          () ->
              "%s has %d of %d messages in %s. %s"
                  .formatted(name(), collector.size(), count, topics, network.report()));
      return answer(collector.result());
    }
  }

  /** Returns the state of the node at this moment. */
  NodeStatus status() {
    return answer(running.status());
  }

  private <T> T answer(CompletableFuture<T> asked) {
    try {
      return asked.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted while " + name() + " was asked", stopped);
    } catch (ExecutionException | TimeoutException silent) {
      if (silent.getCause() instanceof PeerException refusal) {
        throw new AssertionError(name() + " refused the request: " + refusal.getMessage(), refusal);
      }
      throw new AssertionError(name() + " does not answer", silent);
    }
  }

  /** Returns the bytes of a transaction; empty if this node does not have it. */
  public Optional<byte[]> find(String hash) {
    return find(TxId.parse(hash)).map(Transaction::bytes);
  }

  Optional<Transaction> find(TxId id) {
    try {
      return running.find(id);
    } catch (StoreException unreadable) {
      throw new AssertionError(name() + " cannot read " + id, unreadable);
    }
  }

  @Override
  public String toString() {
    return name();
  }
}
