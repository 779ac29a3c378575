namespace Swarm.Sdk.Authoring;

/// <summary>The unvalidated activities that a generator adds.</summary>
/// <param name="Scope">The builder to which the author added them.</param>
/// <param name="Result">The name of the one whose outputs are gathered.</param>
internal sealed record BodyDraft(Campaign Scope, string Result);
