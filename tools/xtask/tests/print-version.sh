#!/bin/sh
# Stands in for a program that is linked to this file: prints the first line of PROGRAM.version.
read -r version <"$0.version"
echo "$version"
