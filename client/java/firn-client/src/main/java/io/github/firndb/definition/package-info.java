/** Declares views, folds, upcasters and schemas. */
@NullMarked
package io.github.firndb.definition;

import org.jspecify.annotations.NullMarked;
