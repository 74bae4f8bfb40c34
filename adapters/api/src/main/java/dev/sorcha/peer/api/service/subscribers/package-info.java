/**
 * Named subscribers, whose cursors the node keeps: their streams, acknowledgements, verdicts and
 * rejections. {@code Subscriptions} opens a stream, and {@code SubscriberControl} serves operators.
 */
@NullMarked
package dev.sorcha.peer.api.service.subscribers;

import org.jspecify.annotations.NullMarked;
