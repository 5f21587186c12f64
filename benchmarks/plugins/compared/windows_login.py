"""A fake Windows SSH server: it splits the command line by Windows rules, and expands nothing."""

import os
import re

words, quoted = [""], False
for slashes, quote, other in re.findall(r'(?s)(\\*)(")|(.)', os.environ["SSH_ORIGINAL_COMMAND"]):
    if quote:
        words[-1] += slashes[: len(slashes) // 2] + quote * (len(slashes) % 2)
        quoted ^= len(slashes) % 2 == 0
    elif other == " " and not quoted:
        words.append("")
    else:
        words[-1] += other
os.execvp(words[0], words)
