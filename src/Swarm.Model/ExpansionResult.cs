namespace Swarm.Model;

/// <summary>
/// What the attempt of a generator found in its input. Every agent derives the new activities from it.
/// </summary>
/// <param name="Items">One path or line for each copy of the body; an empty text for a condition or a round.</param>
/// <param name="SubCampaign">The content of a sub-campaign file; otherwise null.</param>
public sealed record ExpansionResult(IReadOnlyList<string> Items, SubCampaign? SubCampaign = null);
