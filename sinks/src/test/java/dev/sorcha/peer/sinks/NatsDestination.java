package dev.sorcha.peer.sinks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import dev.sorcha.peer.ports.Ports;
import dev.sorcha.peer.support.Command;
import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.Nats;
import io.nats.client.api.MessageInfo;
import io.nats.client.api.StreamConfiguration;
import java.net.URLDecoder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** A stream of a NATS server on loopback. */
final class NatsDestination implements Destination {

  static final int MAX_MESSAGE_BYTES = 100_000;

  private static final String STREAM = "transactions";
  private static final String OTHERS = "others";
  private static final Duration SHORTER_THAN_OUTAGES = Duration.ofSeconds(1);

  private final String url;
  private final Program program;

  /** It connects again after the server was killed. */
  private final Connection connection;

  private NatsDestination(String url, Program program, Connection connection) {
    this.url = url;
    this.program = program;
    this.connection = connection;
  }

  /** Whether the server is installed. */
  static boolean isInstalled() {
    return Command.isInstalled("nats-server");
  }

  static NatsDestination start(Path folder) throws Exception {
    int port = Ports.unused();
    List<String> command =
        List.of(
            "nats-server",
            "--addr=127.0.0.1",
            "--port=" + port,
            "--jetstream",
            "--store_dir=" + folder);
    Program program = new Program(Command.of(command), folder.resolveSibling("nats-server.log"));
    String url = "nats://127.0.0.1:" + port;
    Connection connection = await().ignoreExceptions().until(() -> Nats.connect(url), any -> true);
    connection
        .jetStreamManagement()
        .addStream(
            StreamConfiguration.builder()
                .name(STREAM)
                .subjects(STREAM, OTHERS)
                .maximumMessageSize(MAX_MESSAGE_BYTES)
                .duplicateWindow(SHORTER_THAN_OUTAGES)
                .build());
    return new NatsDestination(url, program, connection);
  }

  @Override
  public String section() {
    return "nats";
  }

  @Override
  public Map<String, String> changes() {
    return Map.of("nats://127.0.0.1:4222", url);
  }

  @Override
  public Optional<Program> server() {
    return Optional.of(program);
  }

  @Override
  public List<Entry> entries() throws Exception {
    List<Entry> entries = new ArrayList<>();
    JetStreamManagement streams = connection.jetStreamManagement();
    long last = streams.getStreamInfo(STREAM).getStreamState().getLastSequence();
    for (long sequence = 1; sequence <= last; sequence++) {
      MessageInfo message = streams.getMessage(STREAM, sequence);
      if (message.getSubject().equals(OTHERS)) {
        continue;
      }
      entries.add(
          new Entry(
              Long.parseLong(message.getHeaders().getFirst("sorcha-sequence")),
              message.getHeaders().getFirst("Nats-Msg-Id"),
              Objects.toString(message.getHeaders().getFirst("sorcha-gap"), "")));
    }
    return entries;
  }

  /** Returns all messages, with their headers decoded. */
  List<Stored> messages() throws Exception {
    List<Stored> all = new ArrayList<>();
    JetStreamManagement streams = connection.jetStreamManagement();
    long last = streams.getStreamInfo(STREAM).getStreamState().getLastSequence();
    for (long sequence = 1; sequence <= last; sequence++) {
      MessageInfo message = streams.getMessage(STREAM, sequence);
      Map<String, String> headers = new HashMap<>();
      message
          .getHeaders()
          .forEach(
              (name, values) -> headers.put(name, URLDecoder.decode(values.getFirst(), UTF_8)));
      String text = message.getData() == null ? "" : new String(message.getData(), UTF_8);
      all.add(new Stored(message.getHeaders().getFirst("Nats-Msg-Id"), headers, text));
    }
    return all;
  }

  /** Writes messages of another program between those of the sink. */
  void disturb() throws Exception {
    for (int i = 0; i < 500; i++) {
      connection.jetStream().publish(OTHERS, new byte[1]);
    }
  }

  @Override
  public void close() {
    try {
      connection.close();
    } catch (InterruptedException interruption) {
      Thread.currentThread().interrupt();
    }
    program.close();
  }
}
