"""The auditor's rules for a whole cluster over hours. Like `controlplane.judge`, they share no code with Bayplan."""
