package dev.sorcha.peer.sinks;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.sorcha.peer.ports.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.metadata.storage.Formatter;

/** A topic with one partition, of a broker on loopback that is its own controller. */
final class KafkaDestination implements Destination {

  private static final TopicPartition TOPIC = new TopicPartition("transactions", 0);
  private static final String READY = "The broker is ready.";

  private final String address;
  private final Program program;

  private KafkaDestination(String address, Program program) {
    this.address = address;
    this.program = program;
  }

  static KafkaDestination start(Path folder) throws Exception {
    String address = "127.0.0.1:" + Ports.unused();
    Program broker =
        Program.java(
            folder.resolveSibling("kafka-broker.log"),
            KafkaDestination.class.getName(),
            folder.toString(),
            address,
            "127.0.0.1:" + Ports.unused());
    broker.awaitOutput(READY, 1);
    return new KafkaDestination(address, broker);
  }

  /** Waits until the broker runs again after its first restart. */
  void awaitRestarted() throws IOException {
    program.awaitOutput(READY, 2);
  }

  /** Runs the broker: its folder, its address and that of the controller. */
  public static void main(String[] arguments) throws Exception {
    Path folder = Path.of(arguments[0]);
    Map<String, String> settings = new HashMap<>();
    settings.put("process.roles", "broker,controller");
    settings.put("node.id", "0");
    settings.put("controller.quorum.voters", "0@" + arguments[2]);
    settings.put("controller.listener.names", "CONTROLLER");
    settings.put("listeners", "PLAINTEXT://" + arguments[1] + ",CONTROLLER://" + arguments[2]);
    settings.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT");
    settings.put("log.dirs", folder.toString());
    // The default of 128 MiB is one array, for which this heap does not always have room.
    settings.put("log.cleaner.dedupe.buffer.size", String.valueOf(2 << 20));
    settings.put("offsets.topic.num.partitions", "1");
    settings.put("offsets.topic.replication.factor", "1");
    settings.put("transaction.state.log.num.partitions", "1");
    settings.put("transaction.state.log.replication.factor", "1");
    settings.put("transaction.state.log.min.isr", "1");
    if (Files.notExists(folder.resolve("meta.properties"))) {
      new Formatter()
          .setClusterId(Uuid.randomUuid().toString())
          .setNodeId(0)
          .setControllerListenerName("CONTROLLER")
          .setMetadataLogDirectory(folder.toString())
          .addDirectory(folder.toString())
          .run();
    }
    KafkaRaftServer broker = new KafkaRaftServer(new KafkaConfig(settings), Time.SYSTEM);
    broker.startup();
    System.out.println(READY);
    broker.awaitShutdown();
  }

  @Override
  public String section() {
    return "kafka";
  }

  @Override
  public Map<String, String> changes() {
    return Map.of("127.0.0.1:9092", address);
  }

  @Override
  public Optional<Program> server() {
    return Optional.of(program);
  }

  @Override
  public List<Entry> entries() {
    return records().stream()
        .map(it ->
            new Entry(
                Long.parseLong(it.headers().getOrDefault("sorcha-sequence", "")),
                it.key(),
                it.headers().getOrDefault("sorcha-gap", "")))
        .toList();
  }

  /** Returns what transactions have committed. */
  List<Stored> records() {
    List<Stored> records = new ArrayList<>();
    Map<String, Object> settings =
        Map.of("bootstrap.servers", address, "isolation.level", "read_committed");
    try (KafkaConsumer<String, byte[]> consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new ByteArrayDeserializer())) {
      consumer.assign(Set.of(TOPIC));
      consumer.seekToBeginning(Set.of(TOPIC));
      long end = consumer.endOffsets(Set.of(TOPIC)).getOrDefault(TOPIC, 0L);
      while (consumer.position(TOPIC) < end) {
        for (var found : consumer.poll(Duration.ofMillis(100))) {
          Map<String, String> headers = new HashMap<>();
          for (Header header : found.headers()) {
            headers.put(header.key(), new String(header.value(), UTF_8));
          }
          records.add(new Stored(found.key(), headers, new String(found.value(), UTF_8)));
        }
      }
    }
    return records;
  }

  @Override
  public void close() {
    program.close();
  }
}
