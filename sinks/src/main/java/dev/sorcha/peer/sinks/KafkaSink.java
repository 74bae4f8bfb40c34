package dev.sorcha.peer.sinks;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Kafka topic with a record for each transaction or message. Each write is a transaction, which
 * also has the cursor: as the offset of a consumer group with the name of the transactional ID. A
 * new producer ends the transaction of the one before, and then reads the cursor.
 */
final class KafkaSink implements Sink {

  private static final Duration CURSOR = Duration.ofSeconds(60);
  private static final Duration CLOSE = Duration.ofSeconds(5);

  /** A node can be set to take 64 MiB, and the client's limits include the key and the headers. */
  private static final int MAX_REQUEST_BYTES = 65 << 20;

  private final Producer<String, byte[]> producer;
  private final String topic;
  private final TopicPartition cursorPartition;
  private final ConsumerGroupMetadata group;
  private final Optional<Written> written;

  /**
   * @param subscriber the transactional ID, unless the properties have one
   * @param properties of Kafka's clients
   */
  KafkaSink(String topic, String subscriber, Map<String, String> properties) {
    Map<String, Object> all = withDefaults(subscriber, properties);
    this.topic = topic;
    this.cursorPartition = new TopicPartition(topic, 0);
    this.producer = new KafkaProducer<>(all, new StringSerializer(), new ByteArraySerializer());
    // Waits for the end of a transaction with a newer cursor.
    all.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
    all.put(ConsumerConfig.GROUP_ID_CONFIG, all.get(ProducerConfig.TRANSACTIONAL_ID_CONFIG));
    all.keySet().retainAll(ConsumerConfig.configNames());
    try {
      producer.initTransactions();
      try (Consumer<byte[], byte[]> consumer =
          new KafkaConsumer<>(all, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
        this.group = consumer.groupMetadata();
        this.written =
            Optional.ofNullable(
                    consumer.committed(Set.of(cursorPartition), CURSOR).get(cursorPartition))
                .map(found -> Written.parse(found.offset(), found.metadata()));
      }
    } catch (RuntimeException failure) {
      close();
      throw failure;
    }
  }

  private static Map<String, Object> withDefaults(
      String subscriber, Map<String, String> properties) {
    Map<String, Object> all = new HashMap<>();
    all.put(ProducerConfig.TRANSACTIONAL_ID_CONFIG, subscriber);
    all.put(ProducerConfig.MAX_REQUEST_SIZE_CONFIG, MAX_REQUEST_BYTES);
    all.put(ProducerConfig.BUFFER_MEMORY_CONFIG, MAX_REQUEST_BYTES);
    all.putAll(properties);
    return all;
  }

  /**
   * Checks the properties without a connection.
   *
   * @throws RuntimeException if the client cannot use them
   */
  static void check(String subscriber, Map<String, String> properties) {
    Map<String, Object> all = withDefaults(subscriber, properties);
    all.put(ProducerConfig.KEY_SERIALIZER_CLASS_CONFIG, StringSerializer.class);
    all.put(ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG, ByteArraySerializer.class);
    ProducerConfig config = new ProducerConfig(all);
    List<String> servers = config.getList(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG);
    if (servers.isEmpty()
        || !servers.stream().allMatch(it -> it.isEmpty() || it.matches(".*:\\d+"))) {
      throw new IllegalArgumentException("bootstrap.servers must be a list of host:port");
    }
    if (config.getPassword(SaslConfigs.SASL_JAAS_CONFIG) != null
        && config.getString(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG).startsWith("SASL")) {
      try {
        JaasContext.loadClientContext(config.values());
      } catch (IllegalArgumentException | KafkaException malformed) {
        // The parser's message quotes parts of passwords.
        throw new IllegalArgumentException(
            "sasl.jaas.config must be one permitted login module, a flag, options as"
                + " name=\"value\", and a semicolon");
      }
    }
  }

  @Override
  public int maxBatchSize() {
    return Written.MAX;
  }

  @Override
  public Optional<Written> written() {
    return written;
  }

  @Override
  public void write(List<Item> transactions, Written after) throws DestinationException {
    try {
      commit(transactions, after);
    } catch (KafkaException failure) {
      // The error of a record becomes that of the Kafka transaction, or its cause.
      for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
        boolean isTooLarge =
            cause instanceof RecordTooLargeException
                || cause instanceof RecordBatchTooLargeException;
        if (isTooLarge || cause instanceof InvalidRecordException) {
          String which =
              transactions.size() == 1 ? transactions.getFirst().name() : "a transaction";
          String text = "Kafka refused " + which + ": " + cause.getMessage();
          throw isTooLarge ? DestinationException.unfit(text) : DestinationException.refused(text);
        }
      }
      throw failure;
    }
  }

  private void commit(List<Item> transactions, Written after) {
    producer.beginTransaction();
    for (Item each : transactions) {
      ProducerRecord<String, byte[]> entry = new ProducerRecord<>(topic, key(each), each.bytes());
      each.headers().forEach((name, value) -> entry.headers().add(name, value.getBytes(US_ASCII)));
      each.message()
          .map(MessageFormat::brokerHeaders)
          .orElse(Map.of())
          .forEach((name, value) -> entry.headers().add(name, value.getBytes(UTF_8)));
      var _ = producer.send(entry);
    }
    OffsetAndMetadata cursor =
        new OffsetAndMetadata(transactions.getLast().sequence(), after.text());
    producer.sendOffsetsToTransaction(Map.of(cursorPartition, cursor), group);
    // Fails if a record was refused.
    producer.commitTransaction();
  }

  /** The messages of one origin in one topic share a key, and so a partition and its order. */
  private static String key(Item item) {
    return item.message().map(it -> it.origin().id() + "/" + it.topic()).orElse(item.hash());
  }

  @Override
  public void close() {
    producer.close(CLOSE);
  }
}
