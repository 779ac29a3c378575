using Swarm.Core.Primitives;
using Swarm.Protocol;

namespace Swarm.Agent.Wire;

/// <summary>Finds the features of an activity that a swarm's active protocol lacks.</summary>
internal static class LaterFeatures
{
    private static readonly (Feature Feature, int Protocol)[] s_all =
    [
        .. Feature.ExactActivities.Select(feature => (feature, ProtocolVersion.ExactActivities)),
        .. Feature.Pipelines.Select(feature => (feature, ProtocolVersion.Pipelines)),
        .. Feature.Waits.Select(feature => (feature, ProtocolVersion.Waits)),
        (Feature.Functions, ProtocolVersion.AutomaticReplication),
        (Feature.WorkerGroups, ProtocolVersion.WorkerGroups),
        .. Feature.StartControls.Select(feature => (feature, ProtocolVersion.StartControls)),
        (Feature.RaisedWalltimes, ProtocolVersion.RaisedWalltimes),
        (Feature.StorageCommands, ProtocolVersion.StorageCommands),
        (Feature.AutomaticLimits, ProtocolVersion.InputSizes),
    ];

    /// <summary>The first such feature with the protocol that it needs; null if there is none.</summary>
    internal static (string Description, int Protocol)? Find(IReadOnlyList<ActivitySpec> activities, int active)
    {
        foreach ((Feature feature, int protocol) in s_all)
        {
            if (active < protocol && activities.Any(feature.IsUsedByActivity!))
            {
                return (feature.Description, protocol);
            }
        }

        return null;
    }
}
