package io.swarm4j.spring;

import io.swarm4j.Workers;
import io.swarm4j.model.internal.JobVariables;
import java.lang.reflect.Method;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedMethod;
import org.springframework.core.convert.ConversionException;
import org.springframework.core.convert.TypeDescriptor;

/** An argument of a {@link Job} method that receives a parameter of the call. */
final class JobArgument {
  private static final Logger LOG = LoggerFactory.getLogger(Workers.class);

  private final Method method;
  private final int index;
  private final TypeDescriptor type;
  private final TypeDescriptor withoutFormat;
  private final AtomicBoolean warned = new AtomicBoolean();

  /**
   * Resolves the argument's type.
   *
   * @param owner the class that declares the method, with the bean's type arguments
   */
  JobArgument(Method method, int index, ResolvableType owner) {
    this.method = method;
    this.index = index;
    ResolvableType declared =
        ResolvableType.forType(method.getGenericParameterTypes()[index], owner);
    Class<?> resolved = declared.resolve(method.getParameterTypes()[index]);
    // As in a controller, the annotations include those of an overridden method.
    MethodParameter parameter = new AnnotatedMethod(method).getMethodParameters()[index];
    this.type = new TypeDescriptor(declared, resolved, parameter.getParameterAnnotations());
    this.withoutFormat = new TypeDescriptor(declared, resolved, null);
  }

  int index() {
    return index;
  }

  boolean isConvertible() {
    return JobValues.canRead(type);
  }

  String typeName() {
    ResolvableType declared = type.getResolvableType();
    return declared.hasGenerics() ? declared.toString() : type.getType().getTypeName();
  }

  /** Checks whether callers may omit the argument, because it is nullable or has a default. */
  boolean isOptional() {
    boolean optional = new MethodParameter(method, index).isOptional();
    if (type.isPrimitive()) {
      // Kotlin compiles a nullable number to a wrapper, so an optional primitive has a default.
      return optional && isKotlin();
    }
    // Spring 6 does not look at annotations of the type, such as that of JSpecify.
    return optional
        || Stream.of(method.getAnnotatedParameterTypes()[index].getAnnotations())
            .anyMatch(each -> each.annotationType().getSimpleName().equals("Nullable"));
  }

  private boolean isKotlin() {
    return KotlinDetector.isKotlinReflectPresent()
        && KotlinDetector.isKotlinType(method.getDeclaringClass());
  }

  /** Returns the value of an omitted argument, which is null or an empty {@code Optional}. */
  @Nullable Object absent() {
    return type.isPrimitive() ? null : JobValues.read(null, withoutFormat);
  }

  /**
   * Converts the text that a caller has sent.
   *
   * @throws IllegalArgumentException if the text is no value of the argument's type
   */
  @Nullable Object read(String name, String text) {
    Object value;
    try {
      value = JobValues.read(text, type);
    } catch (ConversionException wrong) {
      value = readWithoutFormat(name, text, wrong);
    }
    if (value == null && isKotlin() && !isOptional()) {
      throw unconvertible(name, text, null);
    }
    return value;
  }

  /** Accepts the texts of callers that were written when formats had no effect. */
  private @Nullable Object readWithoutFormat(String name, String text, ConversionException wrong) {
    Object value;
    try {
      value = JobValues.read(text, withoutFormat);
    } catch (ConversionException alsoWrong) {
      throw unconvertible(name, text, wrong);
    }
    if (!warned.getAndSet(true)) {
      LOG.warn(
          "the argument '{}' of {}.{} has received a text that lacks its declared format, and has read"
              + " it without that format; change the caller",
          name,
          method.getDeclaringClass().getSimpleName(),
          method.getName());
    }
    return value;
  }

  private IllegalArgumentException unconvertible(
      String name, String text, @Nullable Exception cause) {
    return new IllegalArgumentException(
        JobVariables.describe(name, text)
            + ", which cannot be converted to "
            + typeName()
            + "; the method has not run, so call it again with a value of that type",
        cause);
  }
}
