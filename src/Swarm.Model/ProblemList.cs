namespace Swarm.Model;

/// <summary>
/// Collects validation errors. Only the first ones are kept and the rest are counted, so that a large campaign with the
/// same mistake in every activity does not fill memory or the screen.
/// </summary>
internal sealed class ProblemList
{
    internal const int MaxKept = 100;

    private readonly List<CampaignProblem> _kept = [];

    internal bool IsEmpty => _kept.Count == 0;

    internal IReadOnlyList<CampaignProblem> Kept => _kept;

    /// <summary>The number of problems beyond <see cref="MaxKept"/>.</summary>
    internal int Unlisted { get; private set; }

    /// <summary>Adds a problem of an activity, or of the whole campaign if the name is null.</summary>
    internal void Add(string? activity, string what, string remedy)
    {
        if (_kept.Count < MaxKept)
        {
            _kept.Add(new CampaignProblem(activity, what, remedy));
        }
        else
        {
            Unlisted++;
        }
    }
}
