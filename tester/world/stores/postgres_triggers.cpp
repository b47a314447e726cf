#include "tester/world/stores/postgres_triggers.h"

namespace redeliver::tester {

const char* const postgres_triggers = R"sql(
-- The kinds of entry:
--   row       a write. A version is the row's ctid and xmin.
--   dropping  a row of a table that the current statement may drop.
--   ddl       the schema may have changed. For the refresh of a materialized view, rel is set.
--   unseen    rows may have changed without an entry.
create unlogged table information_schema.redeliver_log (
    kind text, rel oid, shape text, old_row text, new_row text, old_version text, new_version text,
    at timestamptz default clock_timestamp());

-- The rows of each small table, in the order in which a scan returned them at the start.
create unlogged table information_schema.redeliver_order (rel oid, scanned text[]);

create view information_schema.redeliver_tables as
select c.oid rel, relkind, relispopulated, relname, nspname,
    (select bool_and(tgenabled = 'A' and tgisinternal) from pg_trigger
     where tgrelid = c.oid and tgname in ('!redeliver_row', '!redeliver_truncate')) is_logged
from pg_class c join pg_namespace n on n.oid = relnamespace
where relkind in ('r', 'm', 'p') and relpersistence <> 't' and nspname not in ('pg_catalog', 'information_schema');

create function information_schema.redeliver_is_quiet() returns boolean language sql as
$$ select coalesce(current_setting('redeliver.quiet', true), '') = 'on' $$;

create function information_schema.redeliver_is_locked(oid) returns boolean language sql as $$
select exists (select from pg_locks l join pg_database d on d.oid = l.database
               where relation = $1 and mode = 'AccessExclusiveLock' and datname = current_database()) $$;

-- The name for people, and then each column after two flags, with chr(1) between the parts.
create function information_schema.redeliver_shape(oid) returns text language plpgsql stable as $$
begin
    return concat(
        (select case when nspname in ('public', 'pg_catalog') then '' else nspname || '.' end || relname
         from pg_class c join pg_namespace n on n.oid = relnamespace where c.oid = coalesce(pg_partition_root($1)::oid, $1)),
        (select string_agg(chr(1)
             || case when attnum = any((select conkey from pg_constraint where conrelid = $1 and contype = 'p')::int2[]) then 'k'
                     when attgenerated <> '' then 'g' else '-' end
             || case atttypid when 'bool'::regtype then 'b' when 'bpchar'::regtype then 'c' else '-' end
             || attname, '' order by attnum)
         from pg_attribute where attrelid = $1 and attnum > 0 and not attisdropped));
end $$;

-- The expression for the text of the row `t`, as a trigger sees it: without the values of virtual columns.
create function information_schema.redeliver_row(oid) returns text language sql stable as $$
select concat('row(', string_agg(case attgenerated when 'v' then 'null' else format('t.%I', attname) end, ', ' order by attnum), ')::text')
from pg_attribute where attrelid = $1 and attnum > 0 and not attisdropped $$;

create function information_schema.redeliver_log_all(rel regclass, kind text, side text) returns void language plpgsql as $$
begin
    execute format('insert into information_schema.redeliver_log (kind, rel, shape, %1$s_row, %1$s_version)
                    select $1, $2, $3, %3$s, concat(t.ctid, t.xmin) from only %2$s t', side, rel, information_schema.redeliver_row(rel))
    using kind, rel, information_schema.redeliver_shape(rel);
end $$;

create function information_schema.redeliver_on_write() returns trigger language plpgsql as $$
declare
    old_version text;
    new_version text;
begin
    if information_schema.redeliver_is_quiet() then return null; end if;
    if tg_op = 'TRUNCATE' then
        perform information_schema.redeliver_log_all(tg_relid, 'row', 'old');
        -- TRUNCATE also removes the rows that are newer than the transaction's snapshot.
        insert into information_schema.redeliver_log (kind)
        select 'unseen' where current_setting('transaction_isolation') !~ 'committed';
        return null;
    end if;
    if tg_op <> 'INSERT' then old_version = concat(old.ctid, old.xmin); end if;
    if tg_op <> 'DELETE' then new_version = concat(new.ctid, new.xmin); end if;
    insert into information_schema.redeliver_log
    values ('row', tg_relid, information_schema.redeliver_shape(tg_relid), old::text, new::text, old_version, new_version);
    return null;
end $$;

-- Gives new tables their triggers, and enables those that a client has disabled. Triggers fire in
-- the order of their names. As a replica, this does not fire the user's event triggers.
create function information_schema.redeliver_attach(logs_rows boolean) returns void language plpgsql
set redeliver.quiet = 'on' set session_replication_role = replica set client_min_messages = error as $$
declare
    t record;
begin
    for t in select rel::regclass, is_logged from information_schema.redeliver_tables where relkind = 'r' and is_logged is not true loop
        begin
            if t.is_logged is null then
                execute format('create trigger "!redeliver_row" after insert or update or delete on %1$s
                                for each row execute function information_schema.redeliver_on_write();
                                create trigger "!redeliver_truncate" before truncate on %1$s
                                execute function information_schema.redeliver_on_write()', t.rel);
                if logs_rows then perform information_schema.redeliver_log_all(t.rel, 'row', 'new'); end if;
            end if;
            execute format('alter table %s enable always trigger "!redeliver_row", enable always trigger "!redeliver_truncate"', t.rel);
            update pg_trigger set tgisinternal = true where tgrelid = t.rel and tgname ~ '^!redeliver_';
        exception when feature_not_supported or wrong_object_type then
            -- An extension refuses triggers on this table, so it is compared.
            null;
        end;
    end loop;
end $$;

-- PostgreSQL does not yet say which tables the statement is about, so this looks for their names.
create function information_schema.redeliver_before_ddl() returns event_trigger language plpgsql as $$
declare
    callers text;
    statements text;
    words text;
begin
    if information_schema.redeliver_is_quiet() then return; end if;
    get diagnostics callers = pg_context;
    select string_agg(hit[1], ' ') into statements
    from regexp_matches(coalesce(substring(callers from 'SQL statement "[^\n]*'), '') || ';' || current_query(),
                        case tg_tag when 'ALTER TABLE' then 'alter\s+table([^;]*)able\s+trigger\s+all'
                                    else replace(tg_tag, ' ', '\s+') || '([^;]*)' end, 'gi') hit;
    if statements is null then return; end if;
    words = regexp_replace(' ' || lower(statements) || ' ', '\W+', ' ', 'g');
    declare
        named oid[] = array(
            select distinct coalesce(part.relid::oid, rel)
            from (select rel from information_schema.redeliver_tables
                  where strpos(words, regexp_replace(' ' || lower(case tg_tag when 'DROP SCHEMA' then nspname else relname end) || ' ', '\W+', ' ', 'g')) > 0
                      and (tg_tag = 'DROP SCHEMA' or strpos(words, ' ' || lower(nspname) || ' ') > 0 or statements !~ '^[^,]*\.[^,]*$')
                  offset 0) t
            left join pg_partition_tree(rel) part on true);
    begin
        if tg_tag = 'ALTER TABLE' then
            -- Only a superuser may disable an internal trigger.
            update pg_trigger set tgisinternal = false where tgrelid = any(named) and tgname ~ '^!redeliver_';
        else
            perform information_schema.redeliver_log_all(rel, 'dropping', 'old')
            from information_schema.redeliver_tables where rel = any(named) and is_logged order by rel;
        end if;
    end;
end $$;

create function information_schema.redeliver_after_ddl() returns event_trigger language plpgsql as $$
begin
    if information_schema.redeliver_is_quiet() then return; end if;
    if tg_event = 'table_rewrite' then
        insert into information_schema.redeliver_log (kind)
        select 'unseen' from information_schema.redeliver_tables where rel = pg_event_trigger_table_rewrite_oid();
    elsif tg_tag = 'REFRESH MATERIALIZED VIEW' then
        insert into information_schema.redeliver_log (kind, rel) select 'ddl', objid from pg_event_trigger_ddl_commands();
    else
        insert into information_schema.redeliver_log (kind) values ('ddl');
        perform information_schema.redeliver_attach(true);
    end if;
end $$;

create function information_schema.redeliver_start() returns void language plpgsql as $$
declare
    small regclass;
begin
    delete from information_schema.redeliver_order;
    for small in select rel from information_schema.redeliver_tables
                 where case when is_logged and not information_schema.redeliver_is_locked(rel)
                            then pg_relation_size(rel) > 0 and pg_table_size(rel) <= 131072 end loop
        execute format('insert into information_schema.redeliver_order
                        select $1, array_agg(%s) from only %s t having count(*) > 1',
                       information_schema.redeliver_row(small), small) using small;
    end loop;
    delete from information_schema.redeliver_log;
end $$;

create function information_schema.redeliver_sequences() returns table (name regclass, next_value bigint, step bigint)
language plpgsql as $$
declare
    s record;
begin
    for s in select q.* from pg_sequence q join pg_class c on c.oid = seqrelid
             where relpersistence <> 't' and c.oid not in (
                 select relation from pg_locks where relation is not null and mode in ('ShareRowExclusiveLock', 'AccessExclusiveLock')) loop
        return query execute format('select $1, greatest($3, least($4, last_value::numeric + is_called::int * $2))::bigint, $2 from %s',
                                    s.seqrelid::regclass)
        using s.seqrelid::regclass, s.seqincrement, s.seqmin, s.seqmax;
    end loop;
end $$;

-- Nothing vacuums the log, and each reading scans it.
create function information_schema.redeliver_shrink_log() returns void language plpgsql as $$
begin
    if pg_relation_size('information_schema.redeliver_log') <= 131072 then return; end if;
    lock information_schema.redeliver_log nowait;
    if not exists (select from information_schema.redeliver_log) then truncate information_schema.redeliver_log; end if;
exception when lock_not_available then
    return;
end $$;

-- Deletes the extra rows, which are probably at the hints, and inserts the missing ones.
create function information_schema.redeliver_replace_rows(target regclass, extra text[], hints tid[], missing text[])
returns void language plpgsql as $$
declare
    search text;
    all_rows text[];
    row_text text = information_schema.redeliver_row(target);
    first_order text[] = (select scanned from information_schema.redeliver_order where rel = target);
    insertion text = (
        select format('insert into %1$s (%2$s) overriding system value select %3$s from (select unnest($1)::%1$s r offset 0) t',
                      target, string_agg(quote_ident(attname), ', '), string_agg(format('(r).%I', attname), ', '))
        from pg_attribute where attrelid = target and attnum > 0 and not attisdropped and attgenerated = '');
begin
    foreach search in array array['t.ctid = any($2)', 'true'] loop
        exit when cardinality(extra) = 0;
        execute format('
            with wanted as (select r, count(*) copies from unnest($1) r group by r),
                 present as (select t.ctid id, w.copies, row_number() over (partition by w.r) n
                             from only %1$s t join wanted w on w.r = %3$s where %2$s),
                 deleted as (delete from only %1$s t where t.ctid = any(array(select id from present where n <= copies))
                             returning %3$s r)
            select array(select unnest($1) except all select r from deleted)', target, search, row_text)
        into extra using extra, hints;
    end loop;
    if cardinality(missing) = 0 then return; end if;
    execute insertion using missing;
    if first_order is null then return; end if;
    -- A query with LIMIT but no ORDER BY should pick the same row in every trial.
    set local redeliver.quiet = 'on';
    execute format('
        with deleted as (delete from only %s t returning %s r)
        select array_agg(r order by n, r)
        from deleted left join (select r, min(n) n from unnest($1) with ordinality o (r, n) group by r) o using (r)', target, row_text)
    into all_rows using first_order;
    execute insertion using all_rows;
    set local redeliver.quiet = 'off';
end $$;

-- Suspends all that would react to the undo even in a replica: triggers, rules, and a publication's demand for a key.
-- ALTER TABLE would wait for locks, so this changes the catalog, and changes it back before any client can see that.
create function information_schema.redeliver_revert(target regclass, extra text[], hints tid[], missing text[])
returns void language plpgsql as $$
declare
    triggers jsonb = (select jsonb_object_agg(oid, tgenabled) from pg_trigger
                      where tgrelid = target and tgenabled in ('A', 'R') and tgname !~ '^!redeliver_');
    rules jsonb = (select jsonb_object_agg(oid, ev_enabled) from pg_rewrite where ev_class = target and ev_enabled in ('A', 'R'));
    own_identity "char" = (select relreplident from pg_class where oid = target);
    lacks_key boolean = exists (select from pg_publication) and own_identity <> 'f' and pg_get_replica_identity_index(target) is null;
    suspends boolean = triggers is not null or rules is not null or lacks_key;
begin
    if suspends then
        update pg_trigger set tgenabled = 'D' where tgrelid = target and triggers ? oid::text;
        update pg_rewrite set ev_enabled = 'D' where ev_class = target and rules ? oid::text;
        -- Any update of this row makes the server read the table's definition again.
        update pg_class set relreplident = case when lacks_key then 'f' else own_identity end where oid = target;
    end if;
    perform information_schema.redeliver_replace_rows(target, extra, hints, missing);
    if suspends then
        update pg_trigger set tgenabled = triggers ->> oid::text where tgrelid = target and triggers ? oid::text;
        update pg_rewrite set ev_enabled = rules ->> oid::text where ev_class = target and rules ? oid::text;
        update pg_class set relreplident = own_identity where oid = target;
    end if;
end $$;

-- A row has the same text whatever the client's role and settings are.
do $$
declare
    name text;
begin
    foreach name in array array['on_write', 'before_ddl', 'after_ddl'] loop
        execute format('alter function information_schema.redeliver_%s security definer
                        set search_path from current set DateStyle from current set IntervalStyle from current
                        set TimeZone from current set extra_float_digits from current set bytea_output from current
                        set standard_conforming_strings from current', name);
    end loop;
end $$;

set local redeliver.quiet = 'on';
create event trigger redeliver_before on ddl_command_start when tag in ('DROP TABLE', 'DROP SCHEMA', 'ALTER TABLE')
    execute function information_schema.redeliver_before_ddl();
create event trigger redeliver_after on ddl_command_end execute function information_schema.redeliver_after_ddl();
create event trigger redeliver_rewrite on table_rewrite execute function information_schema.redeliver_after_ddl();
-- pg_dump leaves out the members of an extension.
do $$
declare
    name text;
begin
    foreach name in array array['redeliver_before', 'redeliver_after', 'redeliver_rewrite'] loop
        execute format('alter event trigger %1$s enable always; alter extension plpgsql add event trigger %1$s', name);
    end loop;
end $$;
)sql";

}  // namespace redeliver::tester
