package dev.sorcha.peer.net.address;

import java.net.InetAddress;

/**
 * The router between this machine and the Internet.
 *
 * @param router its address in the local network
 * @param local this machine's address in the same network, to which the router forwards
 */
record Gateway(InetAddress router, InetAddress local) {}
