namespace Swarm.Model;

/// <summary>A campaign is invalid. The exception reports all problems found, not only the first.</summary>
/// <param name="problems">The problems; at least one.</param>
/// <param name="unlisted">The number of further problems that are not listed.</param>
public sealed class CampaignInvalidException(IReadOnlyList<CampaignProblem> problems, int unlisted = 0)
    : SwarmException(ErrorCode.CampaignInvalid, Describe(problems, unlisted))
{
    private const int MaxListed = 50;

    /// <summary>The listed problems. Validation lists at most the first hundred.</summary>
    public IReadOnlyList<CampaignProblem> Problems { get; } = problems;

    /// <summary>The number of further problems that <see cref="Problems"/> does not list.</summary>
    public int Unlisted { get; } = unlisted;

    private static string Describe(IReadOnlyList<CampaignProblem> problems, int unlisted)
    {
        int count = problems.Count + unlisted;
        string head = count == 1 ? "The campaign has a problem:" : $"The campaign has {count} problems:";
        IEnumerable<string> lines = problems.Take(MaxListed).Select(problem => $"  - {problem}");
        int more = Math.Max(0, problems.Count - MaxListed) + unlisted;
        string rest = more > 0 ? $"\n  … and {more} more" : "";
        return $"{head}\n{string.Join('\n', lines)}{rest}";
    }
}
