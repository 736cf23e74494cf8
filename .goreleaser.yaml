version: 2
project_name: simrun
before:
  hooks:
    - make archive-files
builds:
  # The target dist-local in the Makefile has the same flags.
  - main: ./cmd/simrun
    env: [CGO_ENABLED=0]
    flags: [-trimpath]
    tags: [release]
    ldflags: [-s -w]
    mod_timestamp: "{{ .CommitTimestamp }}"
    targets: [linux_amd64, linux_arm64, darwin_amd64, darwin_arm64, windows_amd64]
archives:
  # Without a version in the name, one address serves the latest release.
  - name_template: "simrun_{{ .Os }}_{{ .Arch }}"
    format_overrides:
      - goos: windows
        formats: [zip]
    files:
      - src: .archive
        dst: .
checksum:
  name_template: checksums.txt
changelog:
  disable: true
release:
  draft: true
