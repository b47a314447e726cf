-- A consumer inserts a row before it charges an order, and commits it afterwards.
create table if not exists processed_messages (
    consumer     text        not null,
    order_id     text        not null,
    processed_at timestamptz not null default now(),
    primary key (consumer, order_id)
);
