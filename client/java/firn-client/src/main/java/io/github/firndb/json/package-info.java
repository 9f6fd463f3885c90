/** JSON values that keep every digit. */
@NullMarked
package io.github.firndb.json;

import org.jspecify.annotations.NullMarked;
