version: '3.1'

services:

  wordpress:
    image: wordpress
    restart: always
    links:
      - db:mysql
    ports:
      - 8080:80
    environment:
      WORDPRESS_DB_HOST: db
      WORDPRESS_DB_USER: exampleuser
      WORDPRESS_DB_PASSWORD: examplepass
      WORDPRESS_DEBUG: 1
    volumes:
      - wordpress:/var/www/html

  db:
    image: mysql:8.0
    command: '--default-authentication-plugin=mysql_native_password --innodb-buffer-pool-size=64M'
    restart: always
    environment:
      MYSQL_DATABASE: exampledb
      MYSQL_RANDOM_ROOT_PASSWORD: '1'
    volumes:
      - db:/var/lib/mysql

volumes:
  wordpress:
  db:
