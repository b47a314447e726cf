# Copy this file to .github/workflows/worker.yml, and put the redeliver wheel into vendor/.
name: Worker
on: [push, pull_request]
permissions:
  contents: read

jobs:
  worker:
    runs-on: ubuntu-latest
    timeout-minutes: 15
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
      - name: Test the worker
        run: redeliver test --out found --seconds 600 --effects-in 'paid:{}' -- python3 worker.py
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
