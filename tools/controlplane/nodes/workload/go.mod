module bayplan.dev/controlplane/workload

go 1.27.0
