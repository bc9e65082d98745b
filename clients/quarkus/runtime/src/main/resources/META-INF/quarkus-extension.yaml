name: Gramme
metadata:
  keywords: [gramme, key-value, nosql, cache]
  categories: [data, reactive]
  status: preview
  config: [quarkus.gramme.]
