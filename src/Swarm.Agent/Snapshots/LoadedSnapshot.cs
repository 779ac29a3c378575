using Swarm.Agent.Wire;
using Swarm.Core.Messages;

namespace Swarm.Agent.Snapshots;

/// <summary>A stable snapshot, verified and decoded. The owners of its campaigns have yet to be verified.</summary>
/// <param name="Image">The core's state.</param>
/// <param name="Campaigns">The campaigns of the image, with their changes.</param>
/// <param name="Host">The state outside the core.</param>
internal sealed record LoadedSnapshot(StateImage Image, IReadOnlyList<SavedCampaign> Campaigns, HostState Host);
