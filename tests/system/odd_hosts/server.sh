#!/bin/sh
cd /
nohup sleep "$1" >/dev/null 2>&1 &
test ! -e /run/slowly || sleep 1 # ansible-core hangs up on a server that is not quick enough
echo started
