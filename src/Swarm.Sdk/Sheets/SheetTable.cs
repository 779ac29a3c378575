namespace Swarm.Sdk.Sheets;

/// <summary>The table that was found in a sheet.</summary>
/// <param name="Dialect">How its text was split.</param>
/// <param name="Header">The names of its columns, which may be empty or repeated.</param>
/// <param name="Rows">Its samples.</param>
internal sealed record SheetTable(SheetDialect Dialect, SheetRecord Header, IReadOnlyList<SheetRecord> Rows)
{
    /// <summary>The lines among its rows that were skipped as comments, although they could be samples.</summary>
    internal IReadOnlyList<int> DoubtfulComments { get; init; } = [];

    /// <summary>The lines with one value above the header, which were skipped as titles.</summary>
    internal IReadOnlyList<SheetRecord> Titles { get; init; } = [];

    /// <summary>Whether a comment or a title above the header was skipped.</summary>
    internal bool HasPreamble { get; init; }
}
