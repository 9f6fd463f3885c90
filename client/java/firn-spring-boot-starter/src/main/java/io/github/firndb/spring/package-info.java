/** Spring Boot support: a client bean, a health indicator, and workers for consumer groups. */
@NullMarked
package io.github.firndb.spring;

import org.jspecify.annotations.NullMarked;
