namespace Swarm.Sdk;

/// <summary>
/// Where a program that awaits its steps runs after <c>--detach</c> or in a trigger, and what it may do there. It has
/// no key of yours, so you sign these bounds in advance.
/// </summary>
/// <remarks>
/// A detached program has only one campaign, and exits where it awaits that campaign's completion. It cannot use
/// <c>Expand</c>. It finds its files by relative paths or through a <c>UserFile</c>, and the files that it writes into
/// its folder are results. An agent with <c>execution.refuseGenerated</c> runs neither the program nor its steps.
/// </remarks>
public sealed record DetachedProgram
{
    /// <summary>The agent or <c>tag:NAME</c> that runs the program; null for any.</summary>
    public string? On { get; init; }

    /// <summary>The time limit of each of its runs, which an agent's rules may require; null for none.</summary>
    public TimeSpan? Within { get; init; }

    /// <summary>
    /// The files and folders that it gets, from the folder of the campaign file; null for that whole folder. It also
    /// gets the files that it has named before its first await, and those of its profile.
    /// </summary>
    public IReadOnlyList<string>? Files { get; init; }

    /// <summary>
    /// The plugins that its steps may use. Null allows all built-in ones, and those of the swarm's agents, of the
    /// profile and of the steps before the first await.
    /// </summary>
    public IReadOnlyList<string>? Plugins { get; init; }

    /// <summary>
    /// The agents and <c>tag:NAME</c> placements that its steps may have. A step without a placement gets the first.
    /// The default is empty, which allows any.
    /// </summary>
    public IReadOnlyList<string> Placements { get; init; } = [];

    /// <summary>
    /// The paths at agents and the URIs at or below which its steps may read and write, besides those of the steps
    /// before the first await. If it is empty, they may use those that the program's code or arguments spell out.
    /// </summary>
    public IReadOnlyList<string> Data { get; init; } = [];

    /// <summary>
    /// The secrets that its steps may use, besides those of the steps before the first await. If it is empty, they may
    /// use those whose names the program's code passes to <see cref="Activity.Secret"/> as literals.
    /// </summary>
    public IReadOnlyList<string> Secrets { get; init; } = [];

    /// <summary>The most activities of the campaign. The default is the limit of an open campaign, 200,000.</summary>
    public int MaxActivities { get; init; } = Appender.MaxActivities;
}
