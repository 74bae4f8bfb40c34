/** Tells a service manager such as systemd about the state of the process. */
@NullMarked
package dev.sorcha.peer.app.service;

import org.jspecify.annotations.NullMarked;
