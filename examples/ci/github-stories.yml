# Copy this file to .github/workflows/stories.yml, and put the redeliver wheel into vendor/.
# Stories are simulated, so this job needs no sandbox and no namespaces.
name: Stories
on: [push, pull_request]
permissions:
  contents: read

jobs:
  stories:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v7
        with:
          python-version: "3.15"
      - name: Install redeliver
        run: pip install --no-index --find-links vendor redeliver
      - name: Run each story with its own faults
        run: redeliver run stories/ --out found/run
      # Remove --only to try every kind of fault.
      - name: Try a crash at every step of each story
        if: ${{ !cancelled() }}
        run: redeliver explore stories/ --only crash --out found/explore
      - name: Keep the JUnit files, the pages and the repaired stories
        if: always()
        uses: actions/upload-artifact@v7
        with:
          name: redeliver
          path: found
