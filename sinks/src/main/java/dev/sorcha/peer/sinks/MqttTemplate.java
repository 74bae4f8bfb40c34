package dev.sorcha.peer.sinks;

import dev.sorcha.peer.client.Message;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Builds the MQTT topic of a message. The first level is fixed, and the only part that comes from a
 * header is the last, so a publisher can neither leave the prefix nor pose as another origin.
 *
 * <p>Every result is a topic that Mosquitto accepts. It would take any other for a malformed
 * packet, and that message would block the sink. A broker with lower limits refuses the message.
 */
record MqttTemplate(List<String> levels) {

  private static final String ORIGIN = "{origin}";
  private static final String TOPIC = "{topic}";
  private static final String NAME = "{name}";
  private static final Set<String> PLACEHOLDERS = Set.of(ORIGIN, TOPIC, NAME);

  /** The characters that MQTT lets a broker refuse in any text. */
  static final Pattern FORBIDDEN = Pattern.compile("[\\p{Cc}\\p{IsNoncharacter_Code_Point}]");

  /** Together they stay below the 200 levels that Mosquitto accepts. */
  private static final int MAX_OWN_LEVELS = 32;

  private static final int MAX_NAME_LEVELS = 128;

  private static final int MAX_LENGTH = 1_024;

  /** Returns the template; empty if the text is none. */
  static Optional<MqttTemplate> parse(String text) {
    List<String> levels = List.of(text.split("/", -1));
    boolean isValid =
        isTopic(text, MAX_OWN_LEVELS)
            && text.length() <= MAX_LENGTH
            && levels.getFirst().matches("[^${].*")
            && !levels.subList(0, levels.size() - 1).contains(NAME)
            && levels.stream().allMatch(it -> PLACEHOLDERS.contains(it) || it.matches("[^{}]*"));
    return isValid ? Optional.of(new MqttTemplate(levels)) : Optional.empty();
  }

  String topicOf(Message message) {
    return levels.stream()
        .map(level ->
            switch (level) {
              case ORIGIN -> origin(message.origin());
              case TOPIC -> message.topic();
              case NAME -> name(message);
              default -> level;
            })
        .collect(Collectors.joining("/"));
  }

  /** An authority of your own may certify any text as a name. */
  private static String origin(Message.Origin origin) {
    return isTopic(origin.name(), 1) ? origin.name() : origin.id();
  }

  private static String name(Message message) {
    String original = message.headers().getOrDefault(MqttImporter.NAME_HEADER, "");
    return isName(original) ? original : message.topic().replace('.', '/');
  }

  /** Whether a text may follow the fixed levels of a topic. */
  static boolean isName(String text) {
    return isTopic(text, MAX_NAME_LEVELS);
  }

  private static boolean isTopic(String text, int maxLevels) {
    return !text.isEmpty()
        && text.chars().noneMatch(it -> it == '+' || it == '#')
        && text.chars().filter(it -> it == '/').count() < maxLevels
        && !FORBIDDEN.matcher(text).find();
  }
}
