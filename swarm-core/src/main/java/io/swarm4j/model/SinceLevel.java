package io.swarm4j.model;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks stored or transmitted data that nodes below a given {@link FeatureLevel} do not understand.
 * It applies to enum constants, permitted subtypes of sealed interfaces, and record components.
 *
 * <p>Every new enum constant and permitted subtype needs this annotation, because an older reader
 * rejects it. An older reader skips an unknown record component, so a component needs the
 * annotation only if skipping it would be harmful.
 *
 * <p>Writing annotated data in a swarm at a lower level raises the swarm's level, provided that all
 * nodes support the higher level. Otherwise the older form that {@link #instead} names is written,
 * or the request is rejected if there is no older form.
 *
 * @since 0.2.0
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.TYPE, ElementType.RECORD_COMPONENT})
public @interface SinceLevel {

  /**
   * A value for {@link #instead} that applies to record components. It means that the component is
   * omitted when the record is written for a lower feature level.
   */
  String NOTHING = "nothing";

  /** {@return the first feature level that supports the annotated element} */
  int value();

  /**
   * Specifies what is encoded in place of the annotated element when the swarm's feature level is
   * too low for that element.
   *
   * <p>For an enum constant, the value is the name of another constant. For a subtype of a sealed
   * type, it is the name of a method without parameters that returns the substitute. For a record
   * component, it is {@link #NOTHING}.
   *
   * @return the substitute, or an empty string if there is none
   */
  String instead() default "";
}
