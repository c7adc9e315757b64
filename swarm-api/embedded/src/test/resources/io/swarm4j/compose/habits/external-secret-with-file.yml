# warning: secrets.recipe.file: dropped
services:
  written:
    image: bakery/oven:4
    secrets: [{source: recipe, target: r}]
  meant:
    image: bakery/oven:4
    secrets: [{source: formula, target: r}]
secrets:
  recipe: {external: true, name: sourdough, file: not-there.txt}
  formula: {external: true, name: sourdough}
