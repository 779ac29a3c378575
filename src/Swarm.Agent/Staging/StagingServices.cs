using Microsoft.Extensions.Logging;
using Swarm.Agent.Platform;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Staging.Outputs;
using Swarm.Agent.Staging.Reuse;
using Swarm.Agent.Staging.Transfers;
using Swarm.Agent.Storage.Content;
using Swarm.Agent.Storage.Workspaces;

namespace Swarm.Agent.Staging;

/// <summary>The components that take content from the store into workspaces, and from there to destinations.</summary>
internal sealed class StagingServices(
    DataFabric fabric, MoverCatalog movers, TimeProvider time, ILogger<DataFabric> logger)
{
    private readonly SharedModes _modes = new();

    internal DataFabric Fabric => fabric;

    /// <summary>The clock for the modification times of files.</summary>
    internal TimeProvider Time => time;

    internal ResultCache Cache { get; } = new(fabric.Store, fabric.Outside, time, logger);

    internal OutputCollector Collector { get; } = new(fabric.Store, fabric.Guard, time);

    internal RemoteSender Sender { get; } = new(movers, logger, fabric.Traffic, fabric.Servers, fabric.Owners);

    /// <summary>The results that wait for a server or for disk space.</summary>
    internal WaitingResults Waiting { get; } = new(time);

    internal OutputPublisher Publisher { get; } =
        new(fabric.Store, new(fabric.Access, fabric.Guard, fabric.Owners, fabric.Colleagues), fabric.Owners);

    internal EarlierModes EarlierModes =>
        field ??= new(fabric.Store, fabric.Owners, fabric.EarlierOwners, fabric.Colleagues, Publisher.Gate, time);

    internal SpareWorkspaces Spares { get; } = new(time);

    internal LeftoverStore Leftovers { get; } = new(fabric.Folders, time);

    internal ResumableWorkspaces Resumable { get; } = new(() => DiskFailure.FreeBytes(fabric.Folders.Runs), time);

    /// <summary>Creates the watch over the shared inputs of a workspace.</summary>
    internal InputWatch WatchFor(Workspace workspace) => new(workspace, fabric.Store, _modes, time);
}
