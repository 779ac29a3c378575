namespace Swarm.Faults;

/// <summary>The command-line options.</summary>
internal sealed record FaultOptions
{
    internal const string Usage = """
        usage: bench.sh faults [--seeds N] [--from SEED] [--only NAME,...] [--jobs N] [--within SECONDS] [--again]
                               [--sites FILE] [--agents 4..200] [--json FILE]
        """;

    /// <summary>The number of seeds for each test, starting at <see cref="From"/>.</summary>
    internal int Seeds { get; init; } = 1;

    /// <summary>The first seed.</summary>
    internal int From { get; init; } = 1;

    /// <summary>The names or numbers of the tests to run; empty for all.</summary>
    internal IReadOnlyList<string> Only { get; init; } = [];

    /// <summary>The number of concurrent runs. They mostly wait, but still slow each other down.</summary>
    internal int Jobs { get; init; } = 1;

    /// <summary>No new run starts after this time; a later invocation does the rest.</summary>
    internal TimeSpan Within { get; init; } = TimeSpan.MaxValue;

    /// <summary>Whether to repeat runs that the journal records as passed.</summary>
    internal bool Again { get; init; }

    /// <summary>The matrix of the test <c>wide-area</c>.</summary>
    internal string Sites { get; init; } = Path.Combine(SwarmBinary.Repository, "docs", "seventeen-sites.csv");

    /// <summary>The number of its sites that have an agent.</summary>
    internal int Agents { get; init; } = 6;

    /// <summary>The file for the results as JSON, or null.</summary>
    internal string? Json { get; init; }

    /// <summary>Whether a test is selected.</summary>
    internal bool Selects(IFaultTest test) =>
        Only.Count == 0 || Only.Contains(test.Name) || Only.Contains($"{test.Number}");

    /// <summary>Parses the command line. Returns null if it is invalid.</summary>
    internal static FaultOptions? Parse(IReadOnlyList<string> arguments)
    {
        FaultOptions? options = new();
        for (int i = 0; i < arguments.Count && options is not null; i += arguments[i] == "--again" ? 1 : 2)
        {
            string? text = arguments.ElementAtOrDefault(i + 1);
            int number = int.TryParse(text, out int read) ? read : 0;
            options = arguments[i] switch
            {
                "--again" => options with { Again = true },
                "--seeds" when number > 0 => options with { Seeds = number },
                "--from" when number > 0 => options with { From = number },
                "--jobs" when number > 0 => options with { Jobs = number },
                "--within" when number > 0 => options with { Within = TimeSpan.FromSeconds(number) },
                "--only" when text is not null => options with { Only = text.Split(',') },
                "--json" when text is not null => options with { Json = text },

                // The journal's results are for other settings.
                "--sites" when File.Exists(text) => options with { Sites = text, Again = true },
                "--agents" when number is >= 4 and <= 200 => options with { Agents = number, Again = true },
                _ => null,
            };
        }

        return options;
    }
}
