namespace Swarm.Sdk.Formats;

/// <summary>A note that part of a document was ignored or reinterpreted.</summary>
/// <param name="Place">The first occurrence: its path, line and column.</param>
/// <param name="What">What the importer did.</param>
/// <param name="Count">The number of occurrences, including the first.</param>
public sealed record ImportNote(string Place, string What, int Count)
{
    /// <inheritdoc/>
    public override string ToString() => Count == 1 ? $"{Place}: {What}" : $"{Place}, and {Count - 1} more: {What}";
}
