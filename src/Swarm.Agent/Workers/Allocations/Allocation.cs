using Swarm.Agent.Workers.Pool;
using Swarm.Core.Local.Pilots;

namespace Swarm.Agent.Workers.Allocations;

/// <summary>What a group knows of one allocation, beyond its stored <see cref="WorkerGrant"/>.</summary>
internal sealed class Allocation(WorkerGrant grant, long since)
{
    internal string Name => grant.Id;

    internal WorkerPool.AllocationUse Use { get; } =
        new() { HasWorked = grant.Began is not null, IsPermanent = grant.IsPermanent };

    internal PilotStage Stage { get; set; } = PilotStage.Queued;

    internal string Note { get; set; } = "";

    /// <summary>When it was submitted. An earlier listing cannot have it.</summary>
    internal long SubmittedAt { get; set; } = since;

    /// <summary>When it was last seen in the queue, or with a worker.</summary>
    internal long SeenAt { get; set; } = since;

    /// <summary>Its submission or its stop, while that runs.</summary>
    internal Task Work { get; set; } = Task.CompletedTask;

    /// <summary>Canceled when it is to be stopped.</summary>
    internal CancellationTokenSource Ending { get; } = new();

    /// <summary>Whether the batch system no longer has its job.</summary>
    internal bool IsGone { get; set; }

    /// <summary>Says that the batch system has suspended its job; null if it has not.</summary>
    internal string? Suspension { get; set; }

    /// <summary>Whether an attempt waits for one of its workers to return.</summary>
    internal bool IsAwaited { get; set; }

    /// <summary>Why the last listing said that it can never start; null if it may.</summary>
    internal string? Obstacle { get; set; }

    /// <summary>Whether its submission was refused, or it can never start.</summary>
    internal bool IsRefused { get; set; }

    /// <summary>The most workers that it has had at once.</summary>
    internal int MostWorkers { get; set; }

    /// <summary>Says that some of its nodes have not connected; null if all have, or none.</summary>
    internal string? Shortage { get; set; }

    /// <summary>Until when its nodes without a worker have been counted as idle.</summary>
    internal long CountedAt { get; set; } = since;

    /// <summary>Whether the time that it ran while the agent was down has been counted.</summary>
    internal bool IsGapCounted { get; set; }

    /// <summary>Whether stopping it has failed, as its note says.</summary>
    internal bool IsStuck { get; set; }

    internal PilotSnapshot Snapshot => new(AgentId.Parse(Name), Use.IsPermanent, Stage);
}
