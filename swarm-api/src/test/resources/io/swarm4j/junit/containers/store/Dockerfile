ARG BASE
FROM $BASE AS server
ARG GREETING
COPY . /app
RUN echo $GREETING > /app/www/index.html
VOLUME /anonymous
HEALTHCHECK CMD nc -w 1 127.0.0.1 80 < /dev/null
STOPSIGNAL SIGKILL
CMD echo started; (while sleep 0.02; do echo >> /data/ticks; done) & exec httpd -f -h /app/www

FROM server
RUN false
