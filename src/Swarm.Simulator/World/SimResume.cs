using System.Text;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Simulation.World;

/// <summary>
/// Adds resumed campaigns, checkpoints, retry policies and canceled activities to a simulation, and plays the agents'
/// part in them. An activity's output is a function of its arguments and inputs, so a wrong reuse is visible.
/// </summary>
internal sealed class SimResume(SimWorld world, Rng rng)
{
    /// <summary>The retry policy of the activities that have one.</summary>
    internal static RetryPolicy Policy { get; } = new(150, 110, TimeSpan.FromMilliseconds(10));

    /// <summary>The digest of what an activity produces from the outputs of its producers.</summary>
    internal static Digest OutputOf(CampaignGraph graph, int index, Func<int, Digest> outputOf)
    {
        ActivitySpec spec = graph.Activities[index];
        IEnumerable<string> inputs = spec.Inputs.Select(
            input => graph.TryFind(((DataRef.Output)input.Ref).Activity, out int producer) ? $"{outputOf(producer)}"
                : "");
        return Digest.Of(Encoding.UTF8.GetBytes(string.Join(' ', [spec.Name, .. spec.Arguments, .. inputs])));
    }

    /// <summary>Plans a campaign, one that resumes it after some edits, and one that resumes or repeats that.</summary>
    /// <returns>How many campaigns that makes.</returns>
    internal int Plan(CampaignGraph drawn, long atMicros)
    {
        ActivitySpec[] specs = [.. drawn.Activities.Select(AddControls)];
        CampaignId? earlier = null;
        foreach (string prefix in (string[])["", "r", "rr"])
        {
            CampaignSettings settings = new() { ResumeFrom = prefix == "rr" && rng.Below(3) == 0 ? null : earlier };
            CampaignGraph graph = CampaignGraph.Create(
                CampaignId.Parse(prefix + drawn.Id.Text), drawn.Name, specs, [], settings);
            world.User.Plan(
                new LogEntry.CampaignSubmitted(graph, Digest.Of(Encoding.UTF8.GetBytes(graph.Id.Text))), atMicros);
            if (rng.Below(3) == 0)
            {
                int[] chosen = [(int)rng.Below(specs.Length), (int)rng.Below(specs.Length)];
                world.Clock.After(atMicros + rng.Below(5_000_000), () => Cancel(graph.Id, chosen));
            }

            earlier = graph.Id;
            atMicros += rng.Below(20_000_000);
            specs = [.. specs.Select(spec => rng.Below(8) == 0 ? spec with { Arguments = [prefix + "edit"] } : spec)];

            // What was forced in the first campaign is forced in the second too, and left to the rules in the third.
            specs = prefix == "r" ? [.. specs.Select(spec => spec with { IsForced = false })] : specs;
        }

        return 3;
    }

    /// <summary>The answer of an agent to a reuse check.</summary>
    internal ActivityOutcome Check(ReuseCandidate candidate) => rng.Below(10) > 0
        && (!candidate.NeedsOutputs
            || world.Agents.Any(agent => agent.IsUp && agent.Holds.Contains(candidate.Activity)))
            ? new ActivityOutcome.Succeeded(candidate.Outputs, RunFigures.None)
            : new ActivityOutcome.Released(ErrorCode.InputMissing, "an outside input changed, or the outputs are gone");

    /// <summary>A result with the content, provenance and checkpoint that a real agent would give it.</summary>
    internal static RunResult Complete(RunOrder order, RunResult result) => result.Outcome switch
    {
        _ when order.Reuse is not null => result,
        ActivityOutcome.Succeeded succeeded => result with
        {
            Outcome = succeeded with
            {
                Outputs = succeeded.Outputs with
                {
                    Digest = OutputOf(
                        order.Graph,
                        order.Activity.Index,
                        producer => order.Inputs.GetValueOrDefault(producer)?.Manifest.Digest ?? default),
                },
            },
            Provenance = order.Spec.IsRepeatable ? new Provenance([], Digest.Of([])) : null,
        },
        ActivityOutcome.Failed { Code: ErrorCode.ExitCode } failed when order.Spec.Resources.MemoryBytes > 0 =>
            result with { Outcome = failed with { Code = ErrorCode.OutOfMemory } },
        _ when order.Spec.Checkpoint is not null => result with { Checkpoint = Save(order) },
        _ => result,
    };

    private static SavedCheckpoint Save(RunOrder order) => new(
        OutputManifest.Of(
            [new OutputFile(
                "state", 1, Digest.Of(Encoding.UTF8.GetBytes($"{order.Activity} {order.Attempt}")), false)]),
        Digest.Of([]));

    private ActivitySpec AddControls(ActivitySpec spec) => spec with
    {
        IsRepeatable = rng.Below(3) == 0,
        IsIntermediate = rng.Below(4) == 0,
        Checkpoint = rng.Below(2) == 0 ? new CheckpointPolicy(["state"]) : null,
        RetryPolicy = rng.Below(2) == 0 ? null
            : Policy with { MemoryPercent = spec.Resources.MemoryBytes > 0 ? Policy.MemoryPercent : 100 },
    };

    private void Cancel(CampaignId campaign, int[] activities)
    {
        if (world.Monitor.Protocol >= ProtocolVersion.CampaignControls
            && world.Agents.FirstOrDefault(agent => agent.IsUp && agent.Process!.Self != default) is { } through)
        {
            world.EventLog.Append(
                through, new LogEntry.ActivitiesCanceled(campaign, activities, "not needed"), _ => { });
        }
    }
}
