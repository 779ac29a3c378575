using System.Globalization;
using System.Text.RegularExpressions;

namespace Swarm.Overlay.Matrices;

/// <summary>
/// Parses the cells of one matrix, with a decimal point or comma. <c>1,308</c> can be either 1308 or 1.308, so such a
/// cell is reported if the other cells do not settle it.
/// </summary>
/// <param name="delimiter">The character between cells.</param>
internal sealed partial class MatrixNumbers(char delimiter)
{
    private static readonly string[] s_missing =
        ["", "-", "--", "\u2013", "\u2014", "?", "NA", "N/A", "#N/A", "NaN", "null", "None"];

    private bool _hasDecimalPoint;
    private bool _hasDecimalComma;
    private string? _unclearComma;
    private string? _unclearPoint;

    /// <summary>The first cell whose separator could group thousands, given all cells; null if there is none.</summary>
    internal string? Unclear =>
        _unclearComma is not null && (_hasDecimalPoint || (!_hasDecimalComma && delimiter != ';')) ? _unclearComma
        : _hasDecimalComma || _unclearComma is not null ? _unclearPoint : null;

    /// <summary>Whether a cell says that nothing was measured.</summary>
    internal static bool IsMissing(string text) => s_missing.Contains(text, StringComparer.OrdinalIgnoreCase);

    /// <summary>Whether a cell is a number or missing, and so not a name.</summary>
    internal static bool IsValue(string text) =>
        IsMissing(text) || new MatrixNumbers(';').TryParse(text, () => "", out _);

    /// <summary>Parses a cell, which may end in <c>ms</c>.</summary>
    /// <param name="text">The cell.</param>
    /// <param name="place">Names the cell for <see cref="Unclear"/>.</param>
    /// <param name="value">The number.</param>
    internal bool TryParse(string text, Func<string> place, out double value)
    {
        string number = text.EndsWith("ms", StringComparison.Ordinal) ? text[..^2].TrimEnd() : text;
        int last = number.LastIndexOfAny([',', '.']);
        if (last >= 0 && Grouped().IsMatch(number))
        {
            if (number[last] == ',')
            {
                _unclearComma ??= $"{place()} is {text}";
            }
            else
            {
                _unclearPoint ??= $"{place()} is {text}";
            }
        }
        else if (last >= 0)
        {
            _hasDecimalComma |= number[last] == ',';
            _hasDecimalPoint |= number[last] == '.';
            number = GroupedWithFraction().IsMatch(number)
                ? string.Concat(number.Where((c, at) => at >= last || char.IsAsciiDigit(c))) : number;
        }

        return double.TryParse(number.Replace(',', '.'), NumberStyles.Float, CultureInfo.InvariantCulture, out value);
    }

    [GeneratedRegex(@"^[1-9][0-9]{0,2}[,.][0-9]{3}$")]
    private static partial Regex Grouped();

    [GeneratedRegex(@"^[1-9][0-9]{0,2}((,[0-9]{3})+\.|(\.[0-9]{3})+,|([ '\u00A0\u202F][0-9]{3})+[.,])[0-9]+$")]
    private static partial Regex GroupedWithFraction();
}
