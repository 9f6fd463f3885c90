/** Consumer groups, and the workers that handle their events at least once. */
@NullMarked
package io.github.firndb.group;

import org.jspecify.annotations.NullMarked;
