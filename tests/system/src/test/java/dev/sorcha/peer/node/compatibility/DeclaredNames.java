package dev.sorcha.peer.node.compatibility;

import static dev.sorcha.peer.node.compatibility.PageNames.groups;
import static dev.sorcha.peer.node.compatibility.PageNames.matches;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;

/**
 * Reads the names that no reference table lists from their declarations: those of the gRPC API, the
 * sink program, and the libraries for Python and TypeScript. Of the last three, a name counts as
 * documented if a page on that subject has it as code.
 */
record DeclaredNames(Surface surface, Sources sources) {

  void read() {
    grpc();
    sinks();
    python();
    typeScript();
  }

  private void grpc() {
    String proto = sources.text(Sources.PROTO).replaceAll("//.*", "").replaceAll("[ \n]+", " ");
    String prefix = groups("package (\\S+);", proto).getFirst();
    groups("service (\\w+)", proto)
        .forEach(service -> surface.offer(Name.of("gRPC service", prefix + "." + service)));
    for (MatchResult call : matches("rpc (\\w+)([^;{]+)", proto)) {
      surface.offer(surface.offer(Name.of("gRPC method", call.group(1))).trait(call.group(2)));
    }
    for (MatchResult message : matches("message (\\w+) \\{(.*?)(?= message \\w+ \\{|$)", proto)) {
      Name owner = surface.offer(Name.of("gRPC message", message.group(1)));
      for (MatchResult field : matches(" ([^;{}]+) (\\w+)( = \\d+)", message.group(2))) {
        Name name = surface.offer(owner.member("field", field.group(2)));
        surface.offer(name.trait(field.group(1) + field.group(3)));
      }
    }
  }

  private void sinks() {
    String code = sources.text(Sources.SINKS, "Settings");
    Map<String, String> records = new HashMap<>();
    matches("record (\\w+)\\((\\s*@Nullable[^)]*)\\)", code)
        .forEach(record -> records.put(record.group(1), record.group(2)));
    Set<String> shown = wordsOfPagesOn("sink");
    settings(surface.offer(Name.of("sink program", "")), "Settings", records, shown);
    groups("\"(mqtt_\\w+)\"", sources.text(Sources.SINKS))
        .forEach(metric -> surface.offer(Name.of("bridge metric", metric), shown.contains(metric)));
  }

  /** The keys of a section are the components of the record into which it is read. */
  private void settings(Name section, String type, Map<String, String> records, Set<String> shown) {
    for (MatchResult key : matches("(\\w+)>* (\\w+)(?:,|$)", records.getOrDefault(type, ""))) {
      String word = key.group(2).replaceAll("[A-Z]", "-$0").toLowerCase(Locale.ROOT);
      Name name = surface.offer(section.member("key", word), shown.contains(word));
      settings(name, key.group(1), records, shown);
    }
  }

  private void python() {
    Set<String> shown = wordsOfPagesOn("Python");
    String code = sources.text(Sources.PYTHON).replaceAll("(?s)\"\"\".*?\"\"\"", "");
    String exports = sources.text("client-python/src/.*/__init__\\.py");
    publicTypes("class", code, exports)
        .forEach((type, body) -> {
          Name owner = surface.offer(Name.of("Python class", type), shown.contains(type));
          groups("(?m)^    ([a-z]\\w*):", body).forEach(field -> member(owner, field, shown));
          for (MatchResult call : matches("(?s)def ([a-z]\\w*|__init__)\\((.*?)\\) ->", body)) {
            Name name = call.group(1).startsWith("_") ? owner : member(owner, call.group(1), shown);
            groups("(\\w+):", call.group(2)).forEach(argument -> member(name, argument, shown));
          }
        });
  }

  private void typeScript() {
    Set<String> shown = wordsOfPagesOn("Node.js");
    String exports =
        String.join(
            " ", groups("(?m)^(export [^;=]*)", sources.text("client-typescript/src/index\\.ts")));
    String member = "(?m)^  (?:(?:static|async|readonly|get) )*\\*?(\\w+)\\??[(:<]";
    publicTypes("(?:export )?(?:class|interface|type)", sources.text(Sources.TYPESCRIPT), exports)
        .forEach((type, body) -> {
          Name owner = surface.offer(Name.of("TypeScript type", type), shown.contains(type));
          groups(member, body).forEach(word -> member(owner, word, shown));
        });
    groups("export (?:async )?function (\\w+)", sources.text(Sources.TYPESCRIPT)).stream()
        .filter(groups("(\\w+)", exports)::contains)
        .forEach(word -> surface.offer(Name.of("TypeScript function", word), shown.contains(word)));
  }

  /** Returns the body of each exported type, followed by those of the types that it extends. */
  private static Map<String, String> publicTypes(String keyword, String code, String exports) {
    Map<String, String> bodies = new HashMap<>();
    for (String declaration : code.split("\n(?=\\S)", -1)) {
      groups("\\A" + keyword + " (\\w+)", declaration).forEach(it -> bodies.put(it, declaration));
    }
    Map<String, String> exported = new HashMap<>();
    groups("(\\w+)", exports).stream()
        .filter(bodies::containsKey)
        .forEach(type -> exported.put(type, withBases(type, bodies, new HashSet<>())));
    return exported;
  }

  private static String withBases(String type, Map<String, String> bodies, Set<String> seen) {
    String body = bodies.get(type);
    if (body == null || !seen.add(type)) {
      return "";
    }
    StringBuilder all = new StringBuilder(body);
    for (String word : groups("(\\w+)", body.lines().findFirst().orElseThrow())) {
      all.append('\n').append(withBases(word, bodies, seen));
    }
    return all.toString();
  }

  private Name member(Name owner, String word, Set<String> shown) {
    return surface.offer(owner.member("member", word), shown.contains(word));
  }

  private Set<String> wordsOfPagesOn(String subject) {
    Set<String> words = new HashSet<>();
    for (String code : groups("(?s)(```.*?```|`[^`]+`)", sources.text(Sources.PAGES, subject))) {
      words.addAll(groups("([\\w-]+)", code));
    }
    return words;
  }
}
