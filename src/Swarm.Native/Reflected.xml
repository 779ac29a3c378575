<!-- The types that are used through reflection, which the compiler would otherwise trim. -->
<linker>
  <!-- Settings: KnownKeys and the configuration binder. -->
  <assembly fullname="Swarm.Agent">
    <type fullname="Swarm.Agent.Configuration.*Options" />
  </assembly>
  <assembly fullname="Swarm.Plugins">
    <type fullname="Swarm.Plugins.*Options" />
  </assembly>

  <!-- Messages: WireShape, GuardedMethod, gRPC reflection and protobuf's JSON. -->
  <assembly fullname="Swarm.Protocol">
    <type fullname="Swarm.Protocol.V1.*" />
    <type fullname="Swarm.Protocol.WorkerLink.*" />
  </assembly>
  <assembly fullname="Grpc.HealthCheck" />
  <assembly fullname="Grpc.Reflection" />
</linker>
