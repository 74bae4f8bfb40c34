package durable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Three brokers, also controllers; the consumer reads from a follower (client.rack). Clients never
 * use TLS, like those of Sorcha Peer on loopback.
 */
final class Kafka implements Target {

  private static final int CLIENT = 24301;
  private static final int CONTROLLER = 24311;
  private static final int BROKER = 24321;
  private static final String TOPIC = "durable";
  private static final List<String> MANY_TOPICS =
      IntStream.range(0, Load.MANY_TOPICS).mapToObj(i -> "spread-" + i).toList();

  /** The top of the range that Confluent recommends for throughput. */
  private static final int BATCH_BYTES = 200_000;

  private static final String PLAINTEXT_SETTINGS =
      "listener.security.protocol.map=CLIENT:PLAINTEXT,CONTROLLER:PLAINTEXT,BROKER:PLAINTEXT\n";

  private final Path dir;
  private final Path libraries;
  private final boolean usesTls;
  private final List<Server> servers = new ArrayList<>();
  private KafkaProducer<byte[], byte[]> immediate;
  private KafkaProducer<byte[], byte[]> lingering;
  private Thread reader;
  private long sent;
  private volatile boolean hasManyTopics;
  private volatile boolean closing;
  private volatile Map<String, Double> fetchedFrom = Map.of();
  private String facts = "";

  /**
   * @param usesTls whether brokers and controllers use mutual TLS among themselves
   */
  Kafka(Path dir, Path libraries, boolean usesTls) {
    this.dir = dir;
    this.libraries = libraries;
    this.usesTls = usesTls;
  }

  @Override
  public void start(Sink sink) throws Exception {
    String cluster = Uuid.randomUuid().toString();
    String security = usesTls ? tlsSettings() : PLAINTEXT_SETTINGS;
    for (int i = 0; i < 3; i++) {
      Path own = dir.resolve("b" + i);
      Files.createDirectories(own);
      Files.writeString(
          own.resolve("server.properties"),
          """
          process.roles=broker,controller
          node.id=%1$d
          broker.rack=r%1$d
          replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector
          controller.quorum.voters=0@127.0.0.1:%4$d,1@127.0.0.1:%5$d,2@127.0.0.1:%6$d
          controller.listener.names=CONTROLLER
          listeners=CLIENT://127.0.0.1:%2$d,CONTROLLER://127.0.0.1:%7$d,BROKER://127.0.0.1:%8$d
          advertised.listeners=CLIENT://127.0.0.1:%2$d,BROKER://127.0.0.1:%8$d
          inter.broker.listener.name=BROKER
          log.dirs=%3$s
          offsets.topic.replication.factor=3
          transaction.state.log.replication.factor=3
          transaction.state.log.min.isr=2
          """
                  .formatted(
                      i,
                      CLIENT + i,
                      own.resolve("data"),
                      CONTROLLER,
                      CONTROLLER + 1,
                      CONTROLLER + 2,
                      CONTROLLER + i,
                      BROKER + i)
              + security);
      Files.writeString(
          own.resolve("log4j2.properties"),
          "rootLogger.level=warn\nrootLogger.appenderRef.c.ref=c\n"
              + "appender.c.type=Console\nappender.c.name=c\nappender.c.layout.type=PatternLayout\n"
              + "appender.c.layout.pattern=%d %p %c{1} %m%n\n");
      Server.run(
          own,
          java(
              own,
              "-XX:TieredStopAtLevel=1",
              "kafka.tools.StorageTool",
              "format",
              "-t",
              cluster,
              "-c",
              own + "/server.properties"));
    }
    for (int i = 0; i < 3; i++) {
      Path own = dir.resolve("b" + i);
      servers.add(
          Server.start(
              "b" + i, own, Map.of(), java(own, "kafka.Kafka", own + "/server.properties")));
    }
    int leader = makeTopic();
    int other = (leader + 1) % 3;
    immediate = producer(leader, 0);
    lingering = producer(leader, 10);
    reader = new Thread(() -> read(other, sink), "reader");
    reader.start();
    facts =
        "kafka "
            + version()
            + ", flush.messages=1"
            + (usesTls ? ", TLS between the servers" : "")
            + "; leader b"
            + leader
            + ", consumer prefers b"
            + other;
  }

  private String tlsSettings() throws IOException, InterruptedException {
    return """
    listener.security.protocol.map=CLIENT:PLAINTEXT,CONTROLLER:SSL,BROKER:SSL
    ssl.client.auth=required
    ssl.keystore.type=PKCS12
    ssl.keystore.location=%1$s
    ssl.keystore.password=%2$s
    ssl.truststore.type=PKCS12
    ssl.truststore.location=%1$s
    ssl.truststore.password=%2$s
    """
        .formatted(SelfSignedKey.create(dir), SelfSignedKey.PASSWORD);
  }

