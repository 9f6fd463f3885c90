/** Runs the workloads of {@code bench/compare} with the Java client, and with JDBC. */
@NullMarked
package io.github.firndb.bench;

import org.jspecify.annotations.NullMarked;
