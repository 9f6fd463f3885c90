/** When schedules are due, and how to look them up. Parts of an append change them. */
@NullMarked
package io.github.firndb.schedule;

import org.jspecify.annotations.NullMarked;
