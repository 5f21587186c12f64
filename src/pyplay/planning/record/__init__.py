"""Turn what tasks do and read into the ledger's records.

Workers examine each module call (`recording`) and log what each task reads (`task_reads`). They only read the ledger.
The controller writes the claims (`ledger_recorder`), what was read for them (`read_records`), and which run last wanted
them (`last_wanted`). An apply writes an intent before each change, so `recovery` can find a change that was cut off.
"""
