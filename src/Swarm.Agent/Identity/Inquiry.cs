namespace Swarm.Agent.Identity;

/// <summary>An incoming request to authenticate.</summary>
/// <param name="Connection">The connection's items.</param>
/// <param name="Caller">The remote address, for logging.</param>
/// <param name="What">The method or path, for logging.</param>
internal readonly record struct Inquiry(IDictionary<object, object?> Connection, string Caller, string What);
