/**
 * Access to SQLite: connections with verified settings, helpers for statements, and the schemas of
 * all databases with their migrations.
 */
@NullMarked
package dev.sorcha.peer.store.sql;

import org.jspecify.annotations.NullMarked;
