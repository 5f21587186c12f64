#!/usr/bin/python
"""A module that reports the name of its collection."""

import json
import sys

json.dump({"changed": False, "msg": "own.two"}, sys.stdout)
