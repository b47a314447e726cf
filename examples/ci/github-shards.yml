# Copy this file to .github/workflows/shards.yml, and put the redeliver wheel into vendor/.
name: Worker in shards
on: [push, pull_request]
permissions:
  contents: read

jobs:
  shard:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    strategy:
      # The merge needs every shard, also after one has found a violation.
      fail-fast: false
      matrix:
        shard: [1, 2, 3]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v7
        with:
          python-version: "3.15"
      - name: Install redeliver and the worker's libraries
        run: |
          pip install --no-index --find-links vendor redeliver
          pip install --requirement requirements.txt
      - name: Allow the namespaces of redeliver's sandbox
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - name: Try one part of the faults
        # For an application, take the command from github-application.yml.
        run: redeliver test --shard "$SHARD" --out shards --seconds 600 --effects-in 'paid:{}' -- python3 worker.py
        env:
          SHARD: ${{ matrix.shard }}/${{ strategy.job-total }}
      - name: Keep the shard's folder
        if: always()
        uses: actions/upload-artifact@v7
        with:
          name: shard-${{ matrix.shard }}
          path: shards
          overwrite: true

  merge:
    needs: shard
    if: always()
    runs-on: ubuntu-latest
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v7
        with:
          python-version: "3.15"
      - name: Install redeliver
        run: pip install --no-index --find-links vendor redeliver
      - uses: actions/download-artifact@v8
        with:
          pattern: shard-*
          path: shards
      - name: Merge the shards
        run: redeliver merge shards --out found
      - name: Show the findings
        if: always() && hashFiles('found/summary.md') != ''
        run: |
          cat found/summary.md >> "$GITHUB_STEP_SUMMARY"
          cat found/annotations.txt
      - name: Keep the JUnit file and the pages
        if: always()
        uses: actions/upload-artifact@v7
        with:
          name: redeliver
          path: found
          overwrite: true
