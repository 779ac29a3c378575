namespace Swarm.Model;

/// <summary>One validation error in a campaign.</summary>
/// <param name="Activity">The activity concerned, or null for the campaign as a whole.</param>
/// <param name="What">What is wrong.</param>
/// <param name="Remedy">How to fix it; empty if the description already includes that.</param>
public sealed record CampaignProblem(string? Activity, string What, string Remedy)
{
    /// <inheritdoc/>
    public override string ToString()
    {
        string whose = Activity is null ? "" : $"activity '{Printable.Of(Activity, 60)}': ";
        return Remedy.Length > 0 ? $"{whose}{What}; {Remedy}" : whose + What;
    }
}
