create table customers (id serial primary key, email text not null unique, balance integer not null, address text);
create table orders (
    id serial primary key, customer_id integer not null references customers, cents integer not null,
    state text not null default 'open'
);
create table requests (key text primary key);
create table outbox (id serial primary key, order_id integer not null, sent_at timestamptz);
create table payments (id serial primary key, order_id integer not null references orders, cents integer not null);
create table shipments (order_id integer primary key references orders);
create table receipts (order_id integer primary key references orders);

insert into customers (email, balance) values ('buyer@shop.test', 10000);
