create table if not exists orders (number bigint primary key, item varchar(100), cents int);
