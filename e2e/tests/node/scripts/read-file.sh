#!/usr/bin/env bash
printf '{"text": "%s"}' "$(cat "$1")"
