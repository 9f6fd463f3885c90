package io.github.firndb.spring;

import io.github.firndb.Payload;
import io.github.firndb.group.Delivery;
import io.github.firndb.group.Group;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;

/**
 * Calls a method of a singleton bean for each event of a consumer group.
 *
 * <p>The method returns {@code void} and takes one {@link Delivery}, whose type argument is an
 * event class, a sealed interface of events, or {@link Payload}. If it returns, the event is
 * acknowledged. If it throws, the event is retried or parked. Delivery is at least once, so the
 * method must be idempotent.
 *
 * <p>The call goes through the bean's proxy, so a {@code @Transactional} method commits before the
 * event is acknowledged. Any exception rolls it back, unless {@code noRollbackFor} names it.
 */
@Documented
@Reflective(WorkerHints.class)
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
public @interface FirnWorker {
  /**
   * The group's name, which may contain placeholders. Declare the group as a {@link Group} bean, or
   * with {@code firn apply}.
   */
  String group();

  /** How many events to handle at once: a number, or a placeholder. */
  String concurrency() default "1";

  /** The most events that one handler takes at once: a number from 1 to 4096, or a placeholder. */
  String batch() default "256";
}
