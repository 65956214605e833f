apiVersion: v2
name: bayplan
description: A scheduler extender and descheduler that place and move pods based on node contention and SLOs
type: application
version: 0.4.0
appVersion: 0.4.0
kubeVersion: ">=1.32.0-0"
keywords: [scheduler, descheduler, extender]
