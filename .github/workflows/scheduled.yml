# The release check with full-size campaigns. Each run has a new seed, and the command in its log repeats the run.
name: Scheduled

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  release-check:
    uses: ./.github/workflows/release-check.yml
    with:
      options: --full --seed ${{ github.run_number }}
