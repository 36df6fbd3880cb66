"""Runs a command and prints its time and memory.

    measure.py OUTPUT COMMAND…

Prints one line of JSON: seconds by the clock, seconds of all processors, the largest resident set in
bytes, and the exit status. What the command prints goes to the file OUTPUT.
"""

import json
import os
import subprocess
import sys
import time

output, command = sys.argv[1], sys.argv[2:]
with open(output, "wb") as sink:
    start = time.perf_counter()
    # RUSAGE_CHILDREN would include the children of a wrapper script that started this interpreter.
    _, status, used = os.wait4(subprocess.Popen(command, stdout=sink).pid, 0)
    wall = time.perf_counter() - start
print(json.dumps({
    "wall": wall,
    "cpu": used.ru_utime + used.ru_stime,
    "memory": used.ru_maxrss * 1024,
    "status": os.waitstatus_to_exitcode(status),
}))
