package dev.sorcha.peer.node.compatibility;

import dev.sorcha.peer.support.UpgradeNotes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** What one version offers to programs, and what it demands of them. */
final class Surface {

  /** The trait of a member, parameter or option that a request must have. */
  static final String REQUIRED = "required";

  private final Set<Name> offered = new HashSet<>();
  private final Set<Name> documented = new HashSet<>();
  private final Map<Name, Double> demands = new HashMap<>();

  private Surface() {}

  static Surface of(Sources sources) {
    Surface surface = new Surface();
    new PageNames(surface).read(sources);
    new OpenApiNames(surface, sources).read();
    new DeclaredNames(surface, sources).read();
    return surface;
  }

  Name offer(Name name) {
    return offer(name, true);
  }

  Name offer(Name name, boolean isDocumented) {
    offered.add(name);
    if (isDocumented) {
      documented.add(name);
    }
    return name;
  }

  /** Notes something that a program must send or cope with. */
  void demand(Name trait) {
    demand(trait, 0);
  }

  /** Notes a limit, which demands more as its strictness rises. */
  void demand(Name trait, double strictness) {
    demands.put(trait, strictness);
  }

  /**
   * Returns what a later version breaks without an upgrade step. The members of something that has
   * gone are not listed, and something new may demand anything.
   */
  List<String> breaksIn(Surface later, UpgradeNotes notes) {
    Stream<Name> gone =
        documented.stream()
            .filter(name -> !later.offered.contains(name))
            .filter(name -> name.owner() == null || !isReported(name.owner(), later));
    Stream<Name> stricter =
        later.demands.entrySet().stream()
            .filter(it -> it.getValue() > demands.getOrDefault(it.getKey(), -Double.MAX_VALUE))
            .map(Map.Entry::getKey)
            .filter(this::affectsExistingPrograms);
    return Stream.concat(unexplained("gone: ", gone, notes), unexplained("new: ", stricter, notes))
        .sorted()
        .toList();
  }

  private boolean isReported(Name owner, Surface later) {
    return documented.contains(owner) && !later.offered.contains(owner);
  }

  /** A new member affects them only if it is required, and belongs to something that existed. */
  private boolean affectsExistingPrograms(Name trait) {
    Name subject = trait.owner();
    return offered.contains(subject)
        || (subject != null && trait.kind().equals(REQUIRED) && offered.contains(subject.owner()));
  }

  private static Stream<String> unexplained(String label, Stream<Name> names, UpgradeNotes notes) {
    return names.filter(name -> !name.isMentionedIn(notes)).map(name -> label + name);
  }
}
