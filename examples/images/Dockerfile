# Builds the sample applications as images of about 2 MB. Each image contains the static program from src/, and a static
# busybox that provides a shell and its tools. The script ../testbed creates the directory root/ in the build context.
# To build one image: docker build --target customer -t swarm4j/customer .
FROM scratch AS base
COPY root /
ENV PATH=/usr/local/bin:/bin
CMD ["sh"]

FROM base AS customer
EXPOSE 3000
CMD ["app", "customer"]

FROM base AS balance
EXPOSE 3000
CMD ["app", "balance"]

FROM base AS payroll
ARG VERSION=3
ENV VERSION=$VERSION
EXPOSE 3000
CMD ["app", "payroll"]

FROM base AS calc
ENV PORT=80
EXPOSE 80
CMD ["app", "calc"]

FROM calc AS calchealth
HEALTHCHECK --interval=5s --timeout=5s CMD curl -f -s -S http://localhost:$PORT/calc/iseverythingok || exit 1

FROM base AS cowsay
EXPOSE 3000
CMD ["app", "cowsay"]

FROM cowsay AS cowsayhealth
HEALTHCHECK --interval=5s CMD /usr/games/fortune || exit 1

FROM base AS needsecret
EXPOSE 3000
CMD ["app", "needsecret"]

FROM base AS slowstop
ARG VERSION=1
ENV VERSION=$VERSION
CMD ["app", "slowstop"]

FROM base AS stress
EXPOSE 3000
CMD ["app", "stress"]

FROM base AS welcome
ENV PORT=80
EXPOSE 80
CMD ["app", "welcome"]
