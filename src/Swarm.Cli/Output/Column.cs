namespace Swarm.Cli.Output;

/// <summary>One column of a grid.</summary>
/// <param name="Key">The JSON key, in camel case, with its unit.</param>
/// <param name="Title">The table heading; empty for a JSON-only column.</param>
/// <param name="Cell">Computes a row's value.</param>
/// <param name="IsNumber">Whether the column is right-aligned.</param>
/// <param name="Rank">How long it is kept on a narrow terminal.</param>
internal sealed record Column<T>(
    string Key, string Title, Func<T, Cell> Cell, bool IsNumber = false, Rank Rank = Rank.Normal);
