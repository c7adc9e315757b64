FROM nginx:1.27
RUN echo 'server { listen 8080; root /site; }' > /etc/nginx/conf.d/default.conf
COPY site /site
