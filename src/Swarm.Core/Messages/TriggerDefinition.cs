namespace Swarm.Core.Messages;

/// <summary>What the owner of a trigger signed: its terms and its frozen template.</summary>
/// <param name="Terms">The terms.</param>
/// <param name="Digest">The digest that the owner signed.</param>
/// <param name="Bytes">The encoded terms and template, which each firing repeats. The core does not read them.</param>
public sealed record TriggerDefinition(TriggerTerms Terms, Digest Digest, ReadOnlyMemory<byte> Bytes)
{
    /// <summary>The name of the template campaign.</summary>
    public string CampaignName { get; init; } = "";

    /// <summary>The files that are bundled with the template, which must be kept while the trigger exists.</summary>
    public IReadOnlyList<CarriedFile> Files { get; init; } = [];
}
