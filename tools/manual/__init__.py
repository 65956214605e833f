"""Writes the generated pages of docs/reference from the code that they describe (`make docs`).

Each page has a module or package here, whose `render()` returns the page as Markdown. `pages` lists them.
`chart_schema` and `crd_outlines` write the other files that `make docs` generates.
"""
