/** Reads configuration files and options once, checks them, and combines them in one record. */
@NullMarked
package dev.sorcha.peer.base.config;

import org.jspecify.annotations.NullMarked;