  private static KafkaProducer<byte[], byte[]> producer(int broker, int lingerMillis) {
    KafkaProducer<byte[], byte[]> producer =
        new KafkaProducer<>(
            Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + (CLIENT + broker),
                "acks",
                "all",
                "batch.size",
                BATCH_BYTES,
                "linger.ms",
                lingerMillis),
            new ByteArraySerializer(),
            new ByteArraySerializer());
    // Connects before the first load.
    producer.partitionsFor(TOPIC);
    return producer;
  }

  /** Uses the flags of Kafka's own start script. */
  private List<String> java(Path own, String... program) {
    List<String> command =
        new ArrayList<>(
            List.of(
                System.getProperty("java.home") + "/bin/java",
                "-Xms1g",
                "-Xmx1g",
                "-server",
                "-XX:+UseG1GC",
                "-XX:MaxGCPauseMillis=20",
                "-XX:InitiatingHeapOccupancyPercent=35",
                "-XX:+ExplicitGCInvokesConcurrent",
                "-Djava.awt.headless=true",
                "-Dlog4j2.configurationFile=" + own + "/log4j2.properties",
                "-cp",
                libraries + "/*"));
    command.addAll(List.of(program));
    return command;
  }

  private int makeTopic() throws Exception {
    try (Admin admin = admin()) {
      for (int tries = 0; admin.describeCluster().nodes().get().size() < 3; tries++) {
        if (tries > 60) {
          throw new IllegalStateException("no three brokers after 30 s");
        }
        Thread.sleep(500);
      }
      admin.createTopics(List.of(newTopic(TOPIC))).all().get();
      Thread.sleep(1000);
      TopicDescription topic =
          admin.describeTopics(List.of(TOPIC)).allTopicNames().get().get(TOPIC);
      return topic.partitions().get(0).leader().id();
    }
  }

  private static Admin admin() {
    return Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + CLIENT));
  }

  private static NewTopic newTopic(String name) {
    return new NewTopic(name, Optional.of(1), Optional.of((short) 3))
        .configs(Map.of("min.insync.replicas", "2", "flush.messages", "1"));
  }

  /** They are created late, so that idle partitions do not slow the other loads down. */
  @Override
  public void createManyTopics() throws Exception {
    if (hasManyTopics) {
      return;
    }
    try (Admin admin = admin()) {
      admin.createTopics(MANY_TOPICS.stream().map(Kafka::newTopic).toList()).all().get();
    }
    MANY_TOPICS.forEach(lingering::partitionsFor);
    hasManyTopics = true;
  }

  /** Reads like the console consumer: without a group, from an offset that the reader keeps. */
  private void read(int broker, Sink sink) {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            "127.0.0.1:" + (CLIENT + broker),
            "client.rack",
            "r" + broker,
            "enable.auto.commit",
            "false",
            "auto.offset.reset",
            "earliest");
    try (KafkaConsumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.assign(List.of(new TopicPartition(TOPIC, 0)));
      long order = -1;
      while (!closing) {
        if (hasManyTopics && consumer.assignment().size() == 1) {
          consumer.assign(MANY_TOPICS.stream().map(it -> new TopicPartition(it, 0)).toList());
        }
        for (var record : consumer.poll(Duration.ofMillis(200))) {
          // Different topics have no common order.
          order = record.topic().equals(TOPIC) ? record.offset() : order + 1;
          sink.got(ByteBuffer.wrap(record.value()), order);
        }
      }
      Map<String, Double> bytes = new HashMap<>();
      consumer
          .metrics()
          .forEach((name, metric) -> {
            if (name.name().equals("incoming-byte-total") && name.tags().containsKey("node-id")) {
              bytes.put(name.tags().get("node-id"), (Double) metric.metricValue());
            }
          });
      fetchedFrom = bytes;
    }
  }

  private String version() throws IOException {
    try (Stream<Path> jars = Files.list(libraries)) {
      return jars.map(jar -> jar.getFileName().toString())
          .filter(name -> name.startsWith("kafka-clients-"))
          .findFirst()
          .orElseThrow()
          .replaceAll("kafka-clients-|\\.jar", "");
    }
  }

  @Override
  public List<Server> servers() {
    return servers;
  }

  @Override
  public String facts() {
    return facts;
  }

  @Override
  public void publish(Load load, byte[] body, Ack ack) {
    // If too few messages are in flight to fill a batch, lingering would only delay them.
    boolean fillsBatches =
        load.pace() == Load.Pace.IN_FLIGHT && load.amount() * body.length > BATCH_BYTES;
    String topic = load.isSpread() ? MANY_TOPICS.get((int) (sent++ % Load.MANY_TOPICS)) : TOPIC;
    (fillsBatches ? lingering : immediate)
        .send(new ProducerRecord<>(topic, body), (_, failure) -> ack.done(failure));
  }

  @Override
  public void close() throws Exception {
    closing = true;
    if (reader != null) {
      reader.join(5000);
      System.err.println("kafka: bytes that the consumer got from each broker: " + fetchedFrom);
    }
    Stream.of(immediate, lingering)
        .filter(Objects::nonNull)
        .forEach(producer -> producer.close(Duration.ofSeconds(2)));
    for (Server server : servers) {
      server.kill();
    }
  }
}
