# .github/workflows/upgrade-gate.yaml
#
# Put a bundle of every control plane node where the job can fetch it, and run
# this workflow with the target Kubernetes version. The job fails if the
# audit is blocked or incomplete. All findings appear on the code-scanning page.
name: upgrade gate
on:
  workflow_dispatch:
    inputs:
      target:
        description: Kubernetes version to upgrade to, e.g. v1.35.0, or next
        default: next
        required: true
permissions:
  contents: read
  security-events: write
jobs:
  gate:
    runs-on: [self-hosted]   # with the coldplane package installed
    steps:
      - name: fetch the bundles
        run: cp /srv/coldplane/*.tar.zst .   # change this to where your bundles are
      - name: analyze
        env:
          TARGET: ${{ inputs.target }}   # a variable prevents script injection
        run: |
          coldplane analyze ./*.tar.zst --target "$TARGET" --gate \
            --report sarif=coldplane.sarif --report html=report.html --report markdown=summary.md
      - name: show the summary
        if: always()
        run: test ! -f summary.md || cat summary.md >> "$GITHUB_STEP_SUMMARY"
      - name: keep the report
        if: always()
        uses: actions/upload-artifact@v4
        with:
          name: coldplane
          path: report.html
      - name: findings on the code-scanning page
        if: always()
        uses: github/codeql-action/upload-sarif@v3
        with:
          sarif_file: coldplane.sarif
          category: coldplane
