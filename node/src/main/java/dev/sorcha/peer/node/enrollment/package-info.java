/**
 * Creates and joins private networks, and requests certificates. It works on the data folder and
 * needs no running node.
 */
@NullMarked
package dev.sorcha.peer.node.enrollment;

import org.jspecify.annotations.NullMarked;
