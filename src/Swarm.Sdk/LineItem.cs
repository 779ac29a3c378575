using System.Globalization;

namespace Swarm.Sdk;

/// <summary>
/// The line for which the body of <see cref="Campaign.ForEachLine"/> runs. Its members are placeholders that agents
/// replace, so they can be put into commands and references but not examined.
/// </summary>
public sealed class LineItem
{
    private const int MaxColumn = 9999;

    private readonly int _level;

    internal LineItem(int level) => _level = level;

    /// <summary>The whole line.</summary>
    public string Text => Placeholders.Of(_level, Placeholders.Text);

    /// <summary>Its position among the lines that are not blank, from 1.</summary>
    public string Number => Placeholders.Of(_level, Placeholders.Number);

    /// <summary>The name of its result folder: its number, unless <see cref="Activity.Keyed"/> is used.</summary>
    public string Key => Placeholders.Of(_level, Placeholders.Key);

    /// <summary>One column.</summary>
    /// <param name="column">Its position, from 0.</param>
    public string this[int column] => column is >= 0 and <= MaxColumn
        ? Placeholders.Of(_level, column.ToString(CultureInfo.InvariantCulture))
        : throw new ArgumentOutOfRangeException(nameof(column), column, $"Use a column from 0 to {MaxColumn}.");

    /// <summary>The same as <see cref="Text"/>.</summary>
    public override string ToString() => Text;
}
