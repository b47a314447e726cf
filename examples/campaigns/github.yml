# Runs a campaign as a GitHub Actions matrix. Copy this file to .github/workflows/, and set PACKAGE
# to the path of redeliver's Debian package in your repository.
name: campaign
on:
  workflow_dispatch:
  schedule:
    - cron: "17 2 * * *"
permissions:
  contents: read
env:
  PACKAGE: ./vendor/redeliver.deb

jobs:
  shard:
    runs-on: ubuntu-24.04
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8]
    env:
      SHARD: ${{ matrix.shard }}/${{ strategy.job-total }}
    steps:
      - uses: actions/checkout@v4
      - run: sudo apt-get install --yes "$PACKAGE"
      # "Re-run failed jobs" continues the journal of the previous attempt.
      - uses: actions/cache/restore@v5
        with:
          path: shards
          key: journal-${{ github.run_id }}-${{ matrix.shard }}-${{ github.run_attempt }}
          restore-keys: journal-${{ github.run_id }}-${{ matrix.shard }}-
      - run: redeliver run standard --seeds 10000000 --shard "$SHARD" --out shards
        # This is below GitHub's limit for a job, so that there is time to save the journal.
        timeout-minutes: 340
      - uses: actions/cache/save@v5
        if: failure() || cancelled()
        with:
          path: shards
          key: journal-${{ github.run_id }}-${{ matrix.shard }}-${{ github.run_attempt }}
      - uses: actions/upload-artifact@v4
        with:
          name: shard-${{ matrix.shard }}
          path: shards
          overwrite: true

  merge:
    needs: shard
    # A skipped job counts as a passed check, so run even if a shard has failed. The merge then fails.
    if: ${{ !cancelled() }}
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v4
      - run: sudo apt-get install --yes "$PACKAGE"
      - uses: actions/download-artifact@v8
        with:
          pattern: shard-*
          path: shards
      - run: redeliver merge shards --out report
      - uses: actions/upload-artifact@v4
        if: ${{ !cancelled() }}
        with:
          name: report
          path: report
          overwrite: true
