"""What the rule `evenOut` knows: which Deployments are piled up, and which nodes are left empty on purpose."""
