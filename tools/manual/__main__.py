"""`python -m manual`: writes the generated pages into docs/reference."""

from manual.pages import FOLDER, write

write(FOLDER)
