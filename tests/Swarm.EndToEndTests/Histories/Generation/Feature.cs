namespace Swarm.EndToEndTests.Histories;

/// <summary>Something that a random history can contain.</summary>
/// <param name="Name">Its name in <c>--only</c> and in reports.</param>
/// <param name="Apply">Adds it to a history; false, without a change, if what it needs is not there.</param>
internal sealed record Feature(string Name, Func<HistoryDraft, Part, bool> Apply)
{
    /// <summary>Whether it starts several agents or the compiler, which the default test run has no time for.</summary>
    internal bool IsCostly { get; init; }

    /// <summary>A feature that fits into every history.</summary>
    internal static Feature Always(string name, Action<HistoryDraft, Part> apply) => new(name, (draft, part) =>
    {
        apply(draft, part);
        return true;
    });
}
