package io.github.firndb.codec;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Names the event type and schema version of a class. Without it, they are the class's simple name
 * and 1, so renaming the class changes the type.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface EventType {
  /** The event type. The default is the simple name of the class. */
  String value() default "";

  /** The schema version, from 1. Each version of a type has its own class. */
  int schema() default 1;

  /** Whether reading skips fields that the class lacks, at any depth, instead of failing. */
  boolean ignoreUnknownFields() default false;
}
