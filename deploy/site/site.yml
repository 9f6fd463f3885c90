# The settings of Zensical. build.py adds the name, the address and the navigation.
docs_dir: pages
site_dir: site
extra_css: [site.css]
extra_javascript: [site.js]
validation: {invalid_links: true, invalid_link_anchors: true}

theme:
  font: false # the site loads nothing from other hosts
  favicon: logo.svg
  logo: logo.svg
  features:
    - content.code.copy
    - content.tabs.link # the chosen language holds on every page
    - navigation.footer
    - navigation.indexes
    - navigation.prune
    - navigation.tabs
    - search.highlight
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default}
    - {media: "(prefers-color-scheme: dark)", scheme: slate}

markdown_extensions:
  - tables
  - toc:
      permalink: true
      slugify: {object: pymdownx.slugs.slugify, kwds: {case: lower}} # as on GitHub
  - pymdownx.blocks.tab: {alternate_style: true}
  - pymdownx.highlight:
      pygments_lang_class: true
      extend_pygments_lang: [{name: console, lang: sh}] # its blocks have no prompts
  - pymdownx.superfences
