"""Answers a question about a recording with DuckDB, as CSV with a header.

    questions.py FOLDER SQL

The question reads the macro `replies(endpoint)`, which has a row for each reply to that endpoint.
"""

import csv
import sys

import duckdb

folder: str = sys.argv[1].replace("'", "''")
db: duckdb.DuckDBPyConnection = duckdb.connect()
db.execute("SET enable_progress_bar = false")
# Comparing the start of a line spares DuckDB from extracting anything from other replies.
db.execute(f"""
    CREATE MACRO replies(endpoint) AS TABLE
    SELECT filename AS epoch, json
    FROM read_ndjson_objects('{folder}/*.zst', compression = 'zstd', filename = true)
    WHERE starts_with(json, '{{"reply":{{"endpoint":"' || endpoint || '"')
""")
db.execute(sys.argv[2])
csv.writer(sys.stdout, lineterminator="\n").writerows(
    [[column[0] for column in db.description], *db.fetchall()]
)
