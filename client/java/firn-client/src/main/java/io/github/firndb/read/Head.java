package io.github.firndb.read;

import io.github.firndb.Position;
import java.util.UUID;

/**
 * The store's last position.
 *
 * @param history the id of the history that the position belongs to; a restore starts a new one
 */
public record Head(Position position, UUID history) {}
