# Before you build this image, run: mvn package dependency:copy-dependencies -DincludeScope=runtime
FROM eclipse-temurin:25-jre
COPY target/payments-1.jar target/dependency/ /app/
CMD ["java", "-cp", "/app/*", "payments.App"]
