CREATE TABLE deposits (account text NOT NULL, amount int NOT NULL);
