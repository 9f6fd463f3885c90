/** The client of Firn, an event-sourcing database. Start with {@link io.github.firndb.Firn}. */
@NullMarked
package io.github.firndb;

import org.jspecify.annotations.NullMarked;
