using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;
using Swarm.Model;
using Swarm.Simulation.Checkers;
using Xunit;

namespace Swarm.UnitTests.Core.Steering;

/// <summary>The log of a swarm of three, with the steps that the tests of this folder share.</summary>
internal sealed class SteeringLog
{
    internal SteeringLog()
    {
        A = Builder.Found("a");
        (B, C) = (Builder.Join("b"), Builder.Join("c"));
        Builder.Install([A], A, B, C);
    }

    internal LogBuilder Builder { get; } = new();

    internal MemberKey A { get; }

    internal MemberKey B { get; }

    internal MemberKey C { get; }

    internal static ActivitySpec Step(string name, params string[] reads) => new()
    {
        Name = name,
        Plugin = "noop",
        Outputs = [new DataRef.Relative("x")],
        Inputs = [.. reads.Select(producer => new ActivityInput(new DataRef.Output(producer, "x"), producer))],
    };

    internal static ActivityOutcome.Succeeded Success(byte content = 0) =>
        new(OutputManifest.Of([new OutputFile("x", 1, Digest.Of([content]), false)]), RunFigures.None);

    internal static ActivityState[] StatesOf(CampaignRecord campaign) =>
        [.. campaign.Activities.ToArray().Select(one => one.State)];

    internal CampaignRecord Submit(CampaignRecord? resumes, params ActivitySpec[] activities) =>
        Builder.Submit(CampaignOwner.Local, resumes?.Graph.Id, activities);

    internal void Complete(CampaignRecord campaign, int index) => Builder.Run(campaign.Graph, index, Success());

    internal void Fail(CampaignRecord campaign, int index) => Builder.Run(
        campaign.Graph, index, new ActivityOutcome.Failed(ErrorCode.ExitCode, $"failure {index}", RunFigures.None));

    internal void AssertSnapshotIsExact()
    {
        Builder.Read("a", new LogEntry.SnapshotRequested(Builder.State.Snapshots.Last));
        ReplicatedState loaded = new LogBuilder().State;
        loaded.Load(Builder.State.Save());
        Assert.Null(StateComparer.Compare(Builder.State, loaded));
    }
}
