apiVersion: v2
name: gramme
description: An always-writable, replicated key-value store that follows the size of its StatefulSet
type: application
version: 0.9.0
appVersion: 0.9.0
