using Swarm.Core.Messages;

namespace Swarm.Core.Queries;

/// <summary>What a call needs to know of its service. Calls are named by their indexes.</summary>
/// <param name="Service">The service's open attempt.</param>
/// <param name="Changed">The last earlier call that has changed the service; -1 for none.</param>
/// <param name="FirstOpen">The first call whose result the log lacks.</param>
public sealed record ServiceTurn(RunOrder Service, int Changed, int FirstOpen);
