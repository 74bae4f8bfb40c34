/**
 * The protocol of one node as a deterministic state machine: inputs go in, effects come out.
 *
 * <p>{@link dev.sorcha.peer.core.PeerCore} is the only entry. The core has no I/O, thread, clock or
 * logger. The same inputs, times and seed give the same effects; the simulator relies on this.
 *
 * <p>Each of these packages holds one state machine. Most of them follow a published design:
 *
 * <ul>
 *   <li>{@code peers}: Bitcoin's address manager, with NEW and TRIED buckets, anchors and feelers.
 *       Here a peer has two buckets to choose from, and one bootstrap node may fill a quarter of
 *       the table.
 *   <li>{@code link}: SWIM's indirect probes. Here they only decide whether a peer or its link has
 *       failed. As in Lifeguard, a node that is itself late suspects no peer.
 *   <li>{@code gossip}: Plumtree's eager and lazy links, and Bitcoin's transaction requests. Here
 *       credit limits pushes, and there is no tree to repair.
 *   <li>{@code outbox}: replication acks as in Kafka and NATS. Here the acks must come from two net
 *       groups.
 *   <li>{@code reconcile}: rateless invertible Bloom lookup tables. Here each round has a fresh
 *       key.
 *   <li>{@code transfer}: BitTorrent's verified pieces. Here a source signs nothing, but answers
 *       for its own manifest.
 *   <li>{@code address}: AutoNAT's dial-back. Here a peer dials back only to the address from which
 *       the request comes.
 *   <li>{@code guard}: gossipsub's score for invalid messages. Here all provable faults count, and
 *       nothing else.
 *   <li>{@code members}: SWIM's spread of membership changes, for removals from a private network.
 *       It also applies them to the connections.
 *   <li>{@code history}: Kafka's consumers, which read a log from their own offset. Here a page
 *       names its transactions first, because the reader may have them from others.
 *   <li>{@code tunnel}: libp2p's circuit relay. Here only members take part, and a tunnel carries
 *       calls but no transactions.
 *   <li>{@code refill} and {@code trace}: requests to linked peers, for pruned bodies and for the
 *       route of a transaction. They follow no published design.
 *   <li>{@code topics} serves leaves, and brings the envelopes of priority topics by long polling.
 *   <li>{@code summary} spreads what members report about themselves, and {@code fallback} serves
 *       peers that have no log.
 * </ul>
 *
 * <p>State machines do not know each other, except that {@code topics} builds on {@code history}.
 * The packages in {@code wiring} connect them by subject, and each uses only those on the lines
 * below it:
 *
 * <pre>
 *   transactions          own and incoming transactions, and the store's responses
 *   connections           peers that come, talk and go
 *   catchup, relaying     logs and reconciliation; members behind a relay
 *   dialling, bodies      who can be reached; large, imported and repaired bodies
 * </pre>
 *
 * <p>{@code health} is no state machine: it judges facts that the node gathers. {@code boundary}
 * holds the inputs and effects, {@code config} the settings, and {@code model} the values that all
 * packages share.
 */
@NullMarked
package dev.sorcha.peer.core;

import org.jspecify.annotations.NullMarked;
