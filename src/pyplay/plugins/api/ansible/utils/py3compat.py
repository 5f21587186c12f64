"""The process's environment, under the name that ansible-core 2.20 has removed."""

import os

environ = os.environ
