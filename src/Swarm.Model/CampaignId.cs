using System.Diagnostics.CodeAnalysis;

namespace Swarm.Model;

/// <summary>
/// Identifies one dispatch of a campaign. The client chooses it, and it is the idempotency key: the same id with the
/// same body is the same run.
/// </summary>
public readonly record struct CampaignId : IComparable<CampaignId>
{
    /// <summary>The maximum length of an id.</summary>
    public const int MaxLength = 64;

    private readonly string? _text;

    private CampaignId(string text) => _text = text;

    /// <summary>The id as a string.</summary>
    public string Text => _text ?? "";

    /// <summary>Creates a unique id that sorts by creation time.</summary>
    public static CampaignId New() => new(Guid.CreateVersion7().ToString("N"));

    /// <summary>
    /// Parses an id: 1 to 64 of the characters a–z, 0–9, '-' and '_', beginning with a letter or digit.
    /// </summary>
    /// <exception cref="FormatException">The text is not a valid campaign id.</exception>
    public static CampaignId Parse(string text) =>
        TryParse(text, out CampaignId id)
            ? id
            : throw new FormatException(
                $"'{Printable.Of(text)}' is not a valid campaign id: use 1 to {MaxLength} of a-z, 0-9, '-' and '_', "
                + "beginning with a letter or digit.");

    /// <summary>Tries to parse an id; see <see cref="Parse"/>.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out CampaignId id)
    {
        bool valid = Names.IsToken(text, MaxLength);
        id = valid ? new CampaignId(text!) : default;
        return valid;
    }

    /// <inheritdoc/>
    public int CompareTo(CampaignId other) => string.CompareOrdinal(Text, other.Text);

    /// <inheritdoc/>
    public override string ToString() => Text;

    /// <summary>Whether <paramref name="left"/> sorts before <paramref name="right"/>.</summary>
    public static bool operator <(CampaignId left, CampaignId right) => left.CompareTo(right) < 0;

    /// <summary>Whether <paramref name="left"/> sorts after <paramref name="right"/>.</summary>
    public static bool operator >(CampaignId left, CampaignId right) => left.CompareTo(right) > 0;

    /// <summary>Whether <paramref name="left"/> sorts before or with <paramref name="right"/>.</summary>
    public static bool operator <=(CampaignId left, CampaignId right) => left.CompareTo(right) <= 0;

    /// <summary>Whether <paramref name="left"/> sorts after or with <paramref name="right"/>.</summary>
    public static bool operator >=(CampaignId left, CampaignId right) => left.CompareTo(right) >= 0;
}
