apiVersion: apiserver.config.k8s.io/v1beta1
kind: AuthenticationConfiguration
jwt:
- issuer:
    url: https://127.0.0.1:8443
    audiences: [lab]
  claimMappings:
    username:
      claim: sub
      prefix: "lab:"
