package dev.sorcha.peer.net.network.authority;

import dev.sorcha.peer.core.boundary.Claim;
import dev.sorcha.peer.core.boundary.Statement;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.PeerId;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The text of a statement: a heading, the network, the subject and the version on one line each,
 * followed by one {@code name=value} line for each field. Readers ignore fields that they do not
 * know, and keep a statement that they cannot interpret as {@link Claim.Unknown}.
 */
final class StatementText {

  private static final String HEADING = "sorcha-statement 1";
  private static final int HEADER_LINES = 4;
  private static final Pattern SUBJECT = Pattern.compile("[a-z][a-z0-9/._-]{0,199}");

  /** Up to 18 digits, so that the next version cannot overflow. */
  private static final Pattern VERSION = Pattern.compile("[1-9][0-9]{0,17}");

  private static final Pattern CONTROL = Pattern.compile("\\p{Cc}");

  private StatementText() {}

  /** Writes a claim. Control characters in its values become spaces. */
  static String format(String network, long version, Claim claim) {
    StringBuilder text =
        new StringBuilder(
            String.join("\n", HEADING, network, claim.subject(), Long.toString(version)));
    for (String field : fields(claim)) {
      text.append('\n').append(CONTROL.matcher(field).replaceAll(" "));
    }
    return text.toString();
  }

  private static List<String> fields(Claim claim) {
    return switch (claim) {
      case Claim.Admission admission -> fields(admission);
      case Claim.Invitation invitation -> fields(invitation);
      case Claim.Rights change -> fields(change);
      case Claim.WithdrawnRight right ->
          List.of(
              "right=" + right.kind().word(),
              "pattern=" + right.pattern(),
              "except=" + joined(right.except()),
              "granted=" + right.granted());
      case Claim.Withdrawal withdrawal -> List.of("at=" + withdrawal.at(), "by=" + withdrawal.by());
      case Claim.Authority authority -> fields(authority);
      case Claim.Root(var certificate) -> List.of("certificate=" + certificate);
      case Claim.Unknown _ -> List.of();
      case Claim.Removed _ ->
          throw new IllegalArgumentException("a removal is signed in its own format");
    };
  }

  private static List<String> fields(Claim.Invitation invitation) {
    List<String> fields =
        new ArrayList<>(
            List.of(
                "name=" + invitation.name(),
                "role=" + role(invitation.readOnly(), invitation.leaf()),
                "uses=" + invitation.uses(),
                "created=" + invitation.created(),
                "until=" + invitation.until(),
                "by=" + invitation.by()));
    invitation.leaf().ifPresent(rights -> fields.addAll(fields(rights)));
    return fields;
  }

  private static List<String> fields(Claim.Rights change) {
    List<String> fields = new ArrayList<>(fields(change.rights()));
    change.granted().ifPresent(dates -> fields.add("granted=" + joined(dates)));
    return fields;
  }

  private static List<String> fields(LeafRights rights) {
    return List.of(
        "receive=" + joined(rights.receive()),
        "publish=" + joined(rights.publish()),
        "former=" + joined(rights.former()));
  }

  private static List<String> fields(Claim.Admission admission) {
    List<String> fields =
        new ArrayList<>(
            List.of(
                "name=" + admission.name(),
                "role=" + role(admission.readOnly(), admission.leaf()),
                "joined=" + admission.joined(),
                "invited-by=" + admission.invitedBy(),
                "invitation=" + admission.invitation(),
                "replaces=" + admission.replaces().map(PeerId::hex).orElse(""),
                "until=" + admission.until()));
    if (!admission.request().isEmpty()) {
      fields.add("request=" + admission.request());
    }
    admission.leaf().ifPresent(rights -> fields.addAll(fields(rights)));
    return fields;
  }

  /** URLs have a field of their own. */
  private static List<String> fields(Claim.Authority authority) {
    Map<Boolean, List<PeerAddress>> byUrl =
        authority.addresses().stream().collect(Collectors.partitioningBy(PeerAddress::isWebSocket));
    List<String> fields = new ArrayList<>();
    fields.add("member=" + authority.member());
    fields.add("addresses=" + joined(byUrl.getOrDefault(false, List.of())));
    fields.add("since=" + authority.since());
    fields.add("former=" + joined(authority.former()));
    List<PeerAddress> urls = byUrl.getOrDefault(true, List.of());
    if (!urls.isEmpty()) {
      fields.add("urls=" + joined(urls));
    }
    return fields;
  }

  private static String joined(List<?> items) {
    return items.stream().map(Object::toString).collect(Collectors.joining(" "));
  }

  private static String role(boolean readOnly, Optional<LeafRights> leaf) {
    if (leaf.isPresent()) {
      return "leaf";
    }
    return readOnly ? "read-only" : "full";
  }

