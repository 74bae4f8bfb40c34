/** The commands that submit, watch and trace transactions. */
@NullMarked
package dev.sorcha.peer.app.cli.transactions;

import org.jspecify.annotations.NullMarked;
