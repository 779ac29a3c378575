using System.Globalization;
using Swarm.Core.Topology;

namespace Swarm.Overlay.Matrices;

/// <summary>
/// Reads a matrix of latencies in milliseconds (docs/design/overlay.md). All problems are reported together, up to a
/// limit.
/// </summary>
internal sealed class LatencyFile
{
    /// <summary>The maximum file size.</summary>
    internal const int MaxBytes = 512 << 20;

    private const int MaxNamed = 20;

    // No real latency is lower; a smaller value comes from a coarse clock.
    private const double MinMicros = 50;

    // The difference between two directions that rounding alone can explain.
    private const double MaxRoundedMs = 0.0015;

    private readonly List<string> _problems = [];
    private readonly LatencyFileFormat _options;
    private readonly MatrixNumbers _numbers;
    private readonly Dictionary<string, int> _columns = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _columnsInAnyCase = new(StringComparer.OrdinalIgnoreCase);
    private readonly string[] _names;
    private readonly double[] _cells;
    private int _problemCount;
    private int _repaired;
    private int _rows;
    private bool _isRepairable;

    private LatencyFile(TextReader text, LatencyFileFormat options)
    {
        _options = options;
        MatrixRecords records = new(text.ReadToEnd());
        _numbers = new MatrixNumbers(records.Delimiter);
        string[][] top = [.. records.Read(_ => false).Take(2)];
        (_names, bool hasHeader, bool hasLabels) = LayoutOf(top);
        if (_names.Length is < 2 or > LatencyMatrix.MaxCount)
        {
            throw new FormatException(
                $"A latency matrix has 2 to {LatencyMatrix.MaxCount} columns of numbers; this one has {_names.Length}. "
                + "Separate them with commas, semicolons or tabs.");
        }

        foreach (IGrouping<string, string> twice in _names.GroupBy(name => name).Where(same => same.Count() > 1))
        {
            Add($"{twice.Count()} columns are named '{Printable.Of(twice.Key, 60)}'");
        }

        _cells = new double[_names.Length * _names.Length];
        Array.Fill(_cells, double.NaN);
        foreach ((int column, string name) in _names.Index())
        {
            _columns.TryAdd(name, column);
            _columnsInAnyCase.TryAdd(name, column);
        }

        IEnumerable<string[]> rows = records.Read(_columnsInAnyCase.ContainsKey)
            .SkipWhile(row => !row.SequenceEqual(top[0]));
        ReadRows(rows.Skip(hasHeader ? 1 : 0), hasLabels);
        if (_numbers.Unclear is { } cell)
        {
            Add($"{cell}, which could have a decimal or a thousands separator: write it without grouping digits");
        }
    }

    /// <summary>Opens a matrix in any usual encoding.</summary>
    /// <exception cref="FormatException">It is too large or not text.</exception>
    internal static TextReader Open(string file)
    {
        using FileStream bytes = File.OpenRead(file);
        try
        {
            return new StringReader(TextDecoding.Read(bytes, MaxBytes));
        }
        catch (FormatException unusable)
        {
            throw new FormatException(
                $"The latency matrix '{file}' {unusable.Message}. Save it as CSV in UTF-8.", unusable);
        }
    }

    /// <summary>Reads a matrix.</summary>
    /// <exception cref="FormatException">It is invalid; the message lists the problems.</exception>
    internal static LatencyTable Read(TextReader text, LatencyFileFormat options)
    {
        LatencyFile file = new(text, options);
        int count = file._names.Length;
        if (file._rows != count)
        {
            // Fail early, since otherwise every pair would be estimated through every other site for nothing.
            file.ThrowIfInvalid();
        }

        int[] micros = new int[count * count];
        for (int a = 0; a < count; a++)
        {
            for (int b = a + 1; b < count; b++)
            {
                micros[(a * count) + b] = file.MicrosOf(a, b);
            }
        }

        file.ThrowIfInvalid();
        return new LatencyTable(
            file._names, new LatencyMatrix(count, (a, b) => micros[(a * count) + b]), file._repaired);
    }

    // The header, the row labels or both can be absent, and the header can lack the corner above the labels.
    private static (string[] Names, bool HasHeader, bool HasLabels) LayoutOf(string[][] top)
    {
        if (top is not [var first, ..])
        {
            return ([], false, false);
        }

        first = first[..(Array.FindLastIndex(first, cell => cell.Length > 0) + 1)];
        string label = top is [_, [var cell, ..]] ? cell : "";
        bool isNumbered = first[0].Length == 0 && first[1] is "0" or "1"
            && first.Skip(1).Select((name, i) => name == $"{i + (first[1] == "1" ? 1 : 0)}").All(isNext => isNext);
        if (first.All(MatrixNumbers.IsValue) && !isNumbered)
        {
            return ([.. Enumerable.Range(1, first.Length).Select(site => $"{site}")], false, false);
        }

        bool IsLabel(string name) => name.Equals(label, StringComparison.OrdinalIgnoreCase);
        return top.Length < 2 || first.Skip(1).Any(IsLabel) ? (first[1..], true, true)
            : IsLabel(first[0]) ? (first, true, true)
            : MatrixNumbers.IsValue(label) && !isNumbered ? (first, true, false)
            : (first[1..], true, true);
    }

