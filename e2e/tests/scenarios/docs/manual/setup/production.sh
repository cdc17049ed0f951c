#!/usr/bin/env bash
# The policy example also needs a pending plan that deletes a database.
exec bash "${0%/*}/holds.sh"
