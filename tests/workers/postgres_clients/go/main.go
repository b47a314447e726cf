// Writes for consumer.py.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"strings"

	"github.com/jackc/pgx/v5"
)

var execModes = map[string]pgx.QueryExecMode{
	"cache_statement": pgx.QueryExecModeCacheStatement,
	"cache_describe":  pgx.QueryExecModeCacheDescribe,
	"describe":        pgx.QueryExecModeDescribeExec,
	"exec":            pgx.QueryExecModeExec,
	"simple":          pgx.QueryExecModeSimpleProtocol,
}

func write(ctx context.Context, db *pgx.Conn, mode, argument string) (int64, error) {
	add := "update by_" + mode + " set cents = cents + $1 returning cents"
	switch mode {
	case "plain":
		tag, err := db.Exec(ctx, argument)
		return tag.RowsAffected(), err
	case "row":
		var cents float64
		return 1, db.QueryRow(ctx, add, 5).Scan(&cents)
	case "batch":
		var batch pgx.Batch
		batch.Queue(add, 5)
		batch.Queue(add, 7)
		return 2, db.SendBatch(ctx, &batch).Close()
	case "copy":
		rows := pgx.CopyFromRows([][]any{{argument, 5}})
		return db.CopyFrom(ctx, pgx.Identifier{"by_copy"}, []string{"id", "cents"}, rows)
	default:
		tag, err := db.Exec(ctx, add, execModes[mode], 5)
		return tag.RowsAffected(), err
	}
}

func main() {
	ctx := context.Background()
	db, err := pgx.Connect(ctx, os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		mode, argument, _ := strings.Cut(lines.Text(), " ")
		rows, err := write(ctx, db, mode, argument)
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(rows)
	}
}
