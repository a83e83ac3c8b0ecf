# build_site.py runs mkdocs with this file. Each page needs a line under `nav`.
site_name: Raftlab
use_directory_urls: false
theme:
  name: material
  custom_dir: theme
  font: false  # it would come from another host
  features: [navigation.tabs, navigation.sections]
extra_css: [manual.css]
extra:
  has_lab: !ENV HAS_LAB
plugins:
  - search:
      separator: '[\s\-:,./()=]+'
markdown_extensions:
  - md_in_html
  - pymdownx.highlight
  - pymdownx.superfences
  - sane_lists
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}  # as on GitHub

nav:
  - Home: README.md
  - Guides:
      - Get started:
          - tutorial.md
          - installing.md
      - Learn and teach Raft:
          - lab.md
          - grading.md
          - mit.md
          - teaching.md
      - Find bugs and measure:
          - hunting.md
          - checking.md
          - measure.md
          - performance.md
      - Use the C++ library:
          - runtime.md
          - database.md
          - versions.md
          - embedding.md
      - Use the server:
          - server/README.md
          - server/clients.md
          - server/cluster-clients.md
          - server/queues.md
          - server/memory.md
          - server/caching.md
          - server/migrating.md
      - Operate the server:
          - server/deploying.md
          - server/security.md
          - server/users.md
          - server/kubernetes.md
          - server/monitoring.md
          - server/operating.md
          - server/regions.md
          - server/recovering.md
          - server/undoing.md
  - Reference:
      - General:
          - contents.md  # docs/README.md, whose name the home page has
          - generated/flags.md
          - glossary.md
          - reference/installing.md
          - upgrading.md
          - CHANGELOG.md
      - Learn and teach Raft:
          - demo.md
          - questions.md
          - scenarios.md
          - conditions.md
          - trace.md
          - reference/lab.md
          - reference/grading.md
          - reference/mit.md
          - grading-protocol.md
      - Find bugs and measure:
          - reference/hunting.md
          - reference/histories.md
          - reference/torment.md
          - reference/measure.md
          - generated/benchmarks.md
          - reference/benchmarks.md
          - reference/alternatives.md
      - Use the C++ library:
          - reference/runtime.md
          - reference/embedding.md
          - generated/api.md
          - generated/errors.md
      - Use the server:
          - generated/commands.md
          - server/commands.md
          - reference/clients.md
          - reference/queues.md
          - reference/eviction.md
          - reference/migrating.md
      - Operate the server:
          - server/troubleshooting.md
          - server/configuration.md
          - reference/operations.md
          - reference/users.md
          - reference/kubernetes.md
          - reference/monitoring.md
          - generated/metrics.md
          - generated/events.md
  - Internals:
      - ARCHITECTURE.md
      - CONTRIBUTING.md
      - testing.md
      - specification.md
      - generated/paper-map.md
      - generated/mutants.md
