billet_config: {node: {name: lazy}