    private void ReadRows(IEnumerable<string[]> rows, bool hasLabels)
    {
        bool[] isRead = new bool[_names.Length];
        foreach (string[] record in rows.Take(2 * LatencyMatrix.MaxCount))
        {
            int row = _rows++;
            if (hasLabels && (_columns.TryGetValue(record[0], out int named)
                || _columnsInAnyCase.TryGetValue(record[0], out named)))
            {
                (row, _names[named]) = (named, record[0]);
            }
            else if (row >= _names.Length)
            {
                continue;
            }
            else if (hasLabels)
            {
                Add($"row {row + 1} is named '{Printable.Of(record[0], 60)}' and its column '{NameOf(row)}'");
            }

            if (isRead[row])
            {
                Add($"there are two rows for '{NameOf(row)}'");
            }

            isRead[row] = true;
            string[] cells = record[(hasLabels ? 1 : 0)..];
            if (cells.Length < _names.Length || cells.Skip(_names.Length).Any(cell => cell.Length > 0))
            {
                Add($"row '{NameOf(row)}' has {cells.Length} cells instead of {_names.Length}");
            }

            for (int column = 0; column < Math.Min(cells.Length, _names.Length); column++)
            {
                _cells[(row * _names.Length) + column] = Cell(row, column, cells[column]);
            }
        }

        if (_rows != _names.Length)
        {
            Add($"there are {_rows} rows and {_names.Length} columns");
        }
    }

    // NaN stands for a cell without a usable number.
    private double Cell(int row, int column, string text)
    {
        if (MatrixNumbers.IsMissing(text))
        {
            return double.NaN;
        }

        if (!_numbers.TryParse(text, () => Pair(row, column), out double value))
        {
            Add($"{Pair(row, column)} is '{Printable.Of(text, 20)}', which is not a number");
            return double.NaN;
        }

        if (row != column && (!double.IsFinite(value) || value < 0))
        {
            Add($"{Pair(row, column)} is {text}, which is not a valid latency");
            return double.NaN;
        }

        return value == 0 ? double.NaN : value;
    }

    private int MicrosOf(int a, int b)
    {
        double there = _cells[(a * _names.Length) + b];
        double back = _cells[(b * _names.Length) + a];
        double ms = (there, back) switch
        {
            _ when double.IsNaN(there) && double.IsNaN(back) => Estimate(a, b),
            _ when double.IsNaN(there) => Repair(back, $"{Pair(a, b)} is missing"),
            _ when double.IsNaN(back) => Repair(there, $"{Pair(b, a)} is missing"),
            _ when Math.Abs(there - back) > MaxRoundedMs => Repair(
                (there + back) / 2,
                string.Create(CultureInfo.InvariantCulture, $"{Pair(a, b)} is {there} and {back} the other way")),
            _ => there,
        };
        double micros = Math.Max(MinMicros, Math.Round(ms * 1000 / (_options.IsRoundTrip ? 2 : 1)));
        int max = LatencyMatrix.MaxLatency(_names.Length);
        if (micros > max)
        {
            Add($"{Pair(a, b)} is more than {max / 1000} ms, the maximum for {_names.Length} nodes");
            return max;
        }

        return double.IsNaN(micros) ? 1 : (int)micros;
    }

    // The shortest path through a third node, which is an upper bound.
    private double Estimate(int a, int b)
    {
        double min = double.PositiveInfinity;
        for (int other = 0; other < _names.Length; other++)
        {
            double viaOther = _cells[(a * _names.Length) + other] + _cells[(other * _names.Length) + b];
            min = viaOther < min ? viaOther : min;
        }

        if (_options.AllowsRepair && double.IsFinite(min))
        {
            _repaired++;
            return min;
        }

        _isRepairable |= double.IsFinite(min);
        Add($"{Pair(a, b)} is missing in both directions");
        return double.NaN;
    }

    private double Repair(double value, string problem)
    {
        if (_options.AllowsRepair)
        {
            _repaired++;
        }
        else
        {
            _isRepairable = true;
            Add(problem);
        }

        return value;
    }

    private void Add(string problem)
    {
        _problemCount++;
        if (_problems.Count < MaxNamed)
        {
            _problems.Add($"  - {problem}");
        }
    }

    private void ThrowIfInvalid()
    {
        if (_problemCount == 0)
        {
            return;
        }

        string more = _problemCount > _problems.Count ? $"\n  … and {_problemCount - _problems.Count} more" : "";
        throw new FormatException(
            $"The latency matrix has {_problemCount} problem{(_problemCount == 1 ? "" : "s")}:\n"
            + $"{string.Join('\n', _problems)}{more}\nCorrect them"
            + (_isRepairable ? "; what is missing or differs by direction can be estimated with --mend." : "."));
    }

    private string Pair(int row, int column) => $"'{NameOf(row)}' to '{NameOf(column)}'";

    private string NameOf(int node) => Printable.Of(_names[node], 60);
}
