namespace Swarm.Dashboard.Display;

/// <summary>One page of a list.</summary>
/// <param name="Number">The page's number, from 1.</param>
/// <param name="Total">The number of items on all pages.</param>
public sealed record Paged(int Number, int Total)
{
    public const int Size = 100;

    public int Skipped => (Number - 1) * Size;

    public bool HasNext => Skipped + Size < Total;

    /// <summary>The existing page that is nearest to the wanted one.</summary>
    public static Paged Nearest(int wanted, int total) => new(Math.Clamp(wanted, 1, ((total - 1) / Size) + 1), total);
}
