# Copy this file to .github/workflows/application.yml, and put the redeliver wheel into vendor/.
name: Application
on: [push, pull_request]
permissions:
  contents: read

jobs:
  application:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v7
        with:
          python-version: "3.15"
      - name: Install redeliver and the application's libraries
        run: |
          pip install --no-index --find-links vendor redeliver
          pip install --requirement requirements.txt
      - name: Allow the namespaces of redeliver's sandbox
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - name: Test the application
        # For an API with a database, add: --postgres empty --flow 'sh flow.sh {key}'
        run: redeliver test --out found --seconds 600 --procfile Procfile
      - name: Show the findings
        if: always() && hashFiles('found/summary.md') != ''
        run: |
          cat found/summary.md >> "$GITHUB_STEP_SUMMARY"
          cat found/annotations.txt
      # The folder has rows of the data that you test with, above all in evidence.jsonl.gz.
      - name: Keep the JUnit file and the pages
        if: always()
        uses: actions/upload-artifact@v7
        with:
          name: redeliver
          path: found