  /**
   * Reads a statement or a removal whose signature is valid.
   *
   * @return empty if the text is neither, or belongs to another network
   */
  static Optional<Statement> parse(String network, String text, String signed) {
    String[] lines = text.split("\n", -1);
    if (!lines[0].equals(HEADING)) {
      return Removals.parse(network, text, signed).map(Statement::of);
    }
    if (lines.length < HEADER_LINES
        || !lines[1].equals(network)
        || !SUBJECT.matcher(lines[2]).matches()
        // These subjects belong to removals, which nothing may supersede.
        || lines[2].startsWith("removal/")
        || lines[2].startsWith("replacement/")
        || !VERSION.matcher(lines[3]).matches()) {
      return Optional.empty();
    }
    Map<String, String> values = new HashMap<>();
    for (int i = HEADER_LINES; i < lines.length; i++) {
      String[] field = lines[i].split("=", 2);
      if (field.length == 2) {
        values.putIfAbsent(field[0], field[1]);
      }
    }
    return Optional.of(
        new Statement(Long.parseLong(lines[3]), claim(lines[2], new Fields(values)), signed));
  }

  private static Claim claim(String subject, Fields fields) {
    String[] parts = subject.split("/", -1);
    try {
      Optional<LeafRights> leaf =
          subject.startsWith("leaf-") ? Optional.of(fields.rights()) : Optional.empty();
      return switch (parts[0]) {
        case String kind when kind.equals("leaf-rights") && parts.length == 2 ->
            new Claim.Rights(
                new PeerId(parts[1]),
                leaf.orElseThrow(),
                fields.values().containsKey("granted")
                    ? Optional.of(fields.list("granted", Instant::parse))
                    : Optional.empty());
        case String kind when kind.equals("withdrawn-right") && parts.length == 3 ->
            new Claim.WithdrawnRight(
                new PeerId(parts[1]),
                parts[2],
                LeafRights.Kind.valueOf(fields.text("right").toUpperCase(Locale.ROOT)),
                fields.text("pattern"),
                fields.list("except", it -> it),
                fields.time("granted"));
        case String kind
            when (kind.equals("admission") || kind.equals("leaf-admission")) && parts.length == 3 ->
            new Claim.Admission(
                new PeerId(parts[1]),
                new PeerId(parts[2]),
                fields.text("name"),
                leaf.isEmpty() && fields.readOnly(),
                fields.time("joined"),
                fields.text("invited-by"),
                fields.text("invitation"),
                PeerId.named(fields.text("replaces")),
                fields.time("until"),
                fields.values().containsKey("request") ? fields.text("request") : "",
                leaf);
        case String kind
            when (kind.equals("invitation") || kind.equals("leaf-invitation"))
                && parts.length == 2 ->
            new Claim.Invitation(
                parts[1],
                fields.text("name"),
                leaf.isEmpty() && fields.readOnly(),
                Integer.parseInt(fields.text("uses")),
                fields.time("created"),
                fields.time("until"),
                fields.text("by"),
                leaf);
        case String kind when kind.equals("withdrawal") && parts.length == 2 ->
            new Claim.Withdrawal(parts[1], fields.time("at"), fields.text("by"));
        case String kind when kind.equals("authority") && parts.length == 1 ->
            new Claim.Authority(
                new PeerId(fields.text("member")),
                fields.addresses(),
                fields.time("since"),
                fields.list("former", PeerId::new));
        case String kind when kind.equals("root") && parts.length == 1 ->
            new Claim.Root(fields.text("certificate"));
        default -> new Claim.Unknown(subject);
      };
    } catch (IllegalArgumentException | DateTimeException unreadable) {
      return new Claim.Unknown(subject);
    }
  }

  private record Fields(Map<String, String> values) {

    String text(String name) {
      String value = values.get(name);
      if (value == null || CONTROL.matcher(value).find()) {
        throw new IllegalArgumentException(name + ": missing or not printable");
      }
      return value;
    }

    Instant time(String name) {
      return Instant.parse(text(name));
    }

    /** A role that this release does not know gets the fewest rights. */
    boolean readOnly() {
      return !text("role").equals("full");
    }

    LeafRights rights() {
      return new LeafRights(
          list("receive", it -> it), list("publish", it -> it), list("former", it -> it));
    }

    List<PeerAddress> addresses() {
      List<PeerAddress> all = new ArrayList<>();
      if (values.containsKey("urls")) {
        all.addAll(list("urls", PeerAddress::parse));
      }
      all.addAll(list("addresses", PeerAddress::parse));
      return all;
    }

    <T> List<T> list(String name, Function<String, T> parser) {
      return Arrays.stream(text(name).split(" ", -1))
          .filter(item -> !item.isEmpty())
          .map(parser)
          .toList();
    }
  }
}
