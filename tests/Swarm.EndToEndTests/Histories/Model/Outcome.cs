using Swarm.Model;
using Swarm.TestCampaign;

namespace Swarm.EndToEndTests.Histories;

/// <summary>What the reference expects of one activity in one round.</summary>
internal sealed record Outcome(Step Step, ActivityState State, Need Need)
{
    internal FileTree Outputs { get; init; } = new();

    /// <summary>Its command, item and inputs.</summary>
    internal string Key { get; init; } = "";

    /// <summary>The items that a block of survivors lacks, which its reader is told.</summary>
    internal string Missing { get; init; } = "";

    /// <summary>The lines that it writes if it runs.</summary>
    internal IReadOnlyList<Witness> Runs { get; init; } = [];

    /// <summary>Whether it may run any number of times more, because work or outputs were lost.</summary>
    internal bool MayRepeat { get; init; }

    /// <summary>Whether it is a block that did not complete because of a failure in its body.</summary>
    internal bool HasFailedBody { get; init; }

    internal bool IsCompleted => State == ActivityState.Completed;
}
