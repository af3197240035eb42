# needs: --enable-leader-migration=true
apiVersion: controllermanager.config.k8s.io/v1
kind: LeaderMigrationConfiguration
leaderName: migration
controllerLeaders:
- name: node-route-controller
  component: cloud-controller-manager
