namespace Swarm.Agent.Security.Tls;

/// <summary>An incoming request to authenticate.</summary>
/// <param name="Connection">The connection's items.</param>
/// <param name="Caller">The remote address, for logging.</param>
/// <param name="Method">The method or path, for logging.</param>
internal readonly record struct IncomingRequest(IDictionary<object, object?> Connection, string Caller, string Method);
