/** SQL queries, and watches of their results. */
@NullMarked
package io.github.firndb.sql;

import org.jspecify.annotations.NullMarked;
