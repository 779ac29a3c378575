namespace Swarm.Sdk.Views;

/// <summary>A summary of one activity.</summary>
/// <param name="Index">The position in the campaign, from 0.</param>
/// <param name="Name">The activity's name.</param>
/// <param name="Plugin">The plugin that runs it.</param>
/// <param name="State">The current state.</param>
/// <param name="Attempt">The number of attempts so far.</param>
/// <param name="Agent">The agent of the latest attempt; empty for none.</param>
/// <param name="Code">The error code of a failure.</param>
/// <param name="Message">The error message, with the end of the program's output.</param>
/// <param name="Waited">The time from ready to started.</param>
/// <param name="Staging">The time spent staging inputs.</param>
/// <param name="Ran">The program's runtime.</param>
/// <param name="StagedBytes">The bytes transferred for its inputs.</param>
/// <param name="Parents">The indices of the activities that it depends on.</param>
public sealed record ActivitySummary(
    int Index, string Name, string Plugin, ActivityState State, int Attempt, string Agent, ErrorCode Code,
    string Message, TimeSpan Waited, TimeSpan Staging, TimeSpan Ran, long StagedBytes, IReadOnlyList<int> Parents)
{
    /// <summary>The time from the program's end until its outputs were stored and uploaded.</summary>
    internal TimeSpan Storing { get; init; }

    /// <summary>The resource usage of the latest finished attempt.</summary>
    public ProgramUsage Usage { get; init; } = ProgramUsage.None;

    /// <summary>Whether it completed with an earlier result, without running.</summary>
    public bool IsReused { get; init; }

    /// <summary>Whether the campaign's program has handled its failure or canceled it, which fails nothing.</summary>
    public bool IsExcused { get; init; }

    /// <summary>Whether it has failed, and <c>swarm activity debug</c> would refuse it.</summary>
    internal bool CannotBeRecreated { get; init; }

    /// <summary>Where its results go; set in a listing of final outputs, or with places.</summary>
    internal ResultLayout Layout { get; init; } = ResultLayout.Plain;

    /// <summary>The names of its <see cref="StepLogs"/>; set with the <see cref="Layout"/>.</summary>
    internal IReadOnlyList<string> Logs { get; init; } = [];

    /// <summary>Its step, or a pattern of like names such as <c>align-*</c>.</summary>
    public string Step { get; init; } = "";

    /// <summary>Its progress, or what it waits for and until when; may be empty.</summary>
    public string Note { get; init; } = "";

    /// <summary>What its message and its note say, as data: the exit code, its worker, or its wait.</summary>
    public StatusFacts Facts { get; init; } = StatusFacts.None;
}
