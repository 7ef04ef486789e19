/**
 * One class for each command or group of commands. A command reads its options, calls one service,
 * and prints the result. Not here: what several commands share ({@code options}, {@code text}).
 */
package org.jpmxcfs.fuse.cli.commands;
