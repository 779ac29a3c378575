namespace Swarm.Sdk.Views;

/// <summary>What a restore or recovery of the log has lost.</summary>
/// <param name="Lost">The submissions, newest first.</param>
/// <param name="Problems">Why some members gave no answer.</param>
internal sealed record LostReport(IReadOnlyList<LostReport.Submission> Lost, IReadOnlyList<string> Problems)
{
    /// <summary>The folders with outputs of lost campaigns, if they were asked for.</summary>
    internal IReadOnlyList<Folder> Folders { get; init; } = [];

    /// <summary>A folder on an agent's host.</summary>
    internal sealed record Folder(string Agent, string Path);

    /// <summary>A campaign, or a definition of the trigger whose name is the id.</summary>
    internal sealed record Submission(string Id, bool IsTrigger, string Name, string Owner, DateTimeOffset Submitted);
}
