namespace Swarm.Model;

/// <summary>A completed activity with outputs that no running agent holds, and the words of all views for it.</summary>
/// <param name="Campaign">The id of its campaign.</param>
/// <param name="Index">Its index.</param>
/// <param name="Activity">Its name.</param>
/// <param name="Agent">The agent or site that made it.</param>
/// <param name="Awaited">Absent agents, or a site, that may hold it and may return. Without any it is lost.</param>
internal sealed record MissingResult(
    string Campaign, int Index, string Activity, string Agent, IReadOnlyList<string> Awaited)
{
    private const int MaxLines = 5;

    /// <summary>Whether a retry could make it again now.</summary>
    internal bool CanRetry { get; init; }

    /// <summary>Whether a retry of the whole campaign covers it. Otherwise the retry has to name it.</summary>
    internal bool IsFinal { get; init; }

    /// <summary>Whether agents no longer accept the signature of its owner, as after a revocation.</summary>
    internal bool IsOwnerRefused { get; init; }

    /// <summary>Whether no running agent fits its activity, so that even a resume needs a changed campaign.</summary>
    internal bool IsUnplaceable { get; init; }

    internal bool IsLost => Awaited.Count == 0;

    /// <summary>The value for JSON.</summary>
    internal string State => IsLost ? "lost" : "away";

    /// <summary>The words that complete "it is", such as "away with hpc".</summary>
    internal string Whereabouts =>
        Printable.Of(IsLost ? $"lost at {Agent}" : $"away with {string.Join(" or ", Awaited)}");

    /// <summary>What is equal for results that have the same explanation.</summary>
    internal (string, bool, bool, bool, bool) Cause => (Whereabouts, CanRetry, IsFinal, IsOwnerRefused, IsUnplaceable);

    /// <summary>The arguments of the <c>swarm</c> command that makes it again, if it <see cref="CanRetry"/>.</summary>
    internal string RetryArguments => Printable.Of($"campaign retry {Campaign}{(IsFinal ? "" : $" @{Index}")}");

    /// <summary>A sentence without a full stop for each of the first causes, with its remedy.</summary>
    internal static string[] Explain(IEnumerable<MissingResult> results, string agentFlag = "") =>
    [
        .. from same in results.GroupBy(one => one.Cause).Take(MaxLines)
           let first = same.First()
           let more = same.Count() > 1 ? $" and {same.Count() - 1} more" : ""
           select $"the outputs of '{Printable.Of(first.Activity, 60)}'{more} are {first.Whereabouts}: "
               + first.GetRemedy(agentFlag),
    ];

    /// <summary>How to get such results back.</summary>
    internal string GetRemedy(string agentFlag = "")
    {
        string resume = $"make them again with 'swarm campaign run FILE --resume {Printable.Of(Campaign)}{agentFlag}'";
        string remake = CanRetry ? $"make them again with 'swarm {RetryArguments}{agentFlag}'"
            : IsOwnerRefused ? $"make them in a new campaign with 'swarm campaign run FILE{agentFlag}', since agents "
                + "no longer accept the signature of this one's owner"
            : IsUnplaceable ? $"change their activity's placement or needs to fit a running agent, then {resume}"
            : resume;
        return IsLost ? remake : $"bring {Printable.Of(string.Join(" or ", Awaited))} back, or {remake}";
    }
}
