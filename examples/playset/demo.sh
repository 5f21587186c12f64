#!/bin/sh
# Roll playset.yml out on three throw-away SSH hosts: the revision in good/, then the one in bad/, then a rollback.
#
#     PYTHON=.venv/bin/python examples/playset/demo.sh [NEW_DIRECTORY]
set -eu
here=$(cd "$(dirname "$0")" && pwd)
python=$("${PYTHON:-python3}" -c 'import sys; print(sys.executable)')
directory=${1:-$(mktemp -d)/playset}
mkdir "$directory"
cd "$directory"
mkdir .pyplay repository
cp "$here/playset.yml" .
export ANSIBLE_INVENTORY=hosts/inventory.ini PYPLAY_KEY="a key for this demonstration only"

pyplay() {
    printf '\n### pyplay %s\n' "$*"
    "$python" -m pyplay "$@"
}
commit() {
    printf '\n### commit the %s revision\n' "$1"
    cp -R "$here/$1/." repository
    git -C repository add --all
    git -C repository -c user.name=demo -c user.email=demo@example.com commit --quiet --message "The $1 revision"
}

mkfifo ready
"$python" "$here/../embedded_hosts.py" --hosts 3 --dir hosts >ready &
hosts=$!
trap 'kill $hosts; wait $hosts' EXIT
read -r _ <ready
git init --quiet --initial-branch=main repository

commit good
pyplay playset sync

commit bad
pyplay playset status                # notices the commit
pyplay playset sync || test $? = 1   # stops at the canary

pyplay playset rollback --prune      # without --prune, the sync only names banner.txt
pyplay playset sync
pyplay playset history
printf '\nThe hosts and the ledger are in %s.\n' "$PWD"
