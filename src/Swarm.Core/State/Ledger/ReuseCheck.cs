using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

/// <summary>
/// An earlier result that matches an activity as far as the log shows. An agent has to check the rest.
/// </summary>
/// <param name="Origin">The run that produced it.</param>
/// <param name="Holder">The agent that held its outputs last.</param>
/// <param name="Candidate">What the checking agent is told.</param>
/// <param name="Spec">The activity without its resources.</param>
internal sealed record ReuseCheck(ResultOrigin Origin, AgentId Holder, ReuseCandidate Candidate, ActivitySpec Spec)
{
    private static readonly Resources s_nothing = new(0);

    /// <summary>The agents that were assigned the check and gave no answer.</summary>
    internal List<AgentId> Tried { get; } = [];

    /// <summary>The check of an activity against an earlier result.</summary>
    internal static ReuseCheck Of(
        ActivitySpec spec, ResultOrigin origin, AgentId holder, OutputManifest outputs, bool checksHost,
        bool needsOutputs)
    {
        ReuseCandidate candidate = new(origin.Activity, origin.Attempt, outputs, origin.Provenance)
        {
            ChecksHost = checksHost,
            NeedsOutputs = needsOutputs,
        };

        // The placement was the producer's to satisfy. It still counts where outputs are published at an agent.
        Placement placement = spec.Outputs.Any(output => output is DataRef.At) ? spec.Placement : Placement.Anywhere;
        return new ReuseCheck(origin, holder, candidate, spec with { Resources = s_nothing, Placement = placement });
    }

    internal static ReuseCheck Load(SnapshotReader from, ActivitySpec spec)
    {
        ReuseCheck check = Of(spec, ResultOrigin.Load(from), from.Agent(), from.Manifest(), from.Flag(), from.Flag());
        check.Tried.AddRange(from.List(from.Agent));
        return check;
    }

    internal void Save(SnapshotWriter to) => Origin.Save(to).Add(Holder).AddManifest(Candidate.Outputs)
        .Add(Candidate.ChecksHost).Add(Candidate.NeedsOutputs).AddEach(Tried, agent => to.Add(agent));
}
