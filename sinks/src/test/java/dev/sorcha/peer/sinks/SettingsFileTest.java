package dev.sorcha.peer.sinks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SettingsFileTest {

  @TempDir Path root;

  private Settings read(String text) throws Exception {
    Path file = Files.writeString(root.resolve("sink.yaml"), text);
    return SettingsFile.read(file, Map.of("SECRET", "a # b", "EMPTY", ""));
  }

  @Test
  void variablesAreInsertedIntoTexts() throws Exception {
    Settings settings =
        read("token: '${SECRET}'\nsubscriber: x${EMPTY}y\nfile: {folder: '${NONE:-/tmp}/a'}");
    assertThat(settings.token()).isEqualTo("a # b");
    assertThat(settings.subscriber()).isEqualTo("xy");
    assertThat(settings.file()).isEqualTo(new Settings.FileSettings(Path.of("/tmp/a"), null));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "\"subscriber: a\nfille: {folder: b}\" | :2: fille: unknown key (expected: after, api,",
        "\"subscriber: a\nsubscriber: b\" | :2: Duplicate",
        "after: soon | :1: ",
        "\"subscriber: ${NONE}\" | ${NONE} is not set",
        "[] | :1: ",
      })
  void mistakeIsReportedWithItsLine(String text, String message) {
    assertThatThrownBy(() -> read(text))
        .isInstanceOf(Settings.ConfigException.class)
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "subscriber: a | 0 sinks",
        "\"file: {folder: a}\nwebhook: {url: 'http://b'}\" | 2 sinks",
        "\"file: {folder: a}\" | subscriber: missing",
        "\"subscriber: a\nfile: {}\" | file.folder: missing",
        "\"subscriber: a\nwebhook: {url: 'http://b', secret: '%'}\" | webhook.secret: not valid",
        "\"subscriber: a\nnats: {subject: b}\" | nats.properties: missing",
        "\"subscriber: a\nkafka: {properties: {}}\" | kafka.topic: missing",
      })
  void sinkNeedsItsKeys(String text, String message) throws Exception {
    Settings settings = read(text);
    assertThatThrownBy(settings::opener).hasMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "url: 'http://my_service/?key=hunter2' | webhook.url: not valid",
        "url: 'b/?key=hunter2' | webhook.url: not valid",
        "url: 'http://b', headers: {Host: hunter2} | webhook.headers.Host: not valid",
        "url: 'http://b', headers: {Key: \"hunter2\\nx\"} | webhook.headers.Key: not valid",
      })
  void webhookThatCannotBeSentIsRefusedWithoutItsSecrets(String keys, String message)
      throws Exception {
    Settings settings = read("subscriber: a\nwebhook: {" + keys + "}");

    assertThatThrownBy(settings::opener)
        .isInstanceOf(Settings.ConfigException.class)
        .hasMessageContaining(message)
        .hasMessageNotContaining("hunter2");
  }

  @Test
  void passwordInTheUrlOfAWebhookIsSentAsBasicAuthentication() throws Exception {
    try (WebhookDestination receiver = new WebhookDestination(() -> 200)) {
      String url = receiver.url().replace("//", "//user:p%40ss@");

      try (Sink sink = read("subscriber: a\nwebhook: {url: '" + url + "'}").opener().open()) {
        sink.write(Deliveries.orders(1), Written.NONE);
      }

      assertThat(receiver.accepted.getFirst().token()).isEqualTo("Basic dXNlcjpwQHNz");
    }
  }
}
