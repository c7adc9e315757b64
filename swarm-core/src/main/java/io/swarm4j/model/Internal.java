package io.swarm4j.model;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks types and packages that are public only because modules of Swarm4J share them. Programs
 * should not use them: they are not documented for users, and may be deprecated. Only packages
 * named {@code internal} may change incompatibly.
 */
@Documented
@Retention(RetentionPolicy.CLASS)
@Target({ElementType.TYPE, ElementType.PACKAGE})
public @interface Internal {}
