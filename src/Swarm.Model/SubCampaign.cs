namespace Swarm.Model;

/// <summary>Activities that a generator adds to its campaign. Their names are local until then.</summary>
/// <param name="Activities">The activities.</param>
/// <param name="Results">The outputs that the generator's join gathers, with their paths there.</param>
public sealed record SubCampaign(IReadOnlyList<ActivitySpec> Activities, IReadOnlyList<ActivityInput> Results);
