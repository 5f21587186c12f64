#!/bin/sh
echo "$(id -un):$#:$*:$V"
