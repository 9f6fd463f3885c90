package io.github.firndb.stream;

import io.github.firndb.Position;
import io.github.firndb.Revision;
import org.jspecify.annotations.Nullable;

/**
 * What a fold on the server makes of a stream.
 *
 * @param revision that of the last folded event, if there is one
 * @param position the position as of which the stream was read
 * @param partial whether the state lacks the stream's first events, which are hidden
 */
public record State<S>(S state, @Nullable Revision revision, Position position, boolean partial) {}
