using System.Globalization;
using System.Text.Json;

namespace Swarm.Benchmarks;

/// <summary>Collects a run's metrics by name: printed as they arrive, and written as flat JSON at the end.</summary>
internal sealed class BenchmarkReport(TextWriter output)
{
    private static readonly JsonSerializerOptions s_indented = new() { WriteIndented = true };

    private readonly SortedDictionary<string, double> _values = new(StringComparer.Ordinal);

    internal int Count => _values.Count;

    /// <summary>How many parts could not be measured.</summary>
    internal int Missed { get; private set; }

    /// <summary>Records a metric without printing it.</summary>
    internal void Record(string name, double value) => _values[name] = value;

    /// <summary>Records and prints a metric.</summary>
    internal void Add(string name, double value, string unit)
    {
        Record(name, value);
        string text = value.ToString(Math.Abs(value) < 100 ? "N2" : "N0", CultureInfo.InvariantCulture);
        output.WriteLine($"  {name,-48} {text,14} {unit}");
    }

    /// <summary>Reports a part that could not be measured. Its metrics are omitted, and the run fails.</summary>
    internal void ReportFailure(string part, string reason)
    {
        Missed++;
        output.WriteLine($"  not measured ({part}): {reason}");
    }

    /// <summary>Prints a line of text.</summary>
    internal void WriteLine(string text) => output.WriteLine(text);

    internal string ToJson() => JsonSerializer.Serialize(_values, s_indented) + "\n";

    /// <summary>The value that a share of the sorted values does not exceed.</summary>
    internal static double Quantile(IReadOnlyList<double> values, double share)
    {
        double[] sorted = [.. values.Order()];
        return sorted[(int)Math.Min(sorted.Length - 1, Math.Floor(share * sorted.Length))];
    }

    internal static double Median(IReadOnlyList<double> values)
    {
        double[] sorted = [.. values.Order()];
        int middle = sorted.Length / 2;
        return sorted.Length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    }
}
