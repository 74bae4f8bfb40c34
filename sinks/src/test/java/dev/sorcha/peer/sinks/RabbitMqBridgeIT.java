package dev.sorcha.peer.sinks;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;

/** The bridge between RabbitMQ 4 and a real node. */
@Tag("long")
final class RabbitMqBridgeIT extends BridgeContract {

  @BeforeEach
  void requireRabbitMq() {
    assumeTrue(RabbitMq.isInstalled(), "RabbitMQ or Mosquitto's commands are not installed");
  }

  @Override
  InstalledBroker broker() throws Exception {
    return keep(new RabbitMq(root.resolve("broker"), ""));
  }

  @Override
  InstalledBroker broker(int tlsPort, BridgeCertificates files, boolean needsCertificate)
      throws Exception {
    String lines =
        """
        mqtt.listeners.ssl.1 = 127.0.0.1:%s
        ssl_options.cacertfile = %s
        ssl_options.certfile = %s
        ssl_options.keyfile = %s
        ssl_options.verify = verify_peer
        ssl_options.fail_if_no_peer_cert = %s
        """
            .formatted(
                tlsPort,
                files.file("ca.crt"),
                files.file("broker.crt"),
                files.file("broker.key"),
                needsCertificate);
    return keep(new RabbitMq(root.resolve("broker"), lines));
  }

  @Override
  String delivered(String topic) {
    return topic.replace('.', '/');
  }

  @Override
  int backlog() {
    return 1_000;
  }

  @Override
  String denial() {
    return "closed connection without DISCONNECT";
  }

  @Override
  String wrongLogin() {
    return "BAD_USER_NAME_OR_PASSWORD";
  }
}
