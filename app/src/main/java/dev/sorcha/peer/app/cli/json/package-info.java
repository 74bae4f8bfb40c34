/** The JSON that commands read and print, and its binding to the records of the API. */
@NullMarked
package dev.sorcha.peer.app.cli.json;

import org.jspecify.annotations.NullMarked;
